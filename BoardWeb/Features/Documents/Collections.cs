using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents.Indexes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Who can use a collection, besides its own tokens and administrators.</summary>
/// <param name="Readers"><c>everybody</c>, <c>members</c>, <c>moderators</c>, or <c>tokens</c> (the default) for nobody else.</param>
/// <param name="Writers">The same, but not <c>everybody</c>. They can read too.</param>
public sealed record CollectionAccess(string Readers = CollectionAccess.Tokens, string Writers = CollectionAccess.Tokens)
{
    public const string Tokens = "tokens";

    /// <summary>Conditional changes are refused on a node that does not reach a majority of the members.</summary>
    public bool RequireMajority { get; init; }

    public Refusal? Fault() =>
        Refusal.OfFields(
            StatusCodes.Status422UnprocessableEntity,
            (
                "readers",
                Readers is "everybody" or "members" or "moderators" or Tokens ? null : $"Use everybody, members, moderators or {Tokens}."
            ),
            ("writers", Writers is "members" or "moderators" or Tokens ? null : $"Use members, moderators or {Tokens}.")
        );

    public bool MayRead(ClaimsPrincipal user) => CollectionTokens.ScopeOf(user) is not null || Includes(Readers, user) || MayWrite(user);

    public bool MayWrite(ClaimsPrincipal user) =>
        CollectionTokens.ScopeOf(user) is null ? Identity.AccountOf(user) is not null && Includes(Writers, user) : MayClear(user);

    public static bool MayClear(ClaimsPrincipal user) =>
        CollectionTokens.ScopeOf(user) == TokenScopes.Writing || user.May(Right.ChangeCollections);

    private static bool Includes(string audience, ClaimsPrincipal user) =>
        user.May(Right.ChangeCollections) || Audiences.Named(audience)?.Includes(user) == true;
}

/// <summary>The collections of applications. Only administrators create them, so two sides of a partition that create the same name mean
/// the same collection.</summary>
public sealed class Collections(DocumentStore store)
{
    /// <summary>They are documents themselves, with their names as keys.</summary>
    private const string Catalog = "board:collections";

    /// <summary>How many changes of a collection are read. Before them, it counts as closed.</summary>
    private const int MaxChanges = 1000;

    public static string? NameFault(string name) =>
        PostRules.Slug(name) is null ? null : "The name of a collection has 1 to 64 characters: a-z, 0-9 and '-'.";

    /// <summary>Null if there is no such collection.</summary>
    public async Task<CollectionAccess?> FindAsync(string name, CancellationToken cancel) =>
        NameFault(name) is null ? (await store.FindAsync(Catalog, name, cancel))?.As<CollectionAccess>() : null;

    public Task<DocumentPage> ListAsync(DocumentQuery query, CancellationToken cancel) => store.ListAsync(Catalog, query, cancel);

    /// <summary>The id since which the user has been among the readers. Earlier revisions were written for fewer readers.</summary>
    public async Task<Guid> OpenSinceAsync(string name, ClaimsPrincipal user, CancellationToken cancel)
    {
        var changes = await store.RevisionsAsync(Catalog, name, null, MaxChanges, cancel);
        var open = changes.TakeWhile(change => (change.As<CollectionAccess>() ?? new()).MayRead(user)).ToList();
        if (new CollectionAccess().MayRead(user) || (open.Count == changes.Count && open.Count < MaxChanges))
            return Guid.Empty;
        return open.Count > 0 ? open[^1].Revision : Guid.AllBitsSet;
    }

    /// <summary>Creates a collection, or changes who can use it.</summary>
    public async Task<(WriteResult Result, bool IsNew)> SaveAsync(string name, CollectionAccess access, Guid by, CancellationToken cancel)
    {
        var (result, before) = await store.WriteAsync(new(Catalog, name, by, access), cancel);
        return (result!, before is null);
    }

    /// <summary>Deletes a collection with its documents, tokens and indexes.</summary>
    public async Task<WriteResult> DeleteAsync(string name, Guid by, CancellationToken cancel)
    {
        var indexes = await new IndexDeclarations(store).ListAsync(name, cancel);
        return await store.ClearAsync(name, by, next =>
            [
                new NewDocument(next(), CollectionTokens.Prefix + name, "", by, null),
                new NewDocument(next(), Catalog, name, by, null),
                .. indexes.Select(index => IndexDeclarations.Dropping(next(), index, by)),
            ]
        );
    }
}
