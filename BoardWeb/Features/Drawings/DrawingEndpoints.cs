using System.ComponentModel;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Presence;
using Microsoft.Net.Http.Headers;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Drawings;

/// <param name="Format">The kind of drawing; for a canvas also its size, waiting time and palette.</param>
/// <param name="Edits">The number of edits that this node has.</param>
/// <param name="Hash">SHA-256 of the result. Nodes at the same position have the same one.</param>
/// <param name="Began">The start of the history that the user gets; null for a whiteboard or an empty canvas.</param>
public sealed record DrawingItem(DrawingFormat Format, string Position, int Edits, string Hash, DateTimeOffset? Began);

public sealed record EditsBody(IReadOnlyList<DrawingEdit>? Edits);

/// <param name="Ids">One for each edit.</param>
public sealed record EditsSaved(IReadOnlyList<Guid> Ids, string Node, int Copies);

/// <param name="X">From 0 at the left.</param>
/// <param name="Y">From 0 at the top.</param>
/// <param name="Color">An index in the palette.</param>
public sealed record PixelBody(int? X, int? Y, int? Color);

/// <param name="WaitMilliseconds">The time until the next pixel can be placed.</param>
public sealed record PixelPlaced(Guid Id, int WaitMilliseconds, string Node, int Copies);

/// <param name="Color">An index in the palette.</param>
/// <param name="Dropped">It does not count, because its author placed another one shortly before, on another node.</param>
public sealed record PixelItem(Guid Id, int X, int Y, int Color, Guid AuthorId, string Author, DateTimeOffset At, bool Dropped);

/// <param name="Pixel">Null if there is none.</param>
/// <param name="WaitMilliseconds">The time until the caller can place a pixel.</param>
public sealed record PixelAnswer(PixelItem? Pixel, int WaitMilliseconds);

/// <summary>The calls for whiteboards and canvases (docs/use/drawings.md). Programs and the board's own pages use the same ones, with
/// different addresses and authentication.</summary>
internal static class DrawingEndpoints
{
    /// <summary>The header with the position of a snapshot or picture.</summary>
    public const string PositionHeader = "X-Connect-Position";

    /// <summary>For an SVG file that somebody opens alone.</summary>
    private const string PicturePolicy = "default-src 'none'; img-src data:; frame-ancestors 'none'; sandbox";

