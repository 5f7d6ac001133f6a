using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Features.Documents.Indexes;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Documents;

/// <param name="Readers">Who can read, besides the collection's tokens and administrators.</param>
/// <param name="Writers">Who can write, besides them.</param>
public sealed record CollectionItem(string Name, string Readers, string Writers)
{
    /// <inheritdoc cref="CollectionAccess.RequireMajority"/>
    public bool RequireMajority { get; init; }

    internal static CollectionItem Of(string name, CollectionAccess access) =>
        new(name, access.Readers, access.Writers) { RequireMajority = access.RequireMajority };
}

/// <param name="Token">It is shown only in the answer that created it.</param>
public sealed record CollectionTokenItem(string Id, string Label, bool Write, bool Unlimited, string? Token = null);

/// <summary>The result of a change in the data service.</summary>
public sealed record RevisionSaved(Guid Revision, string Node, int Copies);

/// <summary>The calls with which administrators manage the collections of the data service and their tokens.</summary>
internal static class CollectionEndpoints
{
    public static void MapCollections(this RouteGroupBuilder api)
    {
        var all = api.MapGroup("/collections")
            .WithMetadata(new NeededScope(TokenScopes.Administer))
            .ProducesProblem(403)
            .AddEndpointFilter(
                async (context, next) =>
                    context.HttpContext.User.May(Right.ChangeCollections)
                        ? await next(context)
                        : Problem(403, "Only administrators can manage collections.")
            );
        all.MapGet("", ListAsync).Produces<Listing<CollectionItem>>().WithSummary("List the collections of the data service");
        all.MapPut("/{name}", SaveAsync)
            .Produces<CollectionItem>(201)
            .Returns<CollectionItem>(422, 503)
            .WithSummary("Create a collection, or replace its settings, such as who can read and write it");

        var one = all.MapGroup("/{name}").ProducesProblem(404).AddEndpointFilter(MustExistAsync);
        one.MapDelete("", DeleteAsync).Produces<RevisionSaved>().WithSummary("Delete a collection with its documents, tokens and indexes");
        one.MapGet("/tokens", ListTokensAsync).Produces<Listing<CollectionTokenItem>>().WithSummary("List the tokens of a collection");
        one.MapPost("/tokens", CreateTokenAsync)
            .Produces<CollectionTokenItem>(201)
            .ProducesValidationProblem(422)
            .WithSummary("Create a token that works only for this collection");
        one.MapDelete("/tokens/{id}", RevokeAsync).Produces<RevisionSaved>().WithSummary("Revoke a token of a collection");
        one.MapIndexes();
    }

    internal static IResult NoCollection() =>
        Problem(404, "Collection not found. An administrator creates it with PUT /api/v1/collections/NAME.");

    private static async ValueTask<object?> MustExistAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        var found = await http
            .RequestServices.GetRequiredService<Collections>()
            .FindAsync((string)http.GetRouteValue("name")!, http.RequestAborted);
        return found is null ? NoCollection() : await next(context);
    }

    private static async Task<IResult> ListAsync(string? after, int? limit, Collections collections, CancellationToken cancel)
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var page = await collections.ListAsync(new(count, after ?? ""), cancel);
        var items =
            from document in page.Items
            let access = document.As<CollectionAccess>()
            where access is not null
            select CollectionItem.Of(document.Key, access);
        return Listed(items, page.Next);
    }

    private static async Task<IResult> SaveAsync(string name, CollectionAccess? body, ApiCall call, Collections collections)
    {
        if (Invalid(("name", Collections.NameFault(name))) is { } invalid)
            return invalid;
        var access = body ?? new();
        if (access.Fault() is { } refusal)
            return call.Refused(refusal);
        var (result, isNew) = await collections.SaveAsync(name, access, call.Me, call.Cancel);
        var (address, item) = ($"/api/v1/collections/{name}/documents", CollectionItem.Of(name, access));
        return isNew ? Created(address, item, result) : Done(address, item, result);
    }

    private static async Task<IResult> DeleteAsync(string name, ApiCall call, Collections collections) =>
        DocumentEndpoints.Saved(await collections.DeleteAsync(name, call.Me, call.Cancel), call);

    private static async Task<IResult> ListTokensAsync(string name, string? after, int? limit, ApiCall call, CollectionTokens tokens)
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var page = await tokens.ListAsync(name, new(count, after ?? ""), call.Cancel);
        var items =
            from document in page.Items
            let grant = document.As<CollectionGrant>()
            where grant is not null
            select new CollectionTokenItem(document.Key, grant.Label, grant.Write, grant.Unlimited);
        return Listed(items, page.Next);
    }

    private static async Task<IResult> CreateTokenAsync(string name, CollectionGrant body, ApiCall call, CollectionTokens tokens)
    {
        if (Invalid(("label", AccountTokens.LabelFault(body.Label))) is { } invalid)
            return invalid;
        var (token, id, result) = await tokens.CreateAsync(name, body, Identity.ActorOf(call.User, null), call.Cancel);
        return Created(null, new CollectionTokenItem(id, body.Label, body.Write, body.Unlimited, token), result);
    }

    private static async Task<IResult> RevokeAsync(string name, string id, ApiCall call, CollectionTokens tokens) =>
        DocumentRules.KeyFault(id) is null && await tokens.RevokeAsync(name, id, call.Me, call.Cancel) is { } result
            ? DocumentEndpoints.Saved(result, call)
            : Problem(404, "This collection has no token with this id.");
}
