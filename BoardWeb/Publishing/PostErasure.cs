using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing;

/// <summary>What is deleted together with an erased post.</summary>
/// <param name="Versions">The number of texts: the original and all edits.</param>
/// <param name="Files">Files that no other post uses. They are erased too.</param>
/// <param name="Kept">Files that stay, because other posts use them.</param>
/// <param name="Copies">Its <see cref="PostCopies"/> on this node. Each gets the revision that hides it, and a decision.</param>
/// <param name="Topics">The topics that it has begun, also before a move. They lose their titles and tags.</param>
public sealed record ErasurePlan(
    int Versions,
    IReadOnlyList<StoredFile> Files,
    IReadOnlyList<StoredFile> Kept,
    IReadOnlyList<Guid> Copies,
    IReadOnlyList<Guid> Topics
);

/// <summary>
/// Erases posts permanently, while a deletion only hides them. The board's database account cannot change rows. So it records the erasure,
/// which hides the post immediately, and the daemon of each node deletes the text when the record arrives (docs/adr/0024).
/// </summary>
public sealed class PostErasure(
    BoardDatabase database,
    FileReader files,
    Reports reports,
    WriteBatcher writes,
    IEnumerable<IErasingStep> steps
)
{
    /// <summary>The number of ids in one query. The versions of a post can name any number of files, also ones that do not exist.</summary>
    private const int FilesAtOnce = 500;

    /// <summary>Only administrators can erase a post.</summary>
    public static bool MayErase(PostView post, ClaimsPrincipal user) => user.May(Right.Erase) && !post.IsErased;

    /// <summary>The decision that erases a drawing or a document.</summary>
    /// <param name="kind">One of the constants of <see cref="Erasure"/>.</param>
    public static IEnumerable<NewRow> Of(Func<Guid> next, string kind, Guid subject, Guid by, string reason) =>
        [new NewDecision(next(), subject, DecisionProperty.Erased, kind, by, reason)];

    /// <summary>The decisions that erase a file.</summary>
    public static NewRow[] OfFile(Func<Guid> next, Guid file, Guid by, string reason) =>
        [
            new NewDecision(next(), file, DecisionProperty.Hidden, DecisionProperty.Yes, by, reason),
            new NewDecision(next(), file, DecisionProperty.Erased, Erasure.File, by, reason),
        ];

    /// <summary>The decisions that erase all titles and tags that a topic has had.</summary>
    public static NewRow[] OfTitle(Func<Guid> next, Guid topic, Guid by, string reason)
    {
        var title = new NewDecision(next(), topic, DecisionProperty.Title, Erasure.NoTitle, by, reason);
        return [title, .. Of(next, Erasure.Title, title.Id, by, reason)];
    }

    /// <summary>The error in the reason, or null. The reason stays visible for moderators.</summary>
    public static string? ReasonFault(string? reason) => UserText.IsInvisible(reason) ? T["EraseReasonMissing"] : PostRules.Reason(reason);

    /// <summary>Finds everything that would be deleted with a post.</summary>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<ErasurePlan> PlanAsync(Guid post, CancellationToken cancel)
    {
        var copies = await database.ReadAsync(c => PostCopies.Of(c, [post]), cancel);
        IReadOnlyList<Guid> erased = [post, .. copies];
        var (versions, named) = await database.ReadAsync(c => LinkedFiles.Of(c, erased), cancel);
        List<StoredFile> linked = [];
        foreach (var some in named.Order().Chunk(FilesAtOnce))
            linked.AddRange((await files.FindAsync(some, cancel)).Where(f => !f.IsErased));
        List<StoredFile> all = [.. linked, .. await files.TwinsAsync([.. linked.Select(f => f.Id)], cancel)];
        var usedElsewhere =
            all.Count == 0 ? [] : await LinkedFiles.UsedElsewhereAsync(database, erased, [.. all.Select(f => f.Id)], cancel);
        var kept = all.Where(f => usedElsewhere.Contains(f.Id)).Select(f => f.Whole.Id).ToHashSet();
        return new(
            versions,
            [.. all.Where(f => !kept.Contains(f.Whole.Id))],
            [.. linked.Where(f => kept.Contains(f.Whole.Id))],
            copies,
            await database.ReadAsync(c => TopicsBegunBy(c, erased), cancel)
        );
    }

    /// <summary>Erases a post with all that its plan lists, and closes its reports.</summary>
    public async Task<WriteResult> EraseAsync(PostView post, ErasurePlan plan, ClaimsPrincipal by, string reason)
    {
        var author = Identity.AccountOf(by)!.Value;
        var closing = await reports.PlanClosingAsync(post.Id, by);
        foreach (var step in steps)
            await step.BeforeAsync([post.Id, .. plan.Copies], author, CancellationToken.None);
        return await writes.WriteAsync(
            new(next =>
                [
                    // The revision hides the post on pages, in feeds and in the search. The decision is for the log and the daemons.
                    new NewPostRevision(next(), post.Id, author, RevisionKind.Erase, reason),
                    .. closing(next),
                    .. PostPermissions.Decided(next, post, DecisionProperty.Erased, Erasure.Post, author, reason),
                    .. plan.Copies.SelectMany(copy =>
                        new NewRow[]
                        {
                            new NewPostRevision(next(), copy, author, RevisionKind.Erase, reason),
                            new NewDecision(next(), copy, DecisionProperty.Erased, Erasure.Post, author, reason),
                        }
                    ),
                    .. plan.Topics.SelectMany(topic => OfTitle(next, topic, author, reason: "")),
                    .. plan.Files.SelectMany(f => OfFile(next, f.Id, author, reason)),
                ]
            )
        );
    }

    /// <summary>A moved post keeps its time, so it can be the first one in the topic of somebody else. That title stays.</summary>
    private static List<Guid> TopicsBegunBy(DbConnection connection, IReadOnlyList<Guid> posts) =>
        [
            .. from post in StoredRows.OfPosts(connection, posts)
            where FirstPost.Of(connection, post.Place) == post.Id || FirstPost.CameWithTopic(connection, post.Id)
            from topic in StoredRows.OfTopics(connection, post.Place)
            where topic.Author == post.Author
            select topic.Id,
        ];
}
