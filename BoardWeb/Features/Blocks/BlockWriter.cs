using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Blocks;

/// <summary>Blocks and unblocks people. Pages and the API share these rules.</summary>
public sealed class BlockWriter(BlockReader reader, WriteBatcher writes, AccountReader accounts)
{
    /// <summary>For one account, because the query for its notifications names them all. Simultaneous requests can add a few
    /// more.</summary>
    public const int MaxBlocks = 1000;

    /// <summary>Repeating a call changes nothing.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> SetAsync(ClaimsPrincipal user, Guid person, bool blocked, CancellationToken cancel)
    {
        if (writes.Closed is { } why)
            throw new NodeBusyException(why);
        var me = Identity.AccountOf(user)!.Value;
        var all = await reader.CurrentAsync(me, cancel);
        if (all.ContainsKey(person) == blocked)
            return await writes.WriteAsync(Write.Nothing);
        if (blocked && WhyNot(await accounts.FindAsync(person, cancel), me, all.Count) is { } refusal)
            return refusal;

        return await writes.WriteAsync(new(next => [new NewRow(next(), CoreTables.AccountBlock, [me, person, blocked])]));
    }

    private static Refusal? WhyNot(AccountView? person, Guid me, int blocks) =>
        person switch
        {
            null => Refusal.NotFound(T["Blocks.NoPerson"]),
            _ when person.Id == me => Refusal.Conflict(T["Blocks.NotYourself"]),
            _ when BlockReader.CannotBeBlocked(person) => Refusal.Conflict(T["Blocks.NoModerator"]),
            _ when blocks >= MaxBlocks => Refusal.Conflict(T["Blocks.TooMany", MaxBlocks]),
            _ => null,
        };
}
