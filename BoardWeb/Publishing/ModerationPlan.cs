using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Publishing;

/// <summary>Collects what a moderator changes in one transaction.</summary>
internal sealed class ModerationPlan
{
    public List<Change> Changes { get; } = [];

    /// <summary>Each gets the source of ids, and makes rows that include their entry in the log.</summary>
    public List<Func<Func<Guid>, IReadOnlyList<NewRow>>> Rows { get; } = [];

    /// <summary>Deletes or restores a post if that is possible. Own posts get an entry in the log too, so that it can be undone.</summary>
    public void SetDeleted(PostView post, bool deleted, ClaimsPrincipal user, string? reason)
    {
        var (by, kind) = (Identity.AccountOf(user)!.Value, deleted ? RevisionKind.Delete : RevisionKind.Restore);
        if (deleted ? PostPermissions.MayDelete(post, user) : PostPermissions.MayRestore(post, user))
            Rows.Add(next =>
                [
                    new NewPostRevision(next(), post.Id, by, kind, reason ?? ""),
                    .. PostPermissions.Decided(next, post, DecisionProperty.Post, kind, by, reason ?? ""),
                ]
            );
    }

    public void Close(IEnumerable<Guid> reports) =>
        Changes.AddRange(reports.Select(report => new Change(report, DecisionProperty.Handled, DecisionProperty.Yes)));

    public async Task<WriteResult> SaveAsync(DecisionWriter writer, ClaimsPrincipal user, string? reason) =>
        Changes.Count + Rows.Count == 0
            ? WriteResult.Unchanged
            : await writer.DecideAsync(user, reason, Changes, next => Rows.SelectMany(rows => rows(next)));
}
