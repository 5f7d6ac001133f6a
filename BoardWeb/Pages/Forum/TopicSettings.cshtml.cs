using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Changes a topic: moderators everything, the author the title.</summary>
[Authorize]
public sealed class TopicSettingsModel(TopicReader topics, ChannelReader channels, TopicEditing editing) : RowFormPage
{
    public TopicView Topic { get; private set; } = null!;

    /// <summary>Those that the user moderates.</summary>
    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    [BindProperty]
    public string? Title { get; set; }

    [BindProperty]
    public bool Locked { get; set; }

    [BindProperty]
    public bool Pinned { get; set; }

    [BindProperty]
    public bool Hidden { get; set; }

    [BindProperty]
    public Guid Channel { get; set; }

    /// <summary>One of <see cref="Audiences.NameOf"/>.</summary>
    [BindProperty]
    public string? Audience { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    public IActionResult OnGet()
    {
        FillOtherFields();
        return TopicEditing.MayRename(Topic, User) ? Page() : Refused(T["OnlyModeratorsChangeTopics"]);
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (TopicEditing.MayChange(Topic, User) && Has(nameof(Channel)) && Channels.All(c => c.Id != Channel))
            ModelState.AddModelError(nameof(Channel), T["NoSuchChannel"]);
        AddError(nameof(Audience), Audiences.Fault(Audience, User));
        var wanted = new TopicChanges(Has(nameof(Title)) ? Title ?? "" : null)
        {
            Locked = Has(nameof(Locked)) ? Locked : null,
            Pinned = Has(nameof(Pinned)) ? Pinned : null,
            Hidden = Has(nameof(Hidden)) ? Hidden : null,
            Channel = Has(nameof(Channel)) ? Channel : null,
            Audience = Audiences.Named(Audience),
        };
        FillOtherFields();
        return ModelState.IsValid
            ? Written($"/t/{Topic.Id}", await editing.ChangeAsync(User, Topic, wanted, Reason, AllowMoreReaders, cancel))
            : FormWithErrors();
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await topics.FindAsync(RouteId, User, cancel) is not { } topic)
            return false;
        var viewer = Viewer.Of(User);
        (Topic, Channels) = (
            topic,
            (await channels.AllAsync(viewer, cancel)).FindAll(channel => viewer.MayIn(Right.ArrangeTopic, channel.Id))
        );
        return true;
    }

    private void FillOtherFields()
    {
        Title = Has(nameof(Title)) ? Title : Topic.Title;
        Channel = Has(nameof(Channel)) ? Channel : Topic.Channel;
        Audience ??= Audiences.NameOf(Topic.Audience);
    }
}
