using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Drafts;

/// <summary>Keeps what people write until it is posted (docs/use/drafts.md).</summary>
internal sealed class DraftsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<DraftOwners>().AddWithJobs<DraftStore>();
        services.AddSingleton<IFormKeeper>(p => p.GetRequiredService<DraftStore>());
        services.AddSingleton(new PagePart(PageSlot.Composer, "/Features/Drafts/_Draft.cshtml"));
        services.AddSingleton(new MenuLink("/drafts", () => T["Drafts"]));
        services.Configure<MvcOptions>(o => o.Filters.Add<ExpiredFormFilter>());
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) =>
        write.MapPost("/draft", SaveDraftAsync).WithMetadata(new RateLimitAttribute("draft", burst: 20, everySeconds: 3));

    /// <summary>Returns the new version, or a later draft that the author has not seen. With <c>EndedAfter</c> instead of
    /// <c>Seen</c>, it saves nothing, and returns an <see cref="EndedDraft"/> or 204.</summary>
    private static async Task<IResult> SaveDraftAsync(HttpContext context, DraftStore drafts, CancellationToken cancel)
    {
        var form = await context.Request.ReadFormAsync(cancel);
        var onlyAsks = form.TryGetValue("EndedAfter", out var version);
        if (FormPlace.Parse(form["Place"]) is not { } place || !long.TryParse(onlyAsks ? version : form["Seen"], out var seen))
            return Results.StatusCode(StatusCodes.Status400BadRequest);
        var draft = DraftForm.Read(place, form, context.RequestServices.GetServices<ITopicField>());
        if (DraftStore.IsTooLong(draft))
            return Results.StatusCode(StatusCodes.Status413PayloadTooLarge);
        var me = Identity.AccountOf(context.User)!.Value;
        if (onlyAsks)
            return await drafts.FindEndAsync(me, draft, seen, cancel) is { } ended ? Results.Ok(ended) : Results.NoContent();
        var saved = await drafts.SaveAsync(me, draft, seen, cancel);
        if (saved.IsOneTooMany)
            return Results.Text(T["Draft.TooMany", DraftStore.MaxDrafts], statusCode: StatusCodes.Status409Conflict);
        var newer = saved.Newer;
        return Results.Ok(new DraftAnswer(saved.Version, newer?.Title, newer?.About, newer?.Body, newer?.Fields));
    }

    /// <param name="Body">Null if the draft was saved.</param>
    private sealed record DraftAnswer(long Version, string? Title, string? About, string? Body, string? Fields);
}
