using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Finds drawings for readers. A drawing has the readers of its topic.</summary>
public sealed class VisibleDrawings(
    TopicReader topics,
    TopicDirectory directory,
    ChannelReader channels,
    NewMembers members,
    ReadAccess access,
    OpenDrawings drawings,
    Versions versions
) : IFileDisplay
{
    /// <summary>The number of readers whose past access is kept: one for each live stream of a node, and as many without one.</summary>
    private const int MaxPasts = 20_000;

    /// <summary>Clients ask for changes many times a minute, and that must need no query.</summary>
    private readonly Cache<(Guid Topic, Viewer Viewer), PastAccess> _pasts = new(MaxPasts, versions, (key, _) =>
        Math.Max(versions.Of(CoreTables.Decision, CoreTables.GroupMember), versions.Of(key.Topic, CoreTables.Participant))
    );

    /// <summary>Null if the topic has no drawing, or if the user cannot see it.</summary>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<OpenDrawing?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        await topics.FindToWriteAsync(id, user, cancel) is { } topic && DrawingFormat.Of(topic) is { } format
            ? await drawings.OpenAsync(topic.Id, format, cancel)
            : null;

    /// <summary>Why somebody who is signed in cannot draw in a topic; null if they can.</summary>
    public async Task<string?> WhyClosedAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel) =>
        user.WhyBarred(Right.Draw)
        ?? TopicRules.ClosedReason(topic, await channels.FindToWriteAsync(topic.Channel, user, cancel), user)
        ?? (await members.IsHeldAsync(user, cancel) ? T["Drawing.NewMember"] : null);

    /// <summary>What <see cref="Drawing.HistoryStart"/> needs to know about a reader.</summary>
    public async Task<HistoryAccess?> HistoryAccessAsync(OpenDrawing drawing, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (id, viewer) = (drawing.Topic, Viewer.Of(user));
        if (viewer.May(Right.ReadPast))
            return null;
        var draws =
            !drawing.Format.IsCanvas
            && user.May(Right.Draw)
            && await topics.FindToWriteAsync(id, viewer, cancel) is { } topic
            && await WhyClosedAsync(topic, user, cancel) is null;
        return new(await _pasts.GetAsync((id, viewer), () => access.PastAsync(id, viewer, CancellationToken.None), cancel), draws);
    }

    /// <inheritdoc cref="Drawing.HistoryStart" path="/summary"/>
    public async Task<Guid> HistoryStartAsync(OpenDrawing drawing, ClaimsPrincipal user, CancellationToken cancel)
    {
        var history = await HistoryAccessAsync(drawing, user, cancel);
        return drawing.Read(d => d.HistoryStart(history));
    }

    /// <summary>True if guests can see the topic.</summary>
    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public async Task<bool> IsPublicAsync(Guid topic, CancellationToken cancel) =>
        (await directory.DecidedAsync(cancel)).IsSeenBy(Identity.Guest, topic);

    public async Task<bool> ShowsAsync(StoredFile file, IReadOnlyList<Guid> places, ClaimsPrincipal user, CancellationToken cancel)
    {
        foreach (var topic in file.IsPicture && places.Count > 0 ? await topics.FindAsync(places, user, cancel) : [])
            if (DrawingFormat.Of(topic) is { IsCanvas: false } format && (await drawings.OpenAsync(topic.Id, format, cancel)).Read(Shows))
                return true;
        return false;

        bool Shows(Drawing drawing) => ((Whiteboard)drawing).Shapes().Exists(shape => shape.Edit.File == file.Id);
    }
}
