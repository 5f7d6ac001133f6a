using System.ComponentModel;
using System.Text.Json.Serialization;
using Connect.BoardWeb.Features.Documents.Indexes;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>A page of documents. Generated clients know it by this name.</summary>
/// <param name="Next">The value of <c>after</c> for the next page; null at the end.</param>
public sealed record ListingOfDocumentItem(IReadOnlyList<DocumentItem> Items, string? Next)
{
    /// <summary>One for each parameter that was ignored; missing if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }
}

/// <summary>The call that lists and finds documents.</summary>
internal static class QueryEndpoints
{
    public static void MapQueries(this RouteGroupBuilder documents) =>
        documents.MapGet("", ListAsync).Produces<ListingOfDocumentItem>().WithSummary("List documents by key, or find them by fields");

    private static async Task<IResult> ListAsync(
        string collection,
        [Description("The name of a field; dots lead into nested objects. Repeat it with value for more conditions")] string[]? field,
        [Description("The value that the field must have, or contain as an array")] string[]? value,
        [Description("Conditions like age>=18, with =, !=, <, <=, > or >=")] string[]? where,
        [Description("Only keys that start so")] string? prefix,
        string? after,
        int? limit,
        HttpContext context,
        DocumentStore store,
        IndexedQueries indexed
    )
    {
        var (parameters, cancel) = (context.Request.Query, context.RequestAborted);
        if (QueryParameters.Read(parameters, field ?? [], value ?? [], where ?? [], out var conditions) is var (name, fault))
            return Invalid((name, fault))!;
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var query = new DocumentQuery(count, after ?? "", prefix ?? "") { Conditions = conditions };
        var page = await indexed.ListAsync(collection, query, cancel);
        context.Response.Headers["Query-Plan"] = page is null ? "scan" : "index";
        page ??= await store.ListAsync(collection, query, cancel);
        return Results.Ok(
            new ListingOfDocumentItem([.. page.Items.Select(DocumentItem.Of)], page.Next)
            {
                Warnings = QueryParameters.Warnings(parameters),
            }
        );
    }
}
