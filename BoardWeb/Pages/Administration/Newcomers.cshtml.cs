using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The welcome message, the channels that new people follow, and the consent to the terms. It takes large requests, so that a
/// text that is too long comes back.</summary>
[Needs(nameof(Right.ChangeSettings))]
[TakesFiles]
public sealed class NewcomersModel(AppearanceEditing editing, Welcome welcome, ChannelReader channels, DecisionWriter decisions) : BoardPage
{
    private const string Here = "/admin/newcomers";

    [BindProperty]
    public string? Body { get; set; }

    /// <summary>The saved message; null if there is none.</summary>
    public string? Message { get; private set; }

    /// <summary>Those that can be chosen.</summary>
    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    public async Task<IActionResult> OnPostMessageAsync(CancellationToken cancel) =>
        Written(Here, await editing.SetGreetingAsync(User, TypedNumbers.Keep(Body, Message), cancel));

    public async Task<IActionResult> OnPostChannelsAsync(Guid[] followed)
    {
        var changes = Channels.SelectMany(c => DecisionWriter.Flag(c.Id, c.State, NewcomerKinds.Followed, followed.Contains(c.Id)));
        return Written(Here, await decisions.SaveAsync(User, null, [.. changes]));
    }

    public async Task<IActionResult> OnPostTermsAsync(bool asks, CancellationToken cancel) =>
        Written(Here, await editing.AskForConsentAsync(User, asks, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Channels = (await channels.AllAsync(User, cancel)).FindAll(Welcome.CanBeFollowed);
        Message = await welcome.MessageAsync(User, cancel);
        return true;
    }
}
