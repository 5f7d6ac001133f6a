using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Erases a drawing with its history, and the pictures that are used nowhere else. It checks everything itself.</summary>
public sealed class DrawingErasure(
    TopicReader topics,
    OpenDrawings drawings,
    FileReader files,
    FilePlaceReader places,
    FileMentions mentions,
    WriteBatcher writes
)
{
    /// <returns>With a result, the ids of the pictures by whether they were erased.</returns>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer.</exception>
    public async Task<(WriteResult? Result, ILookup<bool, Guid>? Pictures, Refusal? Refusal)> EraseAsync(
        ClaimsPrincipal user,
        Guid id,
        string? reason,
        CancellationToken cancel
    )
    {
        if (!user.May(Right.Erase))
            return (null, null, Refusal.Forbidden(T["EraseOnlyAdministrators"]));
        if (await topics.FindAsync(id, user, cancel) is not { Kind: DrawingTopics } topic)
            return (null, null, Refusal.NotFound(T["Drawing.NotFound"]));
        if (PostErasure.ReasonFault(reason) is { } fault)
            return (null, null, Refusal.Invalid("reason", fault));
        var (by, pictures) = (Identity.AccountOf(user)!.Value, await PicturesAsync(topic, cancel));
        var write = new Write(next =>
            [
                .. PostErasure.Of(next, Erasure.Drawing, topic.Id, by, reason!),
                .. pictures[true].SelectMany(file => PostErasure.OfFile(next, file, by, reason!)),
            ]
        );
        return (await writes.WriteAsync(DrawingFormat.IsErased(topic) ? Write.Nothing : write), pictures, null);
    }

    /// <summary>The pictures of its whole history, by whether only this drawing uses them.</summary>
    private async Task<ILookup<bool, Guid>> PicturesAsync(TopicView topic, CancellationToken cancel)
    {
        var edits = DrawingFormat.Of(topic) is { IsCanvas: false } format
            ? (await drawings.OpenAsync(topic.Id, format, cancel)).Read(d => d.Since(DrawingPosition.Start).Edits)
            : [];
        var (all, onlyHere) = (edits.Select(saved => saved.Edit.File).OfType<Guid>().ToHashSet(), new HashSet<Guid>());
        if (all.Count > 0)
            await mentions.UpdateAsync(cancel);
        foreach (var file in await files.FindAsync(all, cancel))
            if (await places.ReadAsync(file, cancel) is { IsOfBoard: false, Showing: [] } used && used.Ever.All(place => place == topic.Id))
                onlyHere.Add(file.Id);
        return all.ToLookup(onlyHere.Contains);
    }
}
