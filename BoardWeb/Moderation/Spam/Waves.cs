using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Moderation.Spam;

/// <param name="Heading">The title, tags and poll of the topic that it opens; for a reply, in which topic it is.</param>
/// <param name="MayBeHonest">It is not selected at first (<see cref="WaveGroups.MayBeHonest"/>).</param>
public sealed record WavePost(PostView Post, string Heading, bool MayBeHonest);

/// <summary>Held posts of newcomers that repeat each other, with the public ones that they repeat.</summary>
/// <param name="Posts">Oldest first.</param>
/// <param name="Listed">Those in its form, the public ones first.</param>
public sealed record Wave(IReadOnlyList<Sample> Posts, IReadOnlyList<WavePost> Listed)
{
    /// <summary>The maximum number of posts in its form, and so of removed authors. One request can undo that many.</summary>
    public const int MaxListed = 400;

    public int Authors => Posts.DistinctBy(post => post.Author).Count();

    public IEnumerable<Guid> Held => Posts.Where(post => post.Trust == Trust.Held).Select(post => post.Post);
}

/// <summary>Reads the waves in the queue.</summary>
public sealed class Waves(
    BoardDatabase database,
    RecentSamples samples,
    PostReader posts,
    TopicReader topics,
    IEnumerable<IReportedPart> parts,
    BoardSettingsReader settings
)
{
    /// <summary>The maximum number of waves on the page.</summary>
    private const int MaxShown = 10;

    /// <summary>The largest one first. Only people who can ban get any.</summary>
    public async Task<List<Wave>> FindAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        List<Wave> waves = [];
        if (settings.Current.Spam.HasRules && user.May(Right.Ban))
            foreach (var group in WaveGroups.In(await samples.ReadAsync(cancel)).Take(MaxShown))
                waves.Add(new(group, await ListAsync(group, user, cancel)));
        return waves;
    }

    private async Task<List<WavePost>> ListAsync(List<Sample> wave, ClaimsPrincipal user, CancellationToken cancel)
    {
        // One post of each author before further ones, because a removal covers all of them.
        var chosen = wave.DistinctBy(post => post.Author).UnionBy(wave, post => post.Post).Take(Wave.MaxListed).ToList();
        var found = await posts.FindAsync(chosen.ConvertAll(post => post.Post), user, cancel);
        var places = (await topics.FindAsync([.. chosen.Select(post => post.Topic).Distinct()], user, cancel)).ToDictionary(t => t.Id);
        var openings = await database.ReadAsync(c => FirstPost.Of(c, places.Keys), cancel);
        List<WavePost> listed = [];
        foreach (var sample in chosen.OrderBy(post => post.Trust == Trust.Held))
        {
            if (found.GetValueOrDefault(sample.Post) is not { } post)
                continue;
            var opened = openings.Contains(post.Id) ? places[post.Topic] : null;
            var heading = opened?.Title ?? T["HeldPost", places.GetValueOrDefault(post.Topic)?.Title ?? T["ATopic"]];
            foreach (var part in parts)
                heading += " " + await part.TextAsync(post, opened, cancel);
            var isOfOthers = post.Contribution is not null;
            listed.Add(new(post, heading.Trim(), isOfOthers || post.StaffRole is not null || WaveGroups.MayBeHonest(sample, wave)));
        }
        return listed;
    }
}
