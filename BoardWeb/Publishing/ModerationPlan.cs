using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Publishing;

/// <summary>Collects what a moderator changes in one transaction, and asks once if that adds readers.</summary>
public sealed class ModerationPlan(TopicEditing editing, MoreReaders readers, DecisionWriter writer)
{
    private readonly List<TopicView> _topics = [];
    private Refusal? _forbidden;

    /// <summary>The first one of <see cref="MoreReaders"/>.</summary>
    public Refusal? Question { get; private set; }

    public List<Change> Changes { get; } = [];

    /// <summary>Each gets the source of ids, and makes rows that include their entry in the log.</summary>
    public List<Func<Func<Guid>, IReadOnlyList<NewRow>>> Rows { get; } = [];

    /// <summary>What another writer will save. It is only in the <see cref="Draft"/>, so that its question comes first.</summary>
    public List<Change> Announced { get; } = [];

    public async Task ChangeAsync(ClaimsPrincipal user, TopicView topic, TopicChanges wanted, CancellationToken cancel)
    {
        var (changes, question) = await editing.PlanAsync(user, topic, wanted, cancel);
        Changes.AddRange(changes);
        _topics.Add(topic);
        Ask(question);
    }

    public void Ask(Refusal? question)
    {
        if (question is { IsQuestion: false })
            _forbidden ??= question;
        else
            Question ??= question;
    }

    /// <summary>Its rows with ids that are not saved, for a comparison of readers before anything is written.</summary>
    public IEnumerable<NewRow> Draft() =>
        [
            .. Changes
                .Concat(Announced)
                .Select(change => new NewDecision(Guid.CreateVersion7(), change.Subject, change.Property, change.Value, Guid.Empty, "")),
            .. Rows.SelectMany(rows => rows(Guid.CreateVersion7)),
        ];

    /// <summary>Deletes or restores a post if that is possible. Own posts get an entry in the log too, so that it can be undone.</summary>
    public void TrySetDeleted(PostView post, bool deleted, ClaimsPrincipal user, string? reason)
    {
        if (deleted ? PostPermissions.MayDelete(post, user) : PostPermissions.MayRestore(post, user))
            SetDeleted(post, deleted, user, reason);
    }

    /// <summary>As <see cref="TrySetDeleted"/>, but the caller checks the user.</summary>
    public void SetDeleted(PostView post, bool deleted, ClaimsPrincipal user, string? reason)
    {
        var (by, kind) = (Identity.AccountOf(user)!.Value, deleted ? RevisionKind.Delete : RevisionKind.Restore);
        Rows.Add(next =>
            [
                new NewPostRevision(next(), post.Id, by, kind, reason ?? ""),
                .. PostPermissions.Decided(next, post, DecisionProperty.Post, kind, by, reason ?? ""),
            ]
        );
    }

    /// <inheritdoc cref="MoreReaders.OfReturningAsync"/>
    public async Task BringsBackAsync(Guid topic, Guid gone, CancellationToken cancel) =>
        Question ??= await readers.OfReturningAsync(topic, [gone], cancel);

    public void Close(IEnumerable<Guid> reports) =>
        Changes.AddRange(reports.Select(report => new Change(report, DecisionProperty.Handled, DecisionProperty.Yes)));

    public async Task<Outcome> SaveAsync(ClaimsPrincipal user, string? reason, bool allowMoreReaders)
    {
        if (_forbidden is not null)
            return _forbidden;
        if (Question is not null && !allowMoreReaders)
            return Question;
        await editing.KeepReadAsync(_topics, Changes, CancellationToken.None);
        // One change can bring another one that was selected too.
        List<Change> changes = [.. Changes.DistinctBy(c => (c.Subject, c.Property, c.Value))];
        return await Outcome.OfAsync(allowMoreReaders, async () =>
            await writer.DecideAsync(user, reason, changes, next => Rows.SelectMany(rows => rows(next)))
        );
    }
}
