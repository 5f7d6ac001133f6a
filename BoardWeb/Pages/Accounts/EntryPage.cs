using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Tables;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>A page that creates an account. It has what every way to sign up asks for: an address, and the owner's questions.</summary>
public abstract class EntryPage : BoardPage
{
    private readonly List<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> _parts = [];

    private bool _isConfirmed;

    [BindProperty]
    public string? Address { get; set; }

    public bool NeedsAddress => IsSignUp && Rules.NeedsAddress;

    public virtual bool AsksForAddress => NeedsAddress || (Invited is not null && Mails.IsSetUp);

    /// <summary>Null unless this browser has opened an invitation that was sent by email.</summary>
    public InvitedAddress? Invited { get; private set; }

    public IReadOnlyList<OwnQuestion> Questions => field ??= IsSignUp ? Rules.Questions : [];

    /// <summary>Null if there are none.</summary>
    public TermsField? TermsToAccept =>
        IsSignUp ? TermsField.Of(HttpContext.RequestServices.GetRequiredService<BoardSettings>(), Identity.Guest) : null;

    /// <summary>False if the rules for new people do not apply to the account.</summary>
    protected virtual bool IsSignUp => true;

    /// <summary>The code from the link that this browser has opened; null if there is none.</summary>
    protected string? InvitationCode => Request.Cookies[SignUpRules.Cookie];

    protected RequestedMails Mails => HttpContext.RequestServices.GetRequiredService<RequestedMails>();

    private SignUpRules Rules => HttpContext.RequestServices.GetRequiredService<SignUpRules>();

    /// <summary>Empty if the form has none.</summary>
    public string AnswerTo(OwnQuestion question) =>
        Request.HasFormContentType ? (Request.Form[question.Field].FirstOrDefault() ?? "").ReplaceLineEndings("\n").Trim() : "";

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (IsSignUp && InvitationCode is { } code)
        {
            var addresses = HttpContext.RequestServices.GetRequiredService<InvitedAddresses>();
            Invited = await addresses.FindAsync(code, Request.Cookies[InvitedAddresses.Cookie], cancel);
        }
        if (!HttpMethods.IsPost(Request.Method))
            Address = Invited?.Address;
        return true;
    }

    /// <summary>Adds the errors of these fields to the form.</summary>
    protected async Task CheckEntryAsync(CancellationToken cancel)
    {
        Address = AsksForAddress ? Address?.Trim() : null;
        if (Address is not null)
            AddError(nameof(Address), await Mails.FaultOfFirstAsync(Address, cancel));
        else if (NeedsAddress)
            AddError(nameof(Address), T["Entry.AddressMissing"]);
        foreach (var question in Questions)
        {
            var answer = AnswerTo(question);
            if (question.IsRequired && UserText.IsInvisible(answer))
                AddError(question.Field, T["Entry.AnswerMissing"]);
            else if (answer.Length > CoreTables.MaxSignUpAnswer)
                AddError(question.Field, T["Entry.AnswerTooLong", CoreTables.MaxSignUpAnswer, answer.Length]);
        }
        foreach (var part in IsSignUp ? HttpContext.RequestServices.GetServices<ISignUpPart>() : [])
            _parts.Add(await part.PlanAsync(this, InvitationCode, cancel));
    }

    /// <summary>The rows of these fields, for the writer's thread. It gets the source of ids and the id of the account.</summary>
    protected Func<Func<Guid>, Guid, IEnumerable<NewRow>> EntryRows()
    {
        var address = Address;
        var answers = Questions.Select(q => (Question: q.Text, Text: AnswerTo(q))).Where(answer => answer.Text.Length > 0).ToList();
        return Rows;

        IEnumerable<NewRow> Rows(Func<Guid> next, Guid account)
        {
            foreach (var row in _parts.SelectMany(rows => rows(next, account)))
                yield return row;
            if (address is not null)
                yield return new NewMailAddress(next(), account, address, false);
            foreach (var (question, text) in answers)
                yield return new NewRow(next(), CoreTables.SignUpAnswer, [account, question, text]);
        }
    }

    /// <summary>Confirms the address of the new account if its invitation proves it. Call it before the account is read.</summary>
    /// <returns>The result with the position of the last write.</returns>
    protected async Task<WriteResult> ConfirmInvitedAsync(WriteResult created)
    {
        if (Invited?.Confirms(Address) != true)
            return created;
        var addresses = HttpContext.RequestServices.GetRequiredService<MailAddresses>();
        if (await addresses.ConfirmAsync(created.Ids[0], Address!, CancellationToken.None) is not { } confirmed)
            return created;
        _isConfirmed = true;
        return confirmed with { Ids = created.Ids };
    }

    /// <summary>Sends the confirmation link, and leads on. An account that must confirm its address gets the page where it can correct
    /// it.</summary>
    protected IActionResult Entered(AccountView account, string next, WriteResult result)
    {
        if (InvitationCode is not null)
            Response.Cookies.Delete(SignUpRules.Cookie);
        if (Request.Cookies.ContainsKey(InvitedAddresses.Cookie))
            Response.Cookies.Delete(InvitedAddresses.Cookie);
        var asks = Address is not null && !_isConfirmed;
        if (asks)
            Mails.AskToConfirm(account, Address!);
        return Written(Standings.AwaitsAddress(account) ? "/account/mail" : next, result, asks ? Confirmation.MailSent : null);
    }
}
