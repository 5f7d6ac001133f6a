using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>A setting with given values, for <c>_Choice.cshtml</c>.</summary>
public sealed record GroupChoice(string Field, string Label, string? Chosen, IReadOnlyList<(string Value, string Text)> Options)
{
    public string? Hint { get; init; }
}

/// <summary>A page with forms for the fields of <see cref="GroupBody"/>. A field that a form does not have stays unchanged.</summary>
public abstract class GroupFormPage : BoardPage
{
    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Description { get; set; }

    [BindProperty]
    public string? Visibility { get; set; }

    [BindProperty]
    public string? MemberList { get; set; }

    [BindProperty]
    public string? Mention { get; set; }

    [BindProperty]
    public string? Messages { get; set; }

    [BindProperty]
    public string? Joining { get; set; }

    [BindProperty]
    public string? Title { get; set; }

    public GroupChoice VisibilityChoice => Choice(nameof(Visibility), T["Groups.Visibility"], Visibility, Audience.Everybody);

    public GroupChoice MemberListChoice => Choice(nameof(MemberList), T["Groups.MemberList"], MemberList, Audience.Everybody);

    public GroupChoice MentionChoice => Choice(nameof(Mention), T["Groups.Mention"], Mention, Audience.Members);

    public GroupChoice MessagesChoice =>
        Choice(nameof(Messages), T["Groups.Messages"], Messages, Audience.Members) with
        {
            Hint = T["Groups.MessagesHint"],
        };

    public GroupChoice JoiningChoice =>
        new(nameof(Joining), T["Groups.Joining"], Joining, [.. Enum.GetValues<Joining>().Select(j => (Group.NameOf(j), Group.TextOf(j)))])
        {
            Hint = T["Groups.JoiningHint"],
        };

    protected GroupBody Entered =>
        new(Sent(nameof(Name)), Sent(nameof(Description)), Visibility, MemberList, Mention)
        {
            Messages = Messages,
            Joining = Joining,
            Title = Sent(nameof(Title)),
            AllowMoreReaders = AllowMoreReaders,
        };

    public static string TextOf(Audience audience) => T[$"Audience.Group.{audience}"];

    /// <summary>One of these fields has an error.</summary>
    public bool HasFault(params string[] fields) => Array.Exists(fields, each => ModelState[each]?.Errors.Count > 0);

    /// <summary>Fills the fields that were not sent.</summary>
    protected void Show(Group group)
    {
        Name = Sent(nameof(Name)) ?? group.Name;
        Description = Sent(nameof(Description)) ?? group.Description;
        Visibility ??= Group.NameOf(group.Visibility);
        MemberList ??= Group.NameOf(group.MemberList);
        Mention ??= Group.NameOf(group.Mention);
        Messages ??= Group.NameOf(group.Messages);
        Joining ??= Group.NameOf(group.Joining);
        Title ??= group.Title;
    }

    /// <summary>Without a value that fits, the browser shows the first, which is the largest.</summary>
    private static GroupChoice Choice(string name, string label, string? chosen, Audience largest) =>
        new(name, label, chosen, [.. Enum.GetValues<Audience>().Where(a => a >= largest).Select(a => (Group.NameOf(a), TextOf(a)))]);

    /// <summary>A bound property is null also for an empty text.</summary>
    private string? Sent(string name) => Request.HasFormContentType && Request.Form.TryGetValue(name, out var text) ? $"{text}" : null;
}
