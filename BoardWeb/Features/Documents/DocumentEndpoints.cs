using System.Text.Json;
using System.Text.Json.Serialization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Documents;

/// <param name="Revision">Also the ETag.</param>
/// <param name="AuthorId">An account, or a token of the collection.</param>
/// <param name="Document">Null for a revision that deleted the document.</param>
public sealed record DocumentItem(string Key, Guid Revision, DateTimeOffset At, Guid AuthorId, JsonElement? Document)
{
    /// <summary>Recent revisions that a conditional change has replaced without having seen them. Only when one document is read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Guid>? Conflicts { get; init; }

    public static DocumentItem Of(Document d) => new(d.Key, d.Revision, d.At, d.Author, d.Body);
}

/// <summary>The calls of the data service (docs/reference/data-service.md). They accept tokens of accounts, tokens of the collection, and,
/// for public collections, no token.</summary>
internal static class DocumentEndpoints
{
    /// <summary>A group for routes below a collection. Reading needs one of its readers, and everything else one of its writers.</summary>
    public static RouteGroupBuilder MapCollection(this WebApplication app) =>
        app.MapGroup($"/api/v1/collections/{{{CollectionTokens.RouteValue}}}")
            .ProducesProblem(401)
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesValidationProblem(422)
            .ProducesProblem(429)
            .ProducesProblem(503)
            .AddEndpointFilter(async (context, next) => await WhyNotAsync(context.HttpContext) ?? await next(context));

    public static void MapDocuments(this WebApplication app)
    {
        var all = app.MapCollection().MapGroup("/documents");
        all.MapQueries();
        all.MapGet("/{key}", GetAsync).Produces<DocumentItem>().WithSummary("Get a document");
        all.MapGet("/{key}/revisions", RevisionsAsync)
            .Produces<Listing<DocumentItem>>()
            .WithSummary("List the revisions of a document, latest first");

        var writing = all.MapGroup("").WithMetadata(new FrequentWritesAttribute());
        writing
            .MapPut("/{key}", PutAsync)
            .Accepts<JsonElement>("application/json")
            .Produces<RevisionSaved>(201)
            .Changes<RevisionSaved>(412, 413)
            .WithSummary("Create or replace a document; If-Match and If-None-Match make it conditional");
        writing.MapDelete("/{key}", DeleteAsync).Changes<RevisionSaved>(412).WithSummary("Delete a document");
        writing
            .MapDelete("", ClearAsync)
            .Produces<RevisionSaved>()
            .WithSummary("Delete all documents (tokens of the collection, and administrators)");
    }

    internal static IResult Saved(WriteResult result, ApiCall call) =>
        Done(null, new RevisionSaved(result.Ids[0], call.Node, result.Copies), result);

    private static async Task<IResult?> WhyNotAsync(HttpContext context)
    {
        var (user, reads) = (context.User, HttpMethods.IsGet(context.Request.Method));
        var name = (string)context.GetRouteValue(CollectionTokens.RouteValue)!;
        var access = await context.RequestServices.GetRequiredService<Collections>().FindAsync(name, context.RequestAborted);
        if (Identity.AccountOf(user) is null && !(reads && access?.MayRead(user) == true && Identity.TokenOf(context.Request) is null))
        {
            context.Response.Headers.WWWAuthenticate = Identity.Bearer;
            return Problem(401, "This request needs a valid token of this collection, or of an account.");
        }
        if (TokenScopes.WhyLacking(user, reads ? TokenScopes.Reading : TokenScopes.Writing) is { } lacking)
            return Problem(403, lacking);
        if (access?.MayRead(user) != true)
            return CollectionEndpoints.NoCollection();
        if (
            !reads
            && (user.WhyBarred(Right.Contribute) ?? (access.MayWrite(user) ? null : "This token can only read this collection.")) is { } why
        )
            return Problem(403, why);
        context.Features.Set(access);
        return context.GetRouteValue("key") is string key ? Invalid(("key", DocumentRules.KeyFault(key))) : null;
    }

    private static async Task<IResult> GetAsync(
        string collection,
        string key,
        HttpContext context,
        DocumentStore store,
        Collections collections,
        Conflicts conflicts
    )
    {
        if (await store.FindAsync(collection, key, context.RequestAborted) is not { } document)
            return NoDocument();
        context.Response.Headers.ETag = $"\"{document.Revision}\"";
        var lost = await conflicts.RecentAsync(collection, key, context.RequestAborted);
        var since = lost.Count == 0 ? Guid.Empty : await collections.OpenSinceAsync(collection, context.User, context.RequestAborted);
        return Results.Ok(DocumentItem.Of(document) with { Conflicts = [.. lost.Select(c => c.Revision).Where(id => id > since)] });
    }

    private static async Task<IResult> RevisionsAsync(
        string collection,
        string key,
        ApiCall call,
        Collections collections,
        string? after,
        int? limit,
        DocumentStore store
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var found = await store.RevisionsAsync(collection, key, cursor, count + 1, call.Cancel);
        var since = await collections.OpenSinceAsync(collection, call.User, call.Cancel);
        // The first revision is the current document.
        found = [.. found.Where((document, at) => document.Revision > since || (cursor is null && at == 0))];
        return Listed(found, count, document => document.Revision, DocumentItem.Of);
    }

    private static async Task<IResult> PutAsync(
        string collection,
        string key,
        ApiCall call,
        DocumentRequests requests,
        TextQuota quota,
        VisibleFiles files
    )
    {
        var bytes = await FileEndpoints.ReadAsync(call.Http.Request.Body, call.Cancel);
        if (DocumentText.Read(bytes, out var body, out var stored) is { } fault)
            return call.Refused(fault);
        if (CollectionTokens.ScopeOf(call.User) is null && quota.Add(call.User, stored) is { } tooMuch)
            return call.Refused(tooMuch);
        if (await files.WithoutNewReadersAsync(stored, call.User, call.Cancel) is var allowed && allowed != stored)
            body = JsonElement.Parse(allowed);
        var (result, before) = await requests.WriteAsync(new(collection, key, call.Me, body), call.Http);
        if (result is null)
            return Unexpected(before);
        call.Http.Response.Headers.ETag = $"\"{result.Ids[0]}\"";
        return before is null ? Created(null, new RevisionSaved(result.Ids[0], call.Node, result.Copies), result) : Saved(result, call);
    }

    private static async Task<IResult> DeleteAsync(string collection, string key, ApiCall call, DocumentRequests requests) =>
        await requests.WriteAsync(new(collection, key, call.Me, null), call.Http) switch
        {
            ({ } result, _) => Saved(result, call),
            (_, { } before) => Unexpected(before),
            _ => NoDocument(),
        };

    private static async Task<IResult> ClearAsync(string collection, ApiCall call, DocumentRequests requests)
    {
        // A key that is empty by mistake, or a filter that the client expects to work, must not delete everything.
        if (call.Http.Request.Path.Value!.EndsWith('/') || call.Http.Request.QueryString.HasValue)
            return Invalid(("key", "To delete one document, name its key. To delete all, leave out the last slash and all parameters."))!;
        return CollectionAccess.MayClear(call.User)
            ? Saved(await requests.ClearAsync(collection, call.Me, call.Cancel), call)
            : Problem(403, "Only administrators and tokens of this collection can clear it.");
    }

    private static IResult Unexpected(Document? current) =>
        Problem(412, $"Nothing was changed. The document {(current is null ? "does not exist" : $"has the revision {current.Revision}")}.");

    private static IResult NoDocument() => Problem(404, "This collection has no document with this key.");
}
