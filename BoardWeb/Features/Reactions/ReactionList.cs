using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>One reaction of one person.</summary>
/// <param name="Kind"><c>like</c>, <c>thanks</c>, <c>laugh</c>, <c>wow</c> or <c>sad</c>.</param>
/// <param name="Name">The displayed name of the account.</param>
public sealed record ReactionItem(string Kind, Guid Account, string Name, DateTimeOffset CreatedAt);

/// <summary>Lists who reacted to a post. People who were removed, and those whom the reader blocks, are left out.</summary>
public sealed class ReactionList(BoardDatabase database, MergedAccounts merged, IgnoredPeople ignoring)
{
    private static readonly string IsListed =
        $"{ReactionTable.IsGiven} AND r.kind IN ({string.Join(", ", ReactionKind.All.Select(kind => $"'{kind.Name}'"))})";

    /// <summary>A page of reactions, the latest first, and the cursor of the next page. A deleted post has none.</summary>
    /// <param name="post">A post that the user can see.</param>
    public async Task<(List<ReactionItem> Items, Guid? Next)> PageAsync(
        PostView post,
        ClaimsPrincipal user,
        Guid? before,
        int limit,
        CancellationToken cancel
    )
    {
        if (post.IsDeleted)
            return ([], null);
        // Blocks are private, so an administrator's token for the person must not show their effect.
        var ignored = await ignoring.OfAsync(Identity.IsDelegated(user) ? null : Identity.AccountOf(user), cancel);
        var query = new PeopleQuery(
            ReactionTable.Declaration,
            "r",
            "r.kind",
            $"r.post_id = 0x{post.Id:N} AND {ReactionTable.IsLatest}",
            IsListed
        )
        {
            IsOnePerValue = true,
        };
        var (rows, next) = await database.ReadAsync(c => query.Page(c, merged, ignored, before, limit), cancel);
        return (rows.ConvertAll(row => new ReactionItem(row.Value, row.Account, row.Name, Uuid7.TimeOf(row.Id))), next);
    }
}
