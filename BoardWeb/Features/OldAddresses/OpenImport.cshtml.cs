using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Pages;
using Connect.Node.Moving;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>Says who will read each channel of a closed import, and opens them all.</summary>
[Needs(nameof(Right.Import))]
public sealed class OpenImportModel : BoardPage
{
    /// <summary>By the id of the forum.</summary>
    public ILookup<Guid, ClosedChannel> Forums { get; private set; } = null!;

    /// <summary>An import has changed the channels since the form was shown.</summary>
    public bool HasChanged { get; private set; }

    private ClosedImports Imports => HttpContext.RequestServices.GetRequiredService<ClosedImports>();

    /// <summary>It changes with each new channel, and with each new decision on one.</summary>
    public static string VersionOf(IEnumerable<ClosedChannel> channels)
    {
        List<Guid> ids = [.. channels.SelectMany(closed => closed.Channel.State.All).Select(decision => decision.Id)];
        return $"{ids.Count}-{ids.DefaultIfEmpty().Max():N}";
    }

    public async Task<IActionResult> OnPostAsync(Guid forum, string? version, CancellationToken cancel)
    {
        HasChanged = Forums.Contains(forum) && version != VersionOf(Forums[forum]);
        if (HasChanged)
            return FormWithErrors(StatusCodes.Status409Conflict);
        return Forums.Contains(forum) && await Imports.OpenAsync(forum, Identity.ActorOf(User, null), cancel) is { } result
            ? Written("/admin/channels", result, Confirmation.SettingsSaved)
            : LocalRedirect(ForumChange.OpeningPage);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Forums = (await Imports.ChannelsAsync(cancel)).ToLookup(closed => closed.Plan.ById);
        return true;
    }
}
