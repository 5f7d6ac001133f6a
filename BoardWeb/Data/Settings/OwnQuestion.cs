using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>A question of the board's owner to people who sign up. Each is a property of the board.</summary>
/// <param name="Key">One of <see cref="Keys"/>. They give the order.</param>
public sealed record OwnQuestion(string Key, string Text, bool IsRequired)
{
    public const string PropertyPrefix = EntryKinds.OfOwnQuestions;

    private const string Required = "required: ",
        Optional = "optional: ";

    /// <summary>Letters, because the name of a property has no digits.</summary>
    public static readonly IReadOnlyList<string> Keys = [.. "abcdefghijklmnopqrst".Select(char.ToString)];

    /// <summary>The field of the answer in a form.</summary>
    public string Field => $"Asked-{Key}";

    /// <summary>The value of its decision. An empty one removes the question.</summary>
    public string Value => (IsRequired ? Required : Optional) + Text;

    /// <summary>Invalid values count as not set.</summary>
    public static IEnumerable<OwnQuestion> In(SubjectState board) =>
        from key in Keys
        let value = board.Text(PropertyPrefix + key) ?? ""
        let isRequired = value.StartsWith(Required, StringComparison.Ordinal)
        where isRequired || value.StartsWith(Optional, StringComparison.Ordinal)
        let text = value[(isRequired ? Required : Optional).Length..]
        where Fault(text) is null
        select new OwnQuestion(key, text, isRequired);

    /// <summary>The error in the text of a question, or null.</summary>
    public static string? Fault(string text) =>
        UserText.IsInvisible(text) || text.Length > Node.Tables.CoreTables.MaxSignUpQuestion || text.Any(char.IsControl)
            ? T["Entry.QuestionFault", Node.Tables.CoreTables.MaxSignUpQuestion]
            : null;
}
