using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Creates an account and signs in.</summary>
public sealed class SignUpModel(
    Registration registration,
    SignUpRules rules,
    Passwords passwords,
    AccountReader accounts,
    Sessions sessions
) : NewAccountPage(passwords, accounts, sessions)
{
    /// <summary>Why this reader cannot sign up; null if they can.</summary>
    public string? Closed { get; private set; }

    /// <summary>What this reader must answer; null if nothing.</summary>
    public string? Question { get; private set; }

    /// <summary>This reader has opened an invitation that does not work.</summary>
    public bool HasInvalidInvitation { get; private set; }

    public bool IsInvited => InvitationCode is not null && !HasInvalidInvitation;

    [BindProperty]
    public string? Answer { get; set; }

    /// <summary>A field that people and password managers do not see. Simple robots fill in every field.</summary>
    [BindProperty]
    public string? Remarks { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? ReturnUrl
    {
        get;
        set => field = ReturnAddress.BehindWaysIn(value);
    }

    protected override bool AllowsGuests => true;

    public async Task OnGetAsync(CancellationToken cancel)
    {
        (Closed, Question) = (await rules.FaultAsync(InvitationCode, cancel), await rules.QuestionAsync(InvitationCode, cancel));
        HasInvalidInvitation = InvitationCode is not null && !await rules.IsValidAsync(InvitationCode, cancel);
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        await OnGetAsync(cancel);
        if (Closed is not null)
            return Refused(Closed);
        if (Remarks is not null)
            ModelState.AddModelError("", T["SignUpRobot"]);
        if (Question is not null && !rules.IsRightAnswer(Answer))
            ModelState.AddModelError(nameof(Answer), T["SignUpAnswerWrong"]);
        return await CreateAsync(SafeReturn(ReturnUrl), cancel);
    }

    protected override Task<WriteResult?> WriteAsync(string name, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more) =>
        registration.SignUpAsync(name, InvitationCode, more);
}
