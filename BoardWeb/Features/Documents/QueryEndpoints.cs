using System.ComponentModel;
using Connect.BoardWeb.Api;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>The call that lists and finds documents.</summary>
internal static class QueryEndpoints
{
    public static void MapQueries(this RouteGroupBuilder documents) =>
        documents.MapGet("", ListAsync).Produces<Listing<DocumentItem>>().WithSummary("List documents by key, or find them by a field");

    private static async Task<IResult> ListAsync(
        string collection,
        [Description("The name of a field; dots lead into nested objects")] string? field,
        [Description("The value that the field must have, or contain as an array")] string? value,
        [Description("Only keys that start so")] string? prefix,
        string? after,
        int? limit,
        DocumentStore store,
        CancellationToken cancel
    )
    {
        var unpaired = Invalid(("field", field is null != value is null ? "Use 'field' and 'value' together." : null));
        if ((Page(null, limit, out _, out var count) ?? unpaired) is { } invalid)
            return invalid;
        var page = await store.ListAsync(collection, new(count, after ?? "", prefix ?? "", field, value ?? ""), cancel);
        return Results.Ok(new Listing<DocumentItem>([.. page.Items.Select(DocumentItem.Of)], page.Next));
    }
}
