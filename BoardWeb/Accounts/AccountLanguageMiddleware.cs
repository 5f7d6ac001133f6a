using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Accounts;

/// <summary>Gives the pages of a signed-in person the language of their account. It runs after authentication.</summary>
public sealed class AccountLanguageMiddleware(
    RequestDelegate next,
    AccountLanguages saved,
    IBoardLanguages languages,
    LastWrite lastWrite,
    ChangeFeed feed
)
{
    public Task InvokeAsync(HttpContext context) =>
        Identity.AccountOf(context.User) is { } account && LanguageChoice.AppliesTo(context) ? RunAsync(context, account) : next(context);

    private async Task RunAsync(HttpContext context, Guid account)
    {
        var (cancel, before) = (context.RequestAborted, Language.InUse);
        var chosen = await saved.KnownAsync(account, cancel);
        // This browser may just have chosen another language through another node.
        if (chosen is not null && chosen != (context.Request.Cookies[LanguageChoice.Cookie] ?? "") && WroteElsewhere(context))
        {
            await feed.LatestAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            chosen = await saved.KnownAsync(account, cancel);
        }
        if (chosen is not null)
            LanguageChoice.Apply(context, languages, chosen);
        // Authentication has written the reason in the language of the browser.
        if (!ReferenceEquals(before, Language.InUse) && Identity.ReadOnlyReason(context.User) is not null && IsSession(context))
            context.User = await context.RequestServices.GetRequiredService<Sessions>().RefreshAsync(context.User, cancel);
        await next(context);
    }

    private bool WroteElsewhere(HttpContext context) => feed.IsRecent && lastWrite.PositionElsewhere(context) is not null;

    private static bool IsSession(HttpContext context) => Identity.BeganAt(context.User) is not null;
}
