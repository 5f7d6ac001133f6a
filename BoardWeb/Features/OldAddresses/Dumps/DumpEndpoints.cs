using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Archive;
using Connect.Node.Moving;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>What the board did with the changes of a dump.</summary>
/// <param name="Results">One for each change, in their order.</param>
/// <param name="Written">The number of new rows.</param>
public sealed record ChangesAnswer(IReadOnlyList<ChangeResult> Results, int Written);

/// <summary>The API with which <c>connect import</c> applies a newer dump of a forum.</summary>
internal static class DumpEndpoints
{
    private const string OnlyAdministrators = "Only administrators can import.";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/import/earlier", Earlier)
            .Returns<EarlierPage>(403, 422)
            .WithSummary("List the ids and digests that earlier imports of a forum have written (administrators)");
        api.MapGet("/import/present", Present)
            .Returns<PresentPage>(403, 422)
            .WithSummary("List the names and staff that the import of a forum meets, and count private places (administrators)");
        api.MapPost("/import/changes", Apply)
            .WithMetadata(new RequestSizeLimitAttribute(BoardImport.MaxBytes))
            .Accepts<string>("application/jsonl", "application/json")
            .Changes<ChangesAnswer>(403, 413, 422)
            .WithSummary($"Apply up to {ForumChange.MaxInRequest} changes of a newer dump of a forum (administrators)");
    }

    private static IResult? WhyNot(HttpContext context, Guid? forum) =>
        forum switch
        {
            _ when !context.User.May(Right.Import) => Problem(403, OnlyAdministrators),
            null => Invalid(("forum", "Name the id of the forum.")),
            _ => null,
        };

    private static async Task<IResult> Earlier(Guid? forum, string? after, HttpContext context, EarlierRows rows)
    {
        if (WhyNot(context, forum) is { } refusal)
            return refusal;
        return await rows.ReadAsync(forum!.Value, after, context.RequestAborted) is { } page
            ? Results.Ok(page)
            : Invalid(("after", "This is not a valid cursor. Use the value of 'next' from the previous page."))!;
    }

    private static async Task<IResult> Present(Guid? forum, Guid? after, HttpContext context, PresentRows rows) =>
        WhyNot(context, forum) ?? Results.Ok(await rows.ReadAsync(forum!.Value, after, context.RequestAborted));

    /// <param name="widen">Also apply what gives more rights or brings something back.</param>
    /// <param name="check">Write nothing.</param>
    private static async Task<IResult> Apply(Guid? forum, bool? widen, bool? check, HttpContext context, ChangeImport import)
    {
        if (WhyNot(context, forum) is { } refusal)
            return refusal;
        try
        {
            var changes = await ReadAsync(context.Request.Body, context.RequestAborted);
            var request = new ChangeRequest(forum!.Value, Identity.ActorOf(context.User, null), widen == true, check == true, changes);
            var (results, rows) = await import.ImportAsync(request, context.RequestAborted);
            var answer = new ChangesAnswer(results, rows.Written);
            return rows.Result is { } result ? Done(null, answer, result) : Results.Ok(answer);
        }
        catch (Exception e) when (e is FormatException or JsonException)
        {
            return Invalid(("changes", e is FormatException ? e.Message : "Each line must be a change in JSON."))!;
        }
    }

    private static async Task<List<ForumChange>> ReadAsync(Stream body, CancellationToken cancel)
    {
        var changes = new List<ForumChange>();
        await foreach (var change in JsonSerializer.DeserializeAsyncEnumerable<ForumChange>(body, true, ForumChange.Json, cancel))
        {
            if (change is null || changes.Count == ForumChange.MaxInRequest)
                throw new FormatException($"A request must have up to {ForumChange.MaxInRequest} changes, one on each line.");
            changes.Add(change);
        }
        return changes;
    }
}
