using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Features.Robots;

/// <summary>A missing field keeps its value.</summary>
/// <param name="Rules">Lines in the format of robots.txt, which are added to those of the board; empty for none.</param>
/// <param name="BlockAiCrawlers">Asks the known crawlers of AI companies to read nothing.</param>
public sealed record RobotsBody(string? Rules, bool? BlockAiCrawlers);

/// <summary><c>/robots.txt</c>, and its settings in the API.</summary>
internal static class RobotsEndpoints
{
    public static void Map(WebApplication app, RouteGroupBuilder api)
    {
        app.MapGet("/robots.txt", FileAsync).ExcludeFromDescription();
        api.MapGet("/settings/robots", GetAsync)
            .NeedsScope(TokenScopes.Administer)
            .Returns<RobotsItem>(403)
            .WithSummary("Get the rules for crawlers (administrators)");
        api.MapPatch("/settings/robots", ChangeAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 422)
            .WithSummary("Change the rules for crawlers (administrators)");
    }

    private static async Task<IResult> FileAsync(HttpContext context, RobotsSettings robots) =>
        PageTag.Document(Encoding.UTF8.GetBytes(await robots.FileAsync(context)), "text/plain; charset=utf-8");

    private static async Task<IResult> GetAsync(ApiCall call, RobotsSettings robots) =>
        call.User.May(Right.ChangeSettings) ? Results.Ok(await robots.ReadAsync(call.Cancel)) : OnlyAdministrators();

    private static async Task<IResult> ChangeAsync(RobotsBody body, ApiCall call, RobotsSettings robots) =>
        call.User.May(Right.ChangeSettings)
            ? call.Decided(await robots.ChangeAsync(call.User, body.Rules, body.BlockAiCrawlers, call.Cancel))
            : OnlyAdministrators();

    private static IResult OnlyAdministrators() => ApiResponses.Problem(403, "Only administrators can do this.");
}
