using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Tables;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Invites a pasted list or a file of addresses, after a preview.</summary>
[Needs(nameof(Right.InviteByMail))]
[TakesFiles]
public sealed class InviteListModel(ListInviting inviting, InvitationGroups allowed) : BoardPage
{
    /// <summary>After an upload it has the text of the file, so that its lines can be corrected.</summary>
    [BindProperty]
    public string? Addresses { get; set; }

    [BindProperty]
    public IFormFile? Upload { get; set; }

    /// <summary>The title of the chosen column; null for the most likely one.</summary>
    [BindProperty]
    public string? Column { get; set; }

    [BindProperty]
    public int Days { get; set; } = SignUpRules.Validity.Days;

    [BindProperty]
    public Guid? Group { get; set; }

    /// <summary>Markdown for each email.</summary>
    [BindProperty]
    public string? Message
    {
        get;
        set => field = value?.ReplaceLineEndings("\n").Trim();
    }

    public IReadOnlyList<Group> Groups { get; private set; } = [];

    /// <summary>Null before a list was read.</summary>
    public AddressList? Preview { get; private set; }

    public static string TextOf(ListFault? fault) =>
        fault switch
        {
            ListFault.NoAddress => T["InviteList.NoAddress"],
            ListFault.OpenQuote => T["InviteList.OpenQuote"],
            ListFault.Repeated => T["InviteList.Repeated"],
            ListFault.HasAccount => T["InviteList.HasAccount"],
            ListFault.Invited => T["InviteList.Invited"],
            ListFault.AboveHeadings => T["InviteList.AboveHeadings"],
            _ => T["InviteList.Invalid"],
        };

    public async Task<IActionResult> OnPostPreviewAsync(CancellationToken cancel)
    {
        if (Upload is { } file)
            AddError(nameof(Upload), await ReadAsync(file, cancel));
        if (ListOrErrors() is not { } list)
            return FormWithErrors();
        Preview = await inviting.CheckAsync(User, list, Group, cancel);
        return Page();
    }

    public async Task<IActionResult> OnPostSendAsync(CancellationToken cancel)
    {
        if (ListOrErrors() is not { } list)
            return FormWithErrors();
        // The preview sends only what it has shown as valid.
        if (list.Entries.Any(entry => entry.Fault is not null))
            return await OnPostPreviewAsync(cancel);
        var outcome = await inviting.InviteAsync(User, list, new("", Days, MaxUses: 1, Group, AllowMoreReaders), Message ?? "", cancel);
        if (outcome.Refusal is { IsQuestion: true } question)
            return Ask(Question.OfMoreReaders(question.Reason) with { Button = T["InviteList.Send"], Hint = null }, question.Status);
        return outcome.Result is { } result
            ? Written("/admin/invitations", result, Confirmation.InvitationsQueued)
            : Refused(outcome.Refusal!);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Groups = await allowed.OfAsync(User, cancel);
        return true;
    }

    /// <returns>Why the file cannot be read; null if its text is now in the form.</returns>
    private async Task<string?> ReadAsync(IFormFile file, CancellationToken cancel)
    {
        if (file.Length > AddressList.MaxSize)
            return T["InviteList.TooLong", AddressList.MaxAddresses];
        using var bytes = new MemoryStream();
        await file.CopyToAsync(bytes, cancel);
        if (ListFile.TextOf(bytes.ToArray()) is not { } text)
            return T["InviteList.NoText"];
        Addresses = text;
        return null;
    }

    private AddressList? ListOrErrors()
    {
        Message = TypedNumbers.Keep(Message);
        if (Message?.Length > CoreTables.MaxInvitationText)
            AddError(nameof(Message), T["InviteList.MessageTooLong", CoreTables.MaxInvitationText, Message.Length]);
        if (!ModelState.IsValid)
            return null;
        var list = Addresses?.Length > AddressList.MaxSize ? null : AddressList.Of(Addresses ?? "", Column);
        if (list is null || list.Addresses.Count() > AddressList.MaxAddresses)
            AddError(nameof(Addresses), T["InviteList.TooLong", AddressList.MaxAddresses]);
        else if (list.Entries.Count == 0)
            AddError(nameof(Addresses), T["InviteList.Empty"]);
        return ModelState.IsValid ? list : null;
    }
}
