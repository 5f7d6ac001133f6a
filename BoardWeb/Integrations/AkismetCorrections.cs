using System.Collections.Concurrent;
using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations;

/// <summary>Tells Akismet of the posts that it has rated as spam and a moderator has approved. The node that saved a post does this,
/// because only it knows the author's address. Nothing is stored, so it tries once.</summary>
public sealed class AkismetCorrections(
    BoardDatabase database,
    BoardSettingsReader settings,
    DecisionReader decisions,
    PostReader posts,
    TopicReader topics,
    WriteBatcher writes,
    SpamCheckers checkers
) : IProjection, IJobSource
{
    public const string Name = "corrections for Akismet";

    /// <summary>The number of subjects in each of the two sets. More than two steps of clearing a wave approve.</summary>
    private const int MaxSubjects = 1000;

    /// <summary>The posts and topics with a new review.</summary>
    private readonly ConcurrentDictionary<Guid, bool> _reviewed = [];

    private readonly Cache<Guid, bool> _told = new(MaxSubjects);

    public IEnumerable<Job> Jobs => [Job.Every(Name, TimeSpan.FromSeconds(5), RunAsync)];

    private bool MayTell => settings.Current is { Spam.AkismetKey: not null, Entry.MembersOnly: false };

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (MayTell)
            foreach (var change in changes.Where(c => c.Table == CoreTables.Decision && c.TextIn("property") == DecisionProperty.Review))
                if (_reviewed.Count < MaxSubjects)
                    _reviewed[change.IdIn("subject_id")] = true;
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel) => Task.CompletedTask;

    private async Task RunAsync(CancellationToken cancel)
    {
        foreach (var subject in _reviewed.Keys)
        {
            _reviewed.TryRemove(subject, out _);
            var reviews = await decisions.HistoryAsync(subject, DecisionProperty.Review, cancel);
            if (reviews.Exists(review => review.Value == Approval.OfChecker) && !_told.TryGet(subject, out _))
                await TellAsync(subject, cancel);
        }
    }

    /// <summary>A post that guests can read was approved. The review of a first post is a decision on its topic.</summary>
    private async Task TellAsync(Guid subject, CancellationToken cancel)
    {
        var first = await database.ReadAsync(c => FirstPost.Of(c, subject), cancel);
        if (await posts.Uncounted.FindAsync(first ?? subject, Viewer.Guest, cancel) is not { IsDeleted: false } post || !MayTell)
            return;
        if (post.Origin != (writes.Origin ?? (await database.ReadAsync(c => LocalServer.Ask(c, database.Engine), cancel)).ServerId))
            return;
        var title = first is null ? null : (await topics.FindAsync(subject, Viewer.Guest, cancel))?.Title;
        _told.Put(subject, true);
        await checkers.CorrectAsync(post.AuthorId, post.Author, $"{title}\n\n{post.Body}".Trim(), opensTopic: first is not null, cancel);
    }
}
