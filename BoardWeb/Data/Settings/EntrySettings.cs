using System.Collections.Immutable;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>The part of the <see cref="BoardSettings"/> that concerns people who are not members yet, or who cannot sign in.</summary>
/// <param name="MembersOnly">Only members can read the board.</param>
/// <param name="Contact">How to reach the administrators: an email address, a URL or any text; may be empty.</param>
/// <param name="SignUpQuestion">What people without an invitation must answer to sign up; may be empty.</param>
/// <param name="SignUpAnswers">The right answers, separated by commas.</param>
public sealed record EntrySettings(bool MembersOnly, string Contact, string SignUpQuestion, string SignUpAnswers)
{
    /// <summary>The maximum length of each text in characters. A decision holds 400.</summary>
    public const int MaxText = 200;

    public const string MembersOnlyProperty = EntryKinds.MembersOnly;

    public const string ConfirmProperty = EntryKinds.Confirm;

    private const string ContactProperty = EntryKinds.Contact,
        QuestionProperty = EntryKinds.Question,
        AnswersProperty = EntryKinds.Answers;

    public static readonly EntrySettings Default = Of(SubjectState.Empty);

    /// <summary>New people must confirm an email address, if the board sends mail. It is not part of <see cref="Values"/>.</summary>
    public bool ConfirmsAddress { get; init; }

    /// <summary>Who can sign up was decided after the board became one for members only.</summary>
    public bool IsSignUpChosen { get; init; }

    /// <summary>In the order in which they are asked. They are not part of <see cref="Values"/>.</summary>
    public ImmutableList<OwnQuestion> OwnQuestions { get; init; } = [];

    /// <summary>Both sides of a partition can have changed these settings, so a question can be left without answers.</summary>
    public bool AsksQuestion => SignUpQuestion.Length > 0 && RightAnswers.Any();

    /// <summary>The properties and values of these settings.</summary>
    public IEnumerable<(string Property, string Value)> Values =>
        [
            (MembersOnlyProperty, MembersOnly ? DecisionProperty.Yes : ""),
            (ContactProperty, Contact),
            (QuestionProperty, SignUpQuestion),
            (AnswersProperty, SignUpAnswers),
        ];

    private IEnumerable<string> RightAnswers => SignUpAnswers.Split(',').Select(Folded).Where(answer => answer.Length > 0);

    /// <summary>Reads the settings. A value of a later release closes the board.</summary>
    public static EntrySettings Of(SubjectState state) =>
        new(
            state.Text(MembersOnlyProperty) is not null,
            state.Text(ContactProperty) ?? "",
            state.Text(QuestionProperty) ?? "",
            state.Text(AnswersProperty) ?? ""
        )
        {
            ConfirmsAddress = state.Is(ConfirmProperty),
            IsSignUpChosen =
                (state[EntryKinds.SignUp], state[MembersOnlyProperty]) is ({ } signUp, { } closing)
                && RowOrder.IsAfter(signUp.Id, closing.Id),
            OwnQuestions = [.. OwnQuestion.In(state)],
        };

    /// <summary>These settings with the values that are not null.</summary>
    public EntrySettings With(bool? membersOnly, string? contact, string? question, string? answers) =>
        this with
        {
            MembersOnly = membersOnly ?? MembersOnly,
            Contact = contact?.Trim() ?? Contact,
            SignUpQuestion = question?.Trim() ?? SignUpQuestion,
            SignUpAnswers = answers?.Trim() ?? SignUpAnswers,
        };

    /// <summary>Upper case, spaces and punctuation do not matter.</summary>
    public bool IsRightAnswer(string? answer) => RightAnswers.Contains(Folded(answer ?? ""));

    /// <summary>The errors, each with the name of its property.</summary>
    public IEnumerable<(string Field, string Fault)> Faults()
    {
        (string Field, string Text)[] texts =
        [
            (nameof(Contact), Contact),
            (nameof(SignUpQuestion), SignUpQuestion),
            (nameof(SignUpAnswers), SignUpAnswers),
        ];
        foreach (var (field, _) in texts.Where(t => t.Text.Length > MaxText || t.Text.Any(char.IsControl)))
            yield return (field, T["EntryTextFault", MaxText]);
        if (SignUpQuestion.Length > 0 && !AsksQuestion)
            yield return (nameof(SignUpAnswers), T["SignUpAnswersMissing"]);
    }

    private static string Folded(string answer) => string.Concat(answer.Where(char.IsLetterOrDigit).Select(char.ToLowerInvariant));
}
