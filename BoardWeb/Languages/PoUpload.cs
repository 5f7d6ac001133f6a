namespace Connect.BoardWeb.Languages;

/// <summary>What an uploaded PO file says about a language. It can be saved only if it has no faults.</summary>
public sealed class PoUpload
{
    /// <summary>8 MiB. A complete language with comments has less than 1 MiB.</summary>
    public const int MaxBytes = 8 << 20;

    /// <summary>Further faults are not reported.</summary>
    private const int MaxFaults = 20;

    private static readonly ILookup<string, OriginalText> ByEnglish = OriginalText.All.ToLookup(text => text.English);

    private readonly Dictionary<string, string> _bodies = [];
    private readonly List<string> _faults = [];
    private PluralRule _rule = PluralRule.English;
    private bool _listsTexts;

    private PoUpload() { }

    public string Tag { get; private set; } = "";

    /// <summary>The texts and the rule as they are stored, by key. Entries without a translation are left out.</summary>
    public IReadOnlyDictionary<string, string> Bodies => _bodies;

    /// <summary>Messages for the user.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>The number of translations that are fuzzy, incomplete or of another release.</summary>
    public int LeftOut { get; private set; }

    /// <param name="tag">The language; null for the one in the header, or else in the name of the file.</param>
    /// <param name="existing">A language keeps its rule if the file has none.</param>
    public static PoUpload Read(byte[] file, string fileName, string? tag, IEnumerable<Wording> existing)
    {
        var upload = new PoUpload();
        try
        {
            upload.Add(PoReader.Read(file), fileName, tag, existing);
        }
        catch (FormatException e)
        {
            upload._faults.Add(e.Message);
        }
        return upload;
    }

    private void Add(List<PoEntry> entries, string fileName, string? tag, IEnumerable<Wording> existing)
    {
        var header = entries.Find(entry => entry.IsHeader);
        Tag = tag
            ?? LanguageTag.Of(header?.ValueOf("Language") ?? Path.GetFileNameWithoutExtension(fileName))
            ?? throw new FormatException(T["Po.NoLanguage"]);
        _rule = header?.ValueOf(Wording.RuleName) is { } rule and not PoWriter.NoRule
            ? PluralRule.Parse(rule) ?? throw new FormatException(T["Po.Line", header!.LineOf(Wording.RuleName), T["Po.Rule"]])
            : existing.FirstOrDefault(language => language.Tag == Tag)?.Rule ?? PluralRule.English;
        foreach (var entry in entries.Where(entry => !entry.IsHeader).TakeWhile(_ => _faults.Count < MaxFaults))
        {
            var texts = TextsOf(entry);
            texts.ForEach(text => Add(entry, text));
            if (texts.Count == 0)
                LeaveOut(entry);
        }
        if (!_listsTexts && _faults.Count == 0)
            _faults.Add(T["Po.NoTexts"]);
        var isCompiled = Language.Compiled.Any(language => language.Tag == Tag);
        _bodies[Wording.RuleName] = isCompiled && _rule.Agrees(PluralRule.English) ? "" : _rule.Header;
    }

    private void Add(PoEntry entry, OriginalText text)
    {
        var result = entry.IsFuzzy ? new CheckedText("") : TextRules.Check(text, entry.Forms, _rule);
        var isOutdated = (entry.Id != text.Key && entry.Id != text.English) || (entry.Plural is not null && entry.Plural != text.Plural);
        if (result.Body.Length == 0)
            LeaveOut(entry);
        // A translation of an earlier English text can have other placeholders. That is not a fault of the file.
        if (result.Fault is not null && isOutdated)
            return;
        _listsTexts = true;
        if (result is { Fault: { } fault, IsIncomplete: false })
            _faults.Add(T["Po.LineOfText", entry.LineOf(entry.Plural is null ? "msgstr" : $"msgstr[{result.Form}]"), text.Key, fault]);
        else if (result.Body.Length > 0 && !_bodies.TryAdd(text.Key, result.Body) && _bodies[text.Key] != result.Body)
            _faults.Add(T["Po.LineOfText", entry.LineOf("msgstr"), text.Key, T["Po.Twice"]]);
    }

    private void LeaveOut(PoEntry entry)
    {
        if (entry.Forms.Any(form => !string.IsNullOrWhiteSpace(form)))
            LeftOut++;
    }

    /// <summary>In a file without contexts, an id is an English text or a key.</summary>
    private static List<OriginalText> TextsOf(PoEntry entry)
    {
        if (entry.Context is null && ByEnglish.Contains(entry.Id))
            return [.. ByEnglish[entry.Id].Where(text => text.Plural == entry.Plural)];
        return OriginalText.Named(entry.Context ?? entry.Id) is { } named ? [named] : [];
    }
}
