using System.Text;

namespace Connect.BoardWeb.Languages;

/// <summary>Writes a language as a gettext PO file. An entry has the key of its text as context, and the English text as id.</summary>
public static class PoWriter
{
    public const string ContentType = "text/x-gettext-translation; charset=utf-8";

    /// <summary>What a template has in place of a rule.</summary>
    internal const string NoRule = "nplurals=INTEGER; plural=EXPRESSION;";

    /// <param name="language">Null for a template without translations.</param>
    /// <returns>The file in UTF-8.</returns>
    public static byte[] Write(Wording? language)
    {
        string[] header =
        [
            "Project-Id-Version: Connect",
            $"Language: {language?.Tag.Replace('-', '_')}",
            "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=UTF-8",
            "Content-Transfer-Encoding: 8bit",
            $"{Wording.RuleName}: {language?.Rule.Header ?? NoRule}",
        ];
        List<string> lines =
        [
            "msgid \"\"",
            "msgstr \"\"",
            .. header.Select(field => Quoted(field + "\n")),
            .. OriginalText.All.SelectMany(text => LinesOf(text, language?.Translated(text) ?? ["", ""])),
        ];
        return Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n");
    }

    private static IEnumerable<string> LinesOf(OriginalText text, IReadOnlyList<string> forms)
    {
        yield return "";
        if (Language.RunIn(Language.English, () => TextFormats.NoteOf(text.Key)) is { } note)
            yield return $"#. {note}";
        // With this flag, Poedit and Weblate check the placeholders too.
        if (TextRules.HasPlaceholders(text))
            yield return "#, csharp-format";
        yield return $"msgctxt {Quoted(text.Key)}";
        yield return $"msgid {Quoted(text.English)}";
        if (text.Plural is null)
        {
            yield return $"msgstr {Quoted(forms[0])}";
            yield break;
        }
        yield return $"msgid_plural {Quoted(text.Plural)}";
        foreach (var (index, form) in forms.Index())
            yield return $"msgstr[{index}] {Quoted(form)}";
    }

    private static string Quoted(string text) =>
        $"\"{new StringBuilder(text).Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("\n", "\\n")}\"";
}
