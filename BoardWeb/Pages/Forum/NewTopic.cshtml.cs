using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>Creates a topic with its first post: in a given channel, or at <see cref="Address"/> in one that the user selects.</summary>
[TakesFiles]
public sealed class NewTopicModel(IEnumerable<ITopicField> fields, ChannelReader channels, Posting posting, ITopicTemplates templates)
    : WritingPage
{
    private string? _slug;

    /// <summary>The address of the form without a channel.</summary>
    public const string Address = "/new-topic";

    /// <summary>The given channel; null if the user selects one.</summary>
    public ChannelView? Channel { get; private set; }

    /// <summary>The channels in which the user can create topics; empty if <see cref="Channel"/> is given.</summary>
    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>By channel, for those that have one.</summary>
    public Dictionary<Guid, string> Templates { get; } = [];

    /// <summary>The slug of the selected channel.</summary>
    [BindProperty]
    public string? In { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    public Composer Composer => ComposerFor(Place, "body", T["Text"], 10);

    /// <summary>One of <see cref="Audiences.NameOf"/>.</summary>
    [BindProperty]
    public string? Audience { get; set; }

    /// <summary>The values for the fields of features: those of the sent form, or of the draft.</summary>
    public IFormCollection Typed => Request.HasFormContentType ? Request.Form : new FormCollection(QueryHelpers.ParseQuery(Kept?.Fields));

    /// <summary>A draft stays at the slug with which it was begun.</summary>
    private FormPlace Place => FormPlace.OfNewTopic(Channel is null ? null : _slug);

    public async Task<IActionResult> OnGetAsync(string? slug, CancellationToken cancel)
    {
        if (Me is null)
            return Challenge();
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        if (await FindKeptAsync(Place, cancel) is { } draft)
        {
            var chosen = draft.About.Split(' ');
            (Title, Body) = (draft.Title, draft.Body);
            (In, Audience) = Channel is null ? (chosen[0], chosen.ElementAtOrDefault(1)) : (null, chosen[0]);
        }
        else if (Channel is not null)
            Body = Templates.GetValueOrDefault(Channel.Id);
        // From a search that has found no answer. A draft is not overwritten.
        if (string.IsNullOrEmpty(Title + Kept?.Body))
            Title = Request.Query["title"];
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(string? slug, string? preview, List<IFormFile>? files, CancellationToken cancel)
    {
        BeginReading();
        if (!await LoadAsync(slug, cancel))
            return NotFound();
        var channel = Channel ?? Channels.FirstOrDefault(c => c.HasSlug(In));
        if (channel is null)
            ModelState.AddModelError(nameof(In), await WhyNotOfferedAsync(cancel) ?? T["ChooseChannel"]);
        else if (files is { Count: > 0 } && TopicRules.ClosedReason(channel, User) is { } closed)
            return Refused(Refusal.Closed(closed)); // before the files are stored
        await PrepareBodyAsync(files, preview, cancel);
        if (Preview is null && Templates.TryGetValue(channel?.Id ?? Guid.Empty, out var template))
            AddError(nameof(Body), Body?.ReplaceLineEndings("\n").Trim() == template.Trim() ? T["Template.Unchanged"] : null);
        if (Preview is not null || !ModelState.IsValid || channel is null)
            return ModelState.IsValid || Preview is not null ? Page() : FormWithErrors();
        var result = await posting.CreateTopicFromFormAsync(
            User,
            channel,
            Title,
            Body,
            Audience,
            KeyOf(channel.Slug, Audience, Title, Body),
            cancel,
            fields.ToDictionary(field => field.Name, field => field.ValueOf(Request.Form))
        );
        if (result.Refusal is { } refusal)
            return Refused(refusal);
        var posted = result.Posted;
        var hasTasks = !posted.IsHeld && Body is { } text && TaskLines.MayBeIn(text) && TaskLines.ShownIn(text).Count > 0;
        return await PostedAsync(Place, $"/t/{posted.Topic}", posted.Write, cancel, hasTasks ? Confirmation.TasksPosted : null);
    }

    /// <summary>The selected channel can have been closed while they typed.</summary>
    private async Task<string?> WhyNotOfferedAsync(CancellationToken cancel) =>
        In is not null && await channels.FindAsync(In, User, cancel) is { } chosen ? TopicRules.ClosedReason(chosen, User) : null;

    private async Task<bool> LoadAsync(string? slug, CancellationToken cancel)
    {
        _slug = slug;
        if (slug is null)
            Channels = [.. (await channels.AllAsync(User, cancel)).Where(c => TopicRules.ClosedReason(c, User) is null)];
        else
            Channel = await channels.FindAsync(slug, User, cancel);
        foreach (var channel in Channel is null ? Channels : [Channel])
            if (await templates.OfAsync(channel, cancel) is { } template)
                Templates[channel.Id] = template;
        return slug is null || Channel is not null;
    }
}
