using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Operations;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Who can sign up, what they are asked, and the limits for new members. For administrators.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class SignUpSettingsModel(BoardSettingsReader settings, DecisionWriter decisions, NodeSettings node) : SettingsPage
{
    /// <summary>The question that a form is about; null for a new one.</summary>
    [BindProperty]
    public string? Key { get; set; }

    [BindProperty]
    public string? Text { get; set; }

    /// <summary>Whether the answer to the question, or a confirmed address, is required.</summary>
    [BindProperty]
    public bool Required { get; set; }

    public bool SendsMail => node.Mail.IsSetUp;

    public Task OnGetAsync(CancellationToken cancel) => ReadSettingsAsync(cancel);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        await ReadSettingsAsync(cancel);
        // The same value answers the question about strangers.
        Change[] kept =
            Current.AdmitsStrangers && SignUp == Current.SignUp ? [ChangeOf(DecisionProperty.BoardSignUp, Current.SignUp.ToString())] : [];
        return ModelState.IsValid
            ? await SaveAsync([.. ChangesTo(Wanted), .. kept, .. EntryEndpoints.ChangesOf(Current.Entry, Wanted.Entry)], cancel)
            : FormWithErrors();
    }

    public async Task<IActionResult> OnPostAddressAsync(CancellationToken cancel)
    {
        await ReadSettingsAsync(cancel);
        if (Required && !SendsMail)
            AddError(nameof(Required), T["Entry.ConfirmNeedsMail"]);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var change = ChangeOf(EntrySettings.ConfirmProperty, Required ? DecisionProperty.Yes : "");
        return await SaveAsync(Required == Current.Entry.ConfirmsAddress ? [] : [change], cancel);
    }

    /// <summary>Adds or changes a question. Answers keep the words that were asked.</summary>
    public async Task<IActionResult> OnPostQuestionAsync(CancellationToken cancel)
    {
        await ReadSettingsAsync(cancel);
        var (asked, text) = (Current.Entry.OwnQuestions, Text?.Trim() ?? "");
        // Somebody else can have removed the question, and given its key to another one. Then it is added again.
        Key = asked.Find(question => question.Key == Key && !IsOutdated(question.Text))?.Key;
        var key = Key ?? asked.Find(question => question.Text == text)?.Key ?? FreeKey([.. asked.Select(question => question.Key)]);
        AddError(nameof(Text), OwnQuestion.Fault(text) ?? (key is null ? T["Entry.TooManyQuestions", OwnQuestion.Keys.Count] : null));
        if (!ModelState.IsValid)
            return FormWithErrors();
        var wanted = new OwnQuestion(key!, text, Required);
        return await SaveAsync(asked.Contains(wanted) ? [] : [ChangeOf(OwnQuestion.PropertyPrefix + key, wanted.Value)], cancel);
    }

    public async Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel)
    {
        await ReadSettingsAsync(cancel);
        if (Current.Entry.OwnQuestions.Find(question => question.Key == Key) is not { } asked)
            return await SaveAsync([], cancel);
        return IsOutdated(asked.Text) ? Outdated() : await SaveAsync([ChangeOf(OwnQuestion.PropertyPrefix + Key, "")], cancel);
    }

    /// <summary>A key after the used ones if there is one, so that a new question comes last.</summary>
    private static string? FreeKey(List<string> used) =>
        OwnQuestion.Keys.Reverse().TakeWhile(key => !used.Contains(key)).LastOrDefault() ?? OwnQuestion.Keys.Except(used).FirstOrDefault();

    private static Change ChangeOf(string property, string value) => new(BoardSettings.Subject, property, value);

    private async Task<IActionResult> SaveAsync(List<Change> changes, CancellationToken cancel)
    {
        var result = await decisions.DecideAsync(User, null, changes);
        await settings.ReadAsync(cancel);
        return Written("/admin/sign-up", result, changes.Count == 0 ? null : Confirmation.SettingsSaved);
    }
}