    public static void MapDrawingCalls(this RouteGroupBuilder api)
    {
        var drawing = api.MapGroup("/topics/{id:guid}/drawing").ProducesProblem(404);
        MapReading(drawing);
        MapWriting(drawing);
        drawing
            .MapPost("/erase", EraseAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<ErasureAnswer>(403, 422)
            .WithSummary("Erase a drawing permanently, with its history and the pictures that are used only there (administrators)");
    }

    /// <param name="writing">The group for requests of pages that need a session and an antiforgery token.</param>
    public static void MapDrawingPages(this WebApplication app, RouteGroupBuilder writing)
    {
        var reading = app.MapGroup("/t/{id:guid}/drawing").ExcludeFromDescription();
        MapReading(reading);
        reading.MapGet("/live", ListenAsync).WithMetadata(new UsesAttribute(SharedResource.Streams));
        reading.MapGet("/author", AuthorAsync);
        var changing = writing.MapGroup("/t/{id:guid}/drawing");
        MapWriting(changing);
        changing.MapPost("/cursor", MoveCursorAsync).WithMetadata(new FrequentWritesAttribute());
    }

    private static void MapReading(RouteGroupBuilder drawing)
    {
        drawing.MapGet("/state", StateAsync).Produces<DrawingItem>().WithSummary("Get the format, position and hash of a topic's drawing");
        drawing
            .MapGet("/changes", ChangesAsync)
            .Returns<DrawingChanges>(422)
            .WithSummary("Get what has changed in a drawing since a position, or all of it");
        drawing
            .MapGet("/picture", PictureAsync)
            .Produces<byte[]>(200, "image/svg+xml", "image/png")
            .WithSummary("Get a whiteboard as SVG, or a canvas as PNG");
        drawing
            .MapGet("/pixels", PixelsAsync)
            .Produces<byte[]>(200, "application/octet-stream")
            .WithSummary($"Get a canvas row by row, with 4 bits for each pixel; its position is in the header {PositionHeader}");
        drawing
            .MapGet("/pixel", PixelAsync)
            .Returns<PixelAnswer>(422)
            .WithSummary("Get who placed a pixel and when; without x and y, the caller's last pixel");
    }

    private static void MapWriting(RouteGroupBuilder drawing)
    {
        drawing
            .MapPost("/edits", EditAsync)
            .WithMetadata(new FrequentWritesAttribute())
            .Creates<EditsSaved>(403, 409, 422)
            .WithSummary("Draw on a whiteboard; moderators can also clear it, and restore and protect parts of drawings");
        drawing
            .MapPost("/pixels", PlaceAsync)
            .WithMetadata(new FrequentWritesAttribute())
            .Creates<PixelPlaced>(403, 409, 422)
            .WithSummary("Place a pixel on a canvas; 429 during the waiting time");
    }

    private static async Task<IResult> StateAsync(Guid id, ClaimsPrincipal user, VisibleDrawings drawings, CancellationToken cancel)
    {
        if (await drawings.FindAsync(id, user, cancel) is not { } drawing)
            return NoDrawing();
        var start = drawing.Format.IsCanvas ? await drawings.HistoryStartAsync(drawing, user, cancel) : Guid.Empty;
        return Results.Ok(
            drawing.Read(d => new DrawingItem(d.Format, d.Position.ToString(), d.Count, d.Hash(), (d as PixelCanvas)?.BeganFrom(start)))
        );
    }

    private static async Task<IResult> ChangesAsync(
        Guid id,
        [Description("The position that the client has")] string? after,
        ApiCall call,
        VisibleDrawings drawings
    )
    {
        if (PositionOf(after) is not { } from)
            return NoPosition();
        if (await drawings.FindAsync(id, call.User, call.Cancel) is not { } drawing)
            return NoDrawing();
        var history = await drawings.HistoryAccessAsync(drawing, call.User, call.Cancel);
        return Results.Ok(drawing.Read(d => d.Since(from, drawing.Position, d.HistoryStart(history))));
    }

    private static async Task<IResult> PictureAsync(Guid id, HttpContext context, VisibleDrawings drawings, DrawingPictures pictures)
    {
        if (await drawings.FindAsync(id, context.User, context.RequestAborted) is not { } drawing)
            return NoDrawing();
        context.Response.Headers.ContentSecurityPolicy = PicturePolicy;
        return await SendAsync(await pictures.PictureAsync(drawing, context.RequestAborted), id, context, drawings, isOwn: false);
    }

    private static async Task<IResult> PixelsAsync(
        Guid id,
        [Description("A time in the past, for the canvas as it was then")] DateTimeOffset? at,
        [Description("Instead of its color, how often each pixel was placed: 0, 1, 2 to 3, 4 to 7 times and so on")] bool? heat,
        HttpContext context,
        VisibleDrawings drawings,
        DrawingPictures pictures
    )
    {
        var cancel = context.RequestAborted;
        if (await drawings.FindAsync(id, context.User, cancel) is not { Format.IsCanvas: true } canvas)
            return NoCanvas();
        var isHistory = heat == true || at is not null;
        var start = isHistory ? await drawings.HistoryStartAsync(canvas, context.User, cancel) : Guid.Empty;
        var file = heat == true ? await pictures.HeatAsync(canvas, start, cancel) : await pictures.ColorsAsync(canvas, at, start, cancel);
        return await SendAsync(file, id, context, drawings, isOwn: isHistory && Identity.AccountOf(context.User) is not null);
    }

    private static async Task<IResult> PixelAsync(Guid id, int? x, int? y, ApiCall call, VisibleDrawings drawings, AccountCache accounts)
    {
        if (await drawings.FindAsync(id, call.User, call.Cancel) is not { Format: { IsCanvas: true } format } canvas)
            return NoCanvas();
        if ((x, y) != (null, null) && !(x >= 0 && y >= 0 && x < format.Width && y < format.Height))
            return Invalid(("x", $"'x' must be 0 to {format.Width - 1}, and 'y' 0 to {format.Height - 1}."))!;
        var me = Identity.AccountOf(call.User) ?? Guid.Empty;
        // The times of single pixels would show what they were painted over.
        var start = x is null ? Guid.Empty : await drawings.HistoryStartAsync(canvas, call.User, call.Cancel);
        var item =
            canvas.ReadCanvas(c => x is null ? c.LastOf(me) : c.At(x.Value, y!.Value)) is { } p && p.Id >= start
                ? new PixelItem(
                    p.Id,
                    p.X,
                    p.Y,
                    p.Color,
                    p.Author,
                    await NameAsync(accounts, p.Author, call.Cancel),
                    Uuid7.TimeOf(p.Id),
                    p.Dropped
                )
                : null;
        return Results.Ok(new PixelAnswer(item, Milliseconds(canvas.WaitOf(me))));
    }

    private static async Task<IResult> EditAsync(Guid id, EditsBody body, ApiCall call, DrawingWriter writer)
    {
        var outcome = await writer.EditAsync(call.User, id, body.Edits, call.Cancel);
        return call.Created(outcome, null, result => new EditsSaved([.. result.Ids.Take(body.Edits!.Count)], call.Node, result.Copies));
    }

    private static async Task<IResult> PlaceAsync(Guid id, PixelBody body, ApiCall call, DrawingWriter writer)
    {
        var (result, wait, refusal) = await writer.PlaceAsync(call.User, id, body.X ?? -1, body.Y ?? -1, body.Color ?? -1, call.Cancel);
        return call.Created(new(result, refusal), null, saved => new PixelPlaced(
            saved.Ids[0],
            Milliseconds(wait),
            call.Node,
            saved.Copies
        ));
    }

    private static async Task<IResult> EraseAsync(Guid id, ErasureBody body, ApiCall call, DrawingErasure erasure)
    {
        var (result, erased, refusal) = await erasure.EraseAsync(call.User, id, body.Reason, call.Cancel);
        return result is null
            ? call.Refused(refusal!)
            : Done($"/t/{id}", new ErasureAnswer(id, [.. erased![true]], [.. erased[false]], call.Node, result.Copies), result);
    }

    private static async Task<IResult> ListenAsync(
        Guid id,
        string? after,
        HttpContext context,
        VisibleDrawings drawings,
        LiveDrawings live,
        CursorWatch cursors,
        ClientShares shares
    )
    {
        // The work at the start counts like a page.
        using var turn = await shares.EnterAsync(SharedResource.Pages, context);
        if (PositionOf(after) is not { } from)
            return NoPosition();
        if (await drawings.FindAsync(id, context.User, context.RequestAborted) is not { } drawing)
            return NoDrawing();
        cursors.Wake();
        var history = await drawings.HistoryAccessAsync(drawing, context.User, context.RequestAborted);
        await live.SendAsync(context, drawing, from, history, turn);
        return Results.Empty;
    }

    /// <summary>The name of an account as plain text. Edits contain only its id.</summary>
    private static async Task<IResult> AuthorAsync(Guid? account, AccountCache accounts, CancellationToken cancel) =>
        Results.Text(await NameAsync(accounts, account ?? Guid.Empty, cancel));

    /// <param name="stroke">The shape that is being drawn, if any. It is not stored.</param>
    private static async Task<IResult> MoveCursorAsync(
        Guid id,
        int x,
        int y,
        DrawingEdit? stroke,
        ApiCall call,
        DrawingWriter writer,
        CursorWatch cursors
    )
    {
        var (drawing, refusal) = await writer.OpenAsync(call.User, id, call.Cancel);
        if (drawing is null)
            return call.Refused(refusal!);
        var text = stroke is { Op: not null } ? stroke.ToJson() : null;
        if (text is not null && CursorWatch.StrokeOf(text) is null)
            return Invalid(("stroke", $"Send a pen, line, arrow, rectangle or ellipse of at most {Cursor.MaxStrokeLength} characters."))!;
        cursors.Move(new(drawing.Topic, call.Me, call.User.Identity!.Name!, x, y) { Stroke = text });
        return Results.NoContent();
    }

    /// <summary>Shared caches can keep a file for a moment if guests can see it. A client continues at its position.</summary>
    /// <param name="isOwn">Guests can get another file.</param>
    private static async Task<IResult> SendAsync(DrawingFile file, Guid topic, HttpContext context, VisibleDrawings drawings, bool isOwn)
    {
        var headers = context.Response.Headers;
        var isPublic = !isOwn && await drawings.IsPublicAsync(topic, context.RequestAborted);
        var compresses =
            file.Gzip is not null && context.Request.GetTypedHeaders().AcceptEncoding.Any(e => e.Value == "gzip" && e.Quality != 0);
        headers.CacheControl = isPublic ? "public, max-age=1" : "private, no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        headers[PositionHeader] = file.Position.ToString();
        if (compresses)
            headers.ContentEncoding = "gzip";
        return Results.Bytes(compresses ? file.Gzip! : file.Bytes, file.Type, entityTag: new($"\"{file.Hash}\"", isWeak: true));
    }

    private static async Task<string> NameAsync(AccountCache accounts, Guid account, CancellationToken cancel) =>
        (await accounts.FindAsync(account, cancel))?.Name ?? "?";

    private static int Milliseconds(TimeSpan wait) => (int)Math.Ceiling(wait.TotalMilliseconds);

    private static DrawingPosition? PositionOf(string? text) => text is null ? DrawingPosition.Start : DrawingPosition.Parse(text);

    private static IResult NoPosition() => Invalid(("after", "This is not a position. Use that of a snapshot or of earlier changes."))!;

    private static IResult NoDrawing() => Problem(404, T["Drawing.NotFound"]);

    private static IResult NoCanvas() => Problem(404, T["Drawing.NoCanvas"]);
}
