using System.Security.Claims;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Antiforgery;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>
/// What the scripts in <c>wwwroot/js</c> send and ask for while somebody writes or reads. All requests need a session. Those with a body
/// also need the antiforgery token of the form, and have a limit of their own (<see cref="RateLimits"/>).
/// </summary>
internal static class WritingEndpoints
{
    /// <summary>The maximum number of people in one answer.</summary>
    private const int MaxPeople = 8;

    public static RouteGroupBuilder MapWriting(this WebApplication app)
    {
        var writing = app.MapGroup("/write").ExcludeFromDescription().DisableAntiforgery().AddEndpointFilter(CheckAsync);
        writing.MapPost("/preview", PreviewAsync).WithMetadata(new UsesAttribute(SharedResource.Pages));
        writing.MapPost("/file", UploadAsync).WithMetadata(new TakesFilesAttribute(), new FileBodyAttribute());
        writing.MapUploads();
        writing.MapPost("/read", ReadAsync);
        writing.MapGet("/people", PeopleAsync);
        writing.MapGet("/channels", ChannelsAsync);
        writing.MapGet("/quote", QuoteAsync);
        return writing;
    }

    private static async ValueTask<object?> CheckAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (Identity.AccountOf(http.User) is null)
            return Results.StatusCode(StatusCodes.Status401Unauthorized);
        if (http.User.WhyBarred(Right.Post) is { } why)
            return Results.Problem(why, statusCode: StatusCodes.Status403Forbidden);
        return
            HttpMethods.IsGet(http.Request.Method)
            || await http.RequestServices.GetRequiredService<IAntiforgery>().IsRequestValidAsync(http)
            ? await next(context)
            : Results.StatusCode(StatusCodes.Status400BadRequest);
    }

    private static async Task<IResult> PreviewAsync(
        HttpContext context,
        Posting posting,
        TopicLinks links,
        CodeColors colors,
        BoardSettingsReader board,
        CancellationToken cancel
    )
    {
        var form = await context.Request.ReadFormAsync(cancel);
        var html = await posting.PreviewAsync(
            context.User,
            TypedNumbers.Keep(form["Body"], form["Stored"], board.Current.HasFormulas),
            cancel
        );
        html = await links.AddToAsync(html ?? "", null, context.User, context.Request.Host.Host, cancel);
        return Results.Text(await colors.AddToPreviewAsync(html, cancel), "text/html", Encoding.UTF8);
    }

    /// <summary>Returns the Markdown that shows the file, as plain text.</summary>
    private static async Task<IResult> UploadAsync(string? name, ApiCall call, FileStorage storage)
    {
        var stored = await FileEndpoints.StoreBodyAsync(name, call, storage);
        return stored.File is { } file ? Results.Text(file.Markdown) : Results.Problem(stored.Fault, statusCode: stored.Status);
    }

    /// <summary>The user's screen has shown a topic up to this post.</summary>
    private static async Task<IResult> ReadAsync(
        HttpContext context,
        TopicReader topics,
        ReadMarks marks,
        ChangeFeed feed,
        CancellationToken cancel
    )
    {
        var form = await context.Request.ReadFormAsync(cancel);
        if (!Guid.TryParse(form["Topic"], out var topic) || !Guid.TryParse(form["Post"], out var post) || marks.WhyNot(post) is not null)
            return Results.StatusCode(StatusCodes.Status400BadRequest);
        feed.BeginPage(feed.LateStep); // a topic that this step lacks is looked up on the server
        if (await topics.FindAsync(topic, context.User, cancel) is null)
            return Results.NotFound();
        await marks.ShownAsync(Identity.AccountOf(context.User)!.Value, topic, post, cancel);
        return Results.NoContent();
    }

    /// <summary>The groups that the user can mention, and people.</summary>
    private static async Task<IResult> PeopleAsync(
        string? q,
        ClaimsPrincipal user,
        AccountReader accounts,
        GroupDirectory groups,
        CancellationToken cancel
    )
    {
        if (string.IsNullOrWhiteSpace(q))
            return Results.Ok(Array.Empty<string>());
        var (table, key) = (await groups.DecidedAsync(cancel), AccountName.KeyOf(q));
        var named = table.All.Where(g => AccountName.KeyOf(g.Name).StartsWith(key, StringComparison.Ordinal));
        var people = (await accounts.NamedLikeAsync(q, MaxPeople, cancel)).Where(a => !a.IsFromMails).Select(a => a.Name);
        var mentionable = named.Where(g => table.MayMention(user, g)).Select(g => g.Name).Take(MaxPeople / 2);
        return Results.Ok(mentionable.Concat(people).Take(MaxPeople));
    }

    /// <summary>All channels. The page asks once, and filters them itself.</summary>
    private static async Task<IResult> ChannelsAsync(ClaimsPrincipal user, ChannelReader channels, CancellationToken cancel) =>
        Results.Ok((await channels.AllAsync(user, cancel)).Select(c => new ChannelAnswer(c.Slug, c.Title)));

    /// <summary>Returns the start of a reply that quotes a post, as plain text.</summary>
    private static async Task<IResult> QuoteAsync(Guid post, ClaimsPrincipal user, PostReader posts, CancellationToken cancel) =>
        await posts.Uncounted.FindAsync(post, user, cancel) is { IsDeleted: false } quoted
            ? Results.Text(PostRules.Quote(quoted.Writer, quoted.ShownBody, quoted.Address))
            : Results.NotFound();

    private sealed record ChannelAnswer(string Name, string Title);
}
