using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Makes the samples of stored posts.</summary>
public sealed class SampleReader(
    BoardDatabase database,
    DecisionReader decisions,
    TopicDirectory directory,
    Newcomers newcomers,
    Prints prints
)
{
    /// <summary>A post that says nothing about spam gets null.</summary>
    public async Task<Dictionary<(Guid Id, Guid Topic, Guid Author), Sample?>> ReadAsync(List<(Guid Id, Guid Topic, Guid Author)> wanted)
    {
        var posts = await database.ReadAsync(c => ComparedPosts.Read(c, decisions, [.. wanted.Select(post => post.Id)]));
        await newcomers.PrepareAsync(wanted.Select(post => post.Author).Distinct(), CancellationToken.None);
        var samples = wanted.ToDictionary(key => key, _ => (Sample?)null);
        var details = await prints.DetailsOfAsync(posts.Keys, CancellationToken.None);
        foreach (var channel in wanted.Where(key => posts.ContainsKey(key.Id)).GroupBy(key => directory.Known.ChannelOf(key.Topic)))
        {
            var printOf = await prints.InAsync(channel.Key, CancellationToken.None);
            foreach (var key in channel)
                samples[key] = await SampleAsync(key, posts[key.Id], details.GetValueOrDefault(key.Id), printOf);
        }
        return samples;
    }

    /// <summary>Null if the post says nothing about spam.</summary>
    private static Trust? TrustOf(ComparedPost post, bool isOfNewcomer, bool isHidden) =>
        post.Review switch
        {
            { Length: > 0 } value when !Approval.IsOfReview(value) => null,
            _ when post.IsDeleted || post.IsRemoved || isHidden || post.Review == Approval.Rejected => isOfNewcomer ? Trust.Gone : null,
            Approval.Approved when !post.IsEditedSinceReview => Trust.Approved,
            null or Approval.Approved => isOfNewcomer ? Trust.Newcomer : Trust.Member,
            _ => isOfNewcomer ? Trust.Held : null,
        };

    private async Task<Sample?> SampleAsync(
        (Guid Id, Guid Topic, Guid Author) key,
        ComparedPost post,
        string? details,
        Func<string, TextPrint> printOf
    )
    {
        var (topic, cancel) = (directory.Known.ShownEntryOf(Viewer.Staff, key.Topic), CancellationToken.None);
        var signUp = await newcomers.FindAsync(key.Author, key.Id, cancel);
        // Closing an account erases its sign-up, which must not make its posts trusted.
        if (TrustOf(post, signUp is not null || post.HasClosedAuthor, topic?.Hidden != false) is not { } trust)
            return null;
        // Later edits by members do not vouch for it. It has the id of the edit, so that no wave lists the post and bans its author.
        foreach (var (edit, by, isOpen) in post.Contributions.Where(edit => edit.By != key.Author))
            if (await newcomers.FindAsync(by, edit, cancel) is var editor && (editor is not null || !isOpen))
                return new(edit, key.Topic, by, editor?.Network ?? 0, printOf(post.Body).Whole.Without(printOf(post.Original).Whole));
        if (trust == Trust.Member && !await newcomers.VouchesAsync(key.Author, cancel))
            return null;
        var print = printOf($"{(post.OpensTopic ? topic?.Title : null)}\n{details}\n{post.Body}");
        return new(key.Id, key.Topic, key.Author, signUp?.Network ?? 0, print, trust)
        {
            IsSecret =
                post.Review != Approval.Approved
                && post.FirstReview is not (null or Approval.OfRepeatedText or Approval.OfRepeatedLink or Approval.OfReports),
        };
    }
}
