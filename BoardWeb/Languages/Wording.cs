using System.Collections.ObjectModel;
using System.Globalization;

namespace Connect.BoardWeb.Languages;

/// <summary>The forms of a counted text, and the rule that chooses among them.</summary>
internal sealed record CountedText(string[] Forms, PluralRule Rule)
{
    public string For(int number) => Forms[Rule.FormOf(number)];
}

/// <summary>
/// All texts and formats of one language on one board. It never changes: a changed text gives a new one. It is a culture, so it reaches
/// <see cref="Texts"/> as the culture of a request or a mail, and boards in one process share nothing.
/// </summary>
public sealed class Wording : CultureInfo
{
    /// <summary>The name under which the <see cref="PluralRule"/> is stored. An added language exists while it has one.</summary>
    public const string RuleName = "Plural-Forms";

    /// <summary>Between the forms of a stored text.</summary>
    public const char FormSeparator = '\n';

    private static long _editions;

    private readonly Dictionary<string, string> _texts;
    private readonly Dictionary<string, CountedText> _counted = [];
    private readonly Dictionary<string, string[]> _own = [];

    /// <summary>Has the texts, formats and rule in place of this object; null unless this is a language of a <see cref="BundledPo"/>.
    /// </summary>
    private readonly Lazy<Wording>? _bundled;

    /// <summary>A language as the release has it.</summary>
    internal Wording(string tag, Dictionary<string, string> resources)
        : base(tag)
    {
        (Tag, Edition, _texts) = (tag, tag, resources);
        Title = Texts.In(this, "LanguageName");
        foreach (var text in OriginalText.All.Where(text => text.Plural is not null))
            _counted[text.Stem] = new([TextOf(text.KeyOfOne), TextOf(text.Key)], PluralRule.English);
        SetFormats();
    }

    /// <summary>A language of a <see cref="BundledPo"/>. The file is read when a text or a format is first needed.</summary>
    internal Wording(string tag, string title)
        : base(tag)
    {
        (Tag, Edition, Title, IsModelTranslated) = (tag, tag, title, true);
        _texts = [];
        _bundled = new(() => BundledPo.Read(tag, BundledPo.FileOf(tag)));
    }

    /// <summary>A language with the texts of a board.</summary>
    /// <param name="basis">Gives the missing texts.</param>
    /// <param name="stored">By key. Those that break the <see cref="TextRules"/> count as missing.</param>
    public Wording(string tag, Wording basis, IReadOnlyDictionary<string, string> stored)
        : base(tag)
    {
        (Tag, Stored, IsRightToLeft) = (tag, stored, LanguageTag.IsRightToLeft(tag));
        Edition = $"{tag} {Interlocked.Increment(ref _editions)}";
        Rule = PluralRule.Parse(stored.GetValueOrDefault(RuleName)) ?? (basis.Tag == tag ? basis.Rule : PluralRule.English);
        IsModelTranslated = basis.IsModelTranslated;
        OfRelease = basis.OfRelease;
        _texts = new(basis.Source._texts);
        _counted = new(basis.Source._counted);
        foreach (var (key, body) in stored)
            if (OriginalText.Named(key) is { } text && TextRules.Check(text, body.Split(FormSeparator), Rule) is { Body: not "" } valid)
                Add(text, valid.Body.Split(FormSeparator));
        Title = basis.Tag == tag || _own.ContainsKey("LanguageName") ? TextOf("LanguageName") : tag;
        SetFormats();
    }

    /// <summary>Its <see cref="LanguageTag"/>. Without ICU, <see cref="CultureInfo.Name"/> can have other capitals.</summary>
    public string Tag { get; }

    /// <summary>Differs whenever a text differs. It is a key for caches of this node, and means nothing on others.</summary>
    public string Edition { get; }

    /// <summary>The name of the language in itself, for example "Deutsch".</summary>
    public string Title { get; }

    public bool IsRightToLeft { get; }

    /// <summary>For a <c>dir</c> attribute.</summary>
    public string Direction => IsRightToLeft ? "rtl" : "ltr";

    /// <summary>A language model has written the texts that the release has for it.</summary>
    public bool IsModelTranslated { get; }

    public PluralRule Rule
    {
        get => _bundled?.Value.Rule ?? field;
        private init;
    } = PluralRule.English;

    public override DateTimeFormatInfo DateTimeFormat => _bundled?.Value.DateTimeFormat ?? base.DateTimeFormat;

    public override NumberFormatInfo NumberFormat => _bundled?.Value.NumberFormat ?? base.NumberFormat;

    /// <summary>What the board has stored for this language, also if it is not valid.</summary>
    public IReadOnlyDictionary<string, string> Stored { get; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The number of stored texts that are used.</summary>
    public int OwnCount => _own.Count;

    /// <summary>The language without the texts of the board; English for an added one.</summary>
    internal Wording OfRelease
    {
        get => field ?? this;
        private init;
    }

    private Wording Source => _bundled?.Value ?? this;

    /// <summary>Whether a stored text is used.</summary>
    public bool HasOwn(OriginalText text) => _own.ContainsKey(text.Key);

    /// <summary>The forms that readers get, also if they are English.</summary>
    public IReadOnlyList<string> Shown(OriginalText text) => text.Plural is null ? [TextOf(text.Key)] : CountedOf(text.Stem).Forms;

    /// <summary>The forms in this language, as many as <see cref="Rule"/> needs. They are empty if the text is missing.</summary>
    public IReadOnlyList<string> Translated(OriginalText text)
    {
        var (forms, needed) = (Shown(text), text.Plural is null ? 1 : Rule.Count);
        var isInRelease = Language.Named(Tag) is { } original && (original._bundled?.Value.HasOwn(text) ?? true);
        var isThere = HasOwn(text) || (isInRelease && forms.Count == needed);
        return isThere ? forms : [.. Enumerable.Repeat("", needed)];
    }

    /// <summary>The key itself if it does not exist.</summary>
    internal string TextOf(string key) => Source._texts.TryGetValue(key, out var text) ? text : key;

    internal CountedText CountedOf(string key) =>
        Source._counted.TryGetValue(key, out var text) ? text : new([key, key], PluralRule.English);

    /// <summary>One of its texts as HTML.</summary>
    internal string AsHtml(string text) => Stored.Count == 0 && !IsModelTranslated ? text : TextRules.AsHtml(text);

    private void Add(OriginalText text, string[] forms)
    {
        _own[text.Key] = forms;
        _texts[text.Key] = forms[^1];
        if (text.Plural is null)
            return;
        _counted[text.Stem] = new(forms, Rule);
        _texts[text.KeyOfOne] = forms[Rule.FormOf(1)];
    }

    private void SetFormats()
    {
        // .NET expects 13 months; the last one is empty in the Gregorian calendar.
        string[] months = [.. Texts.In(this, "Format.Months").Split(' '), ""];
        string[] abbreviations = [.. Texts.In(this, "Format.ShortMonths").Split(' '), ""];
        DateTimeFormat.MonthNames = DateTimeFormat.MonthGenitiveNames = months;
        DateTimeFormat.AbbreviatedMonthNames = DateTimeFormat.AbbreviatedMonthGenitiveNames = abbreviations;
        var (point, group) = (Texts.In(this, "Format.Decimal"), Texts.In(this, "Format.Thousands"));
        NumberFormat.NumberDecimalSeparator = point;
        // They are equal if only one of them is translated.
        NumberFormat.NumberGroupSeparator = group == point ? "\u00A0" : group;
    }
}
