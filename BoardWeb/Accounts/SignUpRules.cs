using Connect.BoardWeb.Data.Settings;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Accounts;

/// <summary>Says what new people need to sign up.</summary>
public sealed class SignUpRules(BoardSettingsReader settings, Invitations invitations, NodeSettings node)
{
    /// <summary>The cookie that keeps an invitation until its owner signs up.</summary>
    public const string Cookie = "connect-invitation";

    /// <summary>How long an invitation is valid, unless its creator chooses another time. 14 days.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromDays(14);

    /// <summary>New accounts are no members before they confirm an email address.</summary>
    public bool NeedsAddress => settings.Current.Entry.ConfirmsAddress && node.Mail.IsSetUp;

    /// <summary>The owner's questions. Invited people get them too.</summary>
    public IReadOnlyList<OwnQuestion> Questions => settings.Current.Entry.OwnQuestions;

    /// <summary>Why nobody can sign up with this invitation, as a message for the user; null if they can.</summary>
    /// <param name="invitation">Null if there is none.</param>
    public async Task<string?> FaultAsync(string? invitation, CancellationToken cancel) =>
        settings.Current.SignUp != SignUpPolicy.Invitation || await IsValidAsync(invitation, cancel) ? null
        : invitation is null ? T["InvitationNeeded"]
        : T["InvitationInvalid"];

    /// <summary>The question against robots; null if the board has none, or if the invitation replaces it.</summary>
    public async Task<string?> QuestionAsync(string? invitation, CancellationToken cancel) =>
        settings.Current.Entry is { AsksQuestion: true } entry && !await IsValidAsync(invitation, cancel) ? entry.SignUpQuestion : null;

    /// <inheritdoc cref="EntrySettings.IsRightAnswer"/>
    public bool IsRightAnswer(string? answer) => settings.Current.Entry.IsRightAnswer(answer);

    /// <summary>An invitation works only while its creator has the permissions of a moderator.</summary>
    public async Task<bool> IsValidAsync(string? invitation, CancellationToken cancel) =>
        await invitations.FindAsync(invitation, cancel) is { IsOpen: true };
}
