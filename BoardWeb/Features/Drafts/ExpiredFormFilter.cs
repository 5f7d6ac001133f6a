using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Core.Infrastructure;
using Microsoft.AspNetCore.Mvc.Filters;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>
/// Keeps the text of a form that cannot be accepted because its session or its key has ended. The text is saved as a draft. The author gets
/// back to the filled form, after signing in if that is necessary.
/// </summary>
internal sealed class ExpiredFormFilter(DraftStore drafts, DraftOwners owners, LastWrite lastWrite, IEnumerable<ITopicField> fields)
    : IAsyncAlwaysRunResultFilter
{
    public async Task OnResultExecutionAsync(ResultExecutingContext context, ResultExecutionDelegate next)
    {
        if (
            context.Result is ChallengeResult or IAntiforgeryValidationFailedResult
            && context.HttpContext.Request is { HasFormContentType: true } request
            && await ReadAsync(request) is { } form
            && await KeepAsync(form, context.HttpContext) is { } address
        )
            context.Result = new LocalRedirectResult(address);
        await next();
    }

    /// <summary>Null if the form is not valid or too large.</summary>
    private static async Task<IFormCollection?> ReadAsync(HttpRequest request)
    {
        try
        {
            return await request.ReadFormAsync();
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return null;
        }
    }

    /// <returns>Where the author continues; null if nothing was saved.</returns>
    private async Task<string?> KeepAsync(IFormCollection form, HttpContext context)
    {
        if (owners.Find(form[DraftOwners.Field]) is not { } owner || FormPlace.Parse(form[nameof(Composer.Place)]) is not { } place)
            return null;
        var user = Identity.AccountOf(context.User);
        if (user is { } other && other != owner)
            return null;
        var draft = DraftForm.Read(place, form, fields);
        if (draft.IsEmpty)
            return null;
        try
        {
            if (await drafts.KeepAsync(owner, draft, context.RequestAborted) is not { } kept)
                return null;
            lastWrite.Remember(context, kept);
        }
        catch (DatabaseUnavailableException)
        {
            return null; // the error page shows the text
        }
        return user is null ? $"/signin?kept=1&returnUrl={Uri.EscapeDataString(place.Address)}" : place.Address;
    }
}
