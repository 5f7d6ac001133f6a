using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Saves edits of whiteboards and canvases. It checks everything itself. People can draw where they can reply.</summary>
public sealed class DrawingWriter(
    WriteBatcher writes,
    OpenDrawings drawings,
    VisibleDrawings visible,
    TopicReader topics,
    FileReader files,
    VisibleFiles visibleFiles,
    ReviewPolicy review,
    TextQuota quota
)
{
    /// <summary>The maximum number of edits in one request.</summary>
    public const int MaxEdits = 200;

    /// <summary>The property of decisions that name the edits of moderators. Only for the log.</summary>
    public const string Logged = TopicKinds.DrawingEdit;

    /// <summary>The drawing of a topic, if the user can change it.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<(OpenDrawing? Drawing, Refusal? Refusal)> OpenAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        if (await topics.FindToWriteAsync(id, user, cancel) is not { } topic || DrawingFormat.Of(topic) is not { } format)
            return (null, Refusal.NotFound(T["Drawing.NotFound"]));
        var closed = await visible.WhyClosedAsync(topic, user, cancel);
        return closed is null
            ? (await drawings.OpenAsync(topic.Id, format, cancel, toWrite: true), null)
            : (null, Refusal.Forbidden(closed));
    }

    /// <summary>Saves all edits or none. Sending them again does no harm.</summary>
    /// <returns>The first ids of the result are those of the edits.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Outcome> EditAsync(ClaimsPrincipal user, Guid topic, IReadOnlyList<DrawingEdit>? edits, CancellationToken cancel)
    {
        var (drawing, refusal) = await OpenAsync(user, topic, cancel);
        refusal ??= Invalid(edits, drawing!.Format) ?? await WhyNotAsync(user, drawing, edits!, cancel);
        return refusal is null
            ? await SaveAsync(Identity.AccountOf(user)!.Value, drawing!.Topic, edits!, drawing.Read(d => d.Highest))
            : refusal;
    }

    /// <param name="color">An index in the palette.</param>
    /// <returns>With a result, the time until the user's next pixel.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<(WriteResult? Result, TimeSpan Wait, Refusal? Refusal)> PlaceAsync(
        ClaimsPrincipal user,
        Guid topic,
        int x,
        int y,
        int color,
        CancellationToken cancel
    )
    {
        var (canvas, refusal) = await OpenAsync(user, topic, cancel);
        var (edit, author) = (new DrawingEdit(EditOp.Pixel, Points: [x, y, color]), Identity.AccountOf(user)!.Value);
        if ((refusal ?? WhyNoPixel(user, canvas!, edit)) is { } refused)
            return (null, default, refused);
        if (canvas!.BeginPlacing(author) is { Ticks: > 0 } wait)
            return (
                null,
                wait,
                new(StatusCodes.Status429TooManyRequests, [("", T["Drawing.NextIn", (int)Math.Ceiling(wait.TotalSeconds)])], wait)
            );
        try
        {
            return quota.Add(user, edit.ToJson()) is { } tooMuch
                ? (null, default, tooMuch)
                : (await SaveAsync(author, canvas.Topic, [edit], canvas.FloorOfPixel(author, x, y)), canvas.WaitOf(author), null);
        }
        finally
        {
            canvas.EndPlacing(author);
        }
    }

    private static Refusal? WhyNoPixel(ClaimsPrincipal user, OpenDrawing drawing, DrawingEdit edit) =>
        drawing.Read<Refusal?>(d =>
            d switch
            {
                not PixelCanvas => Refusal.NotFound(T["Drawing.NoCanvas"]),
                _ when edit.Fault(d.Format) is { } fault => Refusal.Invalid("pixel", fault),
                { Fullness: >= 1 } => Refusal.Conflict(T["Drawing.Full"]),
                PixelCanvas canvas when !user.May(Right.ProtectDrawing) && canvas.IsProtected(edit.Points![0], edit.Points[1]) =>
                    Refusal.Forbidden(T["Drawing.IsProtected"]),
                _ => null,
            }
        );

    private static Refusal? Invalid(IReadOnlyList<DrawingEdit?>? edits, DrawingFormat format) =>
        Refusal.OfFields(
            (
                "edits",
                edits switch
                {
                    not { Count: > 0 and <= MaxEdits } => $"Send 1 to {MaxEdits} edits.",
                    _ when edits.Any(edit => edit is null) => "An edit cannot be null.",
                    _ when edits.Any(edit => edit!.Op == EditOp.Pixel) => "Place pixels with POST .../drawing/pixels.",
                    _ => edits.Select(edit => edit!.Fault(format)).FirstOrDefault(fault => fault is not null),
                }
            )
        );

    private static bool HasRoom(Drawing drawing, IReadOnlyList<DrawingEdit> edits)
    {
        int Number(string op) => edits.Count(edit => edit.Op == op);
        return drawing is PixelCanvas canvas
            ? canvas.Restores + Number(EditOp.Restore) <= PixelCanvas.MaxRestores
                && (Number(EditOp.Protect) == 0 || canvas.Protected.Count + Number(EditOp.Protect) <= PixelCanvas.MaxProtected)
            : drawing.Fullness < 1 || edits.All(edit => edit.IsForModerators);
    }

    private async Task<Refusal?> WhyNotAsync(
        ClaimsPrincipal user,
        OpenDrawing drawing,
        IReadOnlyList<DrawingEdit> edits,
        CancellationToken cancel
    )
    {
        if (!drawing.Read(d => HasRoom(d, edits)))
            return Refusal.Conflict(T["Drawing.Full"]);
        // The picture of a whiteboard contains its pictures, so people add only their own files, and copies of those that it has.
        var pictures = edits.Select(edit => edit.File).OfType<Guid>().ToHashSet();
        var found = pictures.Count == 0 ? [] : await files.FindAsync(pictures, cancel);
        var others = found.Where(file => file.AuthorId != Identity.AccountOf(user)).Select(file => file.Id).ToHashSet();
        others.UnionWith(await visibleFiles.ClosedToTokenAsync(pictures, user, cancel));
        if (
            found.Count(file => file is { IsPicture: true, IsHidden: false }) < pictures.Count
            || (others.Count > 0 && !drawing.Read(d => d is Whiteboard board && others.IsSubsetOf(board.Pictures())))
        )
            return Refusal.Invalid("edits", T["Drawing.NotOwnPicture"]);
        if (user.May(Right.ProtectDrawing))
            return null;
        if (edits.Any(edit => edit.IsForModerators))
            return Refusal.Forbidden("Only moderators can do this.");
        if (
            edits.Where(edit => edit.Op == EditOp.Show).Select(edit => edit.Key!).ToList() is [_, ..] shown
            && await visible.HistoryStartAsync(drawing, user, cancel) is var start
            && start != Guid.Empty
            && drawing.Read(d => ((Whiteboard)d).RemovedBefore(start).Overlaps(shown))
        )
            return Refusal.Forbidden(T["Drawing.RemovedEarlier"]);
        var text = string.Join('\n', edits.Select(edit => $"{edit.Text}\n{edit.Label}")).Trim();
        if (await review.FaultAsync(user, text, new(drawing.Topic), cancel) is { } fault)
            return Refusal.Invalid("edits", fault);
        return quota.Add(user, string.Concat(edits.Select(edit => edit.ToJson())));
    }

    /// <summary>Returns when the drawing in memory has the edits.</summary>
    /// <param name="after">The drawing is in memory, so the writer needs no query to find the edits that the new ones replace.</param>
    private async Task<WriteResult> SaveAsync(Guid author, Guid topic, IReadOnlyList<DrawingEdit> edits, Guid after)
    {
        var bodies = edits.Select(edit => edit.ToJson()).ToList();
        var result = await writes.WriteAsync(
            new(next =>
                [
                    .. bodies.Select(body => new NewRow(next(), CoreTables.DrawingEdit, [topic, author, body])),
                    .. edits.Select(e => e.File).OfType<Guid>().Select(file => new NewFileUse(next(), file, topic, author)),
                    .. edits.Where(e => e.IsForModerators).Select(e => new NewDecision(next(), topic, Logged, e.Op!, author, "")),
                ]
            )
            {
                After = after,
            }
        );
        await drawings.IncludeSavedAsync();
        return result;
    }
}
