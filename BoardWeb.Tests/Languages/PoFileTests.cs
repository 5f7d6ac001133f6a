using System.Text;
using Connect.BoardWeb.Languages;
using Xunit;

namespace Connect.BoardWeb.Tests.Languages;

/// <summary>Reading and writing PO files, the rules for changed texts, and plural rules.</summary>
public sealed class PoFileTests
{
    internal const string ArabicRule =
        "nplurals=6; plural=(n==0 ? 0 : n==1 ? 1 : n==2 ? 2 : n%100>=3 && n%100<=10 ? 3 : n%100>=11 ? 4 : 5);";

    /// <summary>As Poedit saves it.</summary>
    internal const string Polish = """
        # Przekład
        msgid ""
        msgstr ""
        "Language: pl_PL\n"
        "Content-Type: text/plain; charset=UTF-8\n"
        "Plural-Forms: nplurals=3; plural=(n==1 ? 0 : n%10>=2 && n%10<=4 && (n%100<12 "
        "|| n%100>14) ? 1 : 2);\n"

        #, fuzzy
        #~ msgid "Gone"
        #~ msgstr "Nie ma"

        #. A note
        #: Pages/SignIn.cshtml:4
        msgctxt "SignIn"
        msgid "Sign in"
        msgstr ""
        "Zaloguj "
        "się"

        #, csharp-format
        msgctxt "NewPosts.Many"
        msgid "{0} new post"
        msgid_plural "{0} new posts"
        msgstr[0] "nowy wpis"
        msgstr[1] "{0} nowe wpisy"
        msgstr[2] "{0} nowych wpisów"

        #, fuzzy, csharp-format
        #| msgid "Register"
        msgctxt "SignUp"
        msgid "Sign up"
        msgstr "Może {7}"

        msgctxt "Search"
        msgid "Search"
        msgstr ""

        msgctxt "OfAnotherRelease"
        msgid "Later"
        msgstr "Później"

        msgctxt "Cancel"
        msgid "Cancel {0}"
        msgstr "Anuluj {0}"
        """;

    [Theory]
    [InlineData("as saved")]
    [InlineData("bom")]
    [InlineData("crlf")]
    [InlineData("cr")]
    [InlineData("mixed line ends")]
    [InlineData("final line end")]
    [InlineData("lines of spaces")]
    [InlineData("spaces")]
    [InlineData("rule of Weblate")]
    [InlineData("no empty lines")]
    [InlineData("utf-16")]
    [InlineData("ISO-8859-2")]
    [InlineData("CP1250")]
    [InlineData("outdated charset")]
    public void A_file_loads_however_it_was_saved(string form)
    {
        byte[] file = form switch
        {
            "bom" => Utf8("\uFEFF" + Polish),
            "crlf" => Utf8(Polish.ReplaceLineEndings("\r\n") + "\r\n\r\n\u001A"),
            "cr" => Utf8(Polish.ReplaceLineEndings("\r")),
            "mixed line ends" => Utf8(Edited("\"\n", "\"\r\n")),
            "final line end" => Utf8(Polish + "\n"),
            "lines of spaces" => Utf8(Edited("\n\n", "\n   \n") + "\n\n   \n\n"),
            "rule of Weblate" => Utf8(Edited("plural=(", "plural=").Replace(": 2);", ": 2;", StringComparison.Ordinal)),
            "spaces" => Utf8(Polish.ReplaceLineEndings(" \t\n  ")),
            "no empty lines" => Utf8(Edited("\n\n", "\n")),
            "utf-16" => Encoding.Unicode.GetBytes("\uFEFF" + Polish),
            "ISO-8859-2" => CodePagesEncodingProvider.Instance.GetEncoding(28592)!.GetBytes(Edited("UTF-8", form)),
            "CP1250" => CodePagesEncodingProvider.Instance.GetEncoding(1250)!.GetBytes(Edited("UTF-8", form)),
            "outdated charset" => Utf8(Edited("UTF-8", "ISO-8859-2")),
            _ => Utf8(Polish),
        };
        var upload = Read(file);
        Assert.Empty(upload.Faults);
        Assert.Equal(("pl-PL", 3), (upload.Tag, upload.LeftOut));
        Assert.Equal(
            "Zaloguj się|Sign up|Search|Cancel|nowy wpis|22 nowe wpisy|12 nowych wpisów|21 replies",
            Language.RunIn(new Wording(upload.Tag, Language.English, upload.Bodies), () =>
                $"{Texts.T["SignIn"]}|{Texts.T["SignUp"]}|{Texts.T["Search"]}|{Texts.T["Cancel"]}|{Texts.T.Count("NewPosts", 1)}|"
                + $"{Texts.T.Count("NewPosts", 22)}|{Texts.T.Count("NewPosts", 12)}|21 {Replies(21)}"
            )
        );

        static string Replies(int number) => Texts.T.CountMarkup("Replies", number, "").Value.Split('>', '<')[2].Trim();
    }

    [Theory]
    [InlineData("{0} nowe wpisy", "{1} nowe wpisy", "Line 26 (NewPosts.Many): “{1}” is not a placeholder")]
    [InlineData("{0} nowe wpisy", "nowe wpisy", "Line 26 (NewPosts.Many): The placeholder {0} is missing")]
    [InlineData("{0} nowych", "{0 nowych", "Line 27 (NewPosts.Many): “{”")]
    [InlineData("msgstr[2] \"{0} nowych wpisów\"", "", "Line 25 (NewPosts.Many): The number of plural forms must be 3")]
    [InlineData("\"się\"", "\"<b>się</b>\"", "Line 17 (SignIn): A text cannot add or change markup")]
    [InlineData("\"się\"", "\"się", "Line 19: This is not a valid entry")]
    [InlineData("msgstr[2]", "msgstr[2000000000]", "Line 27: This is not a valid entry")]
    [InlineData("n==1 ? 0", "1/n ? 0", "Line 6: Plural-Forms is not valid")]
    [InlineData("pl_PL", "Polish", "The language of the file is not known")]
    public void A_fault_is_named_with_its_line(string right, string wrong, string fault) =>
        Assert.StartsWith(fault, Assert.Single(Read(Utf8(Edited(right, wrong))).Faults), StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData("\uFEFF\r\n")]
    public void An_empty_file_is_refused(string file) =>
        Assert.Equal(Texts.T["Po.NoTexts"], Assert.Single(PoUpload.Read(Utf8(file), "pl.PO", null, []).Faults));

    [Fact]
    public void A_file_in_another_encoding_than_it_says_is_refused_with_the_first_damaged_line() =>
        Assert.StartsWith(
            "Line 1: The file says that it is in UTF-8",
            Assert.Single(Read(CodePagesEncodingProvider.Instance.GetEncoding(1250)!.GetBytes(Polish)).Faults),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("en")]
    [InlineData("de")]
    public void A_downloaded_language_loads_again_with_all_its_texts(string tag)
    {
        var language = Language.Named(tag)!;
        var upload = PoUpload.Read(PoWriter.Write(language), "copy.po", "tlh", []);
        Assert.Empty(upload.Faults);
        var copy = new Wording("tlh", Language.English, upload.Bodies);
        Assert.Equal(OriginalText.All.Count, copy.OwnCount);
        Assert.All(OriginalText.All, text => Assert.Equal(language.Shown(text).Select(form => form.Trim()), copy.Shown(text)));
    }

    [Fact]
    public void The_template_gives_a_language_with_English_texts_that_is_named_after_its_file()
    {
        var upload = PoUpload.Read(PoWriter.Write(null), "zh_Hans.po", null, []);
        Assert.Empty(upload.Faults);
        var language = new Wording(upload.Tag, Language.English, upload.Bodies);
        Assert.Equal(("zh-Hans", 0, "Sign in"), (language.Title, language.OwnCount, Language.RunIn(language, () => Texts.T["SignIn"])));
    }

    [Theory]
    [InlineData("SignIn", "<img src=x onerror=alert(1)>")]
    [InlineData("SignIn", "<script")]
    [InlineData("SignIn", "<!-- gone")]
    [InlineData("SignIn", "a\u0001b")]
    [InlineData("SignIn", "{name}")]
    [InlineData("SignUpRules", "<a href=\"/other\">rules</a>")]
    [InlineData("SignUpRules", "<a href=\"/rules\" onclick=\"x()\">rules</a>")]
    [InlineData("SignUpRules", "</a>rules<a href=\"/rules\">")]
    [InlineData("SignUpRules", "<a href=\"/rules\">rules")]
    [InlineData("EditedBy", "<{0} <b></b>")]
    [InlineData("EditedBy", "<b>{0,999999}</b>")]
    [InlineData("EditedBy", "<b>{0:Z}</b>")]
    [InlineData("Letter.Picture", "https://other.example/?{0}")]
    [InlineData("Letter.Picture", "other.example/{0}")]
    [InlineData("Letter.Picture", "other.example#{0}")]
    [InlineData("Letter.Picture", "other.example:8080/{0}")]
    [InlineData("Letter.Picture", "192.0.2.1/{0}")]
    [InlineData("Format.Time", "%")]
    [InlineData("Format.Date", "d 'de MMMM yyyy")]
    [InlineData("Format.Date", "d de MMMM yyyy")]
    [InlineData("Format.Day", "d")]
    [InlineData("Format.Months", "one two")]
    [InlineData("Format.Decimal", "-")]
    [InlineData("Ride.Weekdays", "Sunday")]
    [InlineData("NewPosts.Many", "{0} only one form")]
    public void A_text_that_breaks_a_rule_is_refused_and_is_not_used_if_it_is_stored(string key, string body)
    {
        var text = OriginalText.Named(key)!;
        Assert.NotNull(TextRules.Check(text, [body], PluralRule.English).Fault);
        Assert.Equal(Language.English.Shown(text), With("en", (key, body)).Shown(text));
    }

    [Fact]
    public void A_changed_text_is_one_line_and_cannot_end_an_attribute() =>
        Assert.Equal(
            "&#34;I &#60;3&#34; <b>&lt;i&gt;</b> Bcc: x",
            Language.RunIn(With("en", ("EditedBy", "\"I <3\" <b>{0}</b>\rBcc: x")), () => Texts.T.Markup("EditedBy", "<i>").Value)
        );

    [Fact]
    public void Formats_of_dates_and_numbers_apply()
    {
        var months = string.Join(", ", Enumerable.Range(1, 12).Select(month => $"tháng {month}"));
        var language = With("vi", ("Format.Months", months), ("Format.Date", "'ngày' d MMMM yyyy"), ("Format.Thousands", " "));
        Assert.Equal(
            ("ngày 1 tháng\u00A01 1970", "1\u00A0234 texts"),
            Language.RunIn(language, () => (Times.Date(DateTimeOffset.UnixEpoch), Texts.T.Count("Wording.Found", 1234)))
        );
    }

    [Theory]
    [InlineData("nplurals=1; plural=0;", "0000000")]
    [InlineData("nplurals=2; plural=n > 1", "0011111")]
    [InlineData("nplurals=3; plural=(n == 0 || n == 1) ? 0 : ((n != 0 && n % 1000000 == 0) ? 1 : 2);", "0022221")]
    [InlineData("nplurals=2; plural=!(n - 1 * 2 / 2);", "0100000")]
    [InlineData(ArabicRule, "0123455")]
    public void A_plural_rule_chooses_the_forms_of_its_language(string header, string forms)
    {
        int[] numbers = [0, 1, 2, 5, 11, 102, 1_000_000];
        Assert.Equal(forms, string.Concat(numbers.Select(PluralRule.Parse(header)!.FormOf)));
    }

    [Theory]
    [InlineData("nplurals=2; plural=n;")]
    [InlineData("nplurals=2; plural=0-n;")]
    [InlineData("nplurals=2; plural=n%0;")]
    [InlineData("nplurals=2; plural=1/(n-5000);")]
    [InlineData("nplurals=2; plural=n>99999999999999999999;")]
    [InlineData("nplurals=2; plural=alert(1);")]
    [InlineData("nplurals=2; plural=(n>1;")]
    [InlineData("nplurals=2; plural=n>1) ? 0 : 1;")]
    [InlineData("nplurals=2; plural=n>1) && (n<5;")]
    [InlineData("nplurals=2; plural=n>1 n;")]
    [InlineData("nplurals=2; plural=n>;")]
    [InlineData("nplurals=0; plural=0;")]
    [InlineData("nplurals=2000000000; plural=0;")]
    public void A_hostile_plural_rule_is_refused(string header) => Assert.Null(PluralRule.Parse(header));

    [Fact]
    public void A_deeply_nested_plural_rule_is_refused() =>
        Assert.Null(PluralRule.Parse($"nplurals=1; plural={new string('(', 100_000)}0{new string(')', 100_000)};"));

    [Fact]
    public void Scripts_get_the_rule_with_the_forms()
    {
        var arabic = With("ar", (Wording.RuleName, ArabicRule), ("Ago.Hours.Many", "a\nb\nc\n{0} d\n{0} e\n{0} f"));
        var lines = Language.RunIn(arabic, () => Texts.T.Forms("Ago.Hours")).Split('\n');
        Assert.Equal(("c", "{0} d", "{0} f"), (FormOf(2), FormOf(10), FormOf(101)));
        Assert.Equal("101\n{0} d\n{0} d", Language.RunIn(arabic, () => Texts.T.Forms("Ago.Days")));

        string FormOf(int number) => lines[1 + lines[0][number] - '0'];
    }

    [Theory]
    [InlineData("pt_BR", "pt-BR", false)]
    [InlineData("ZH-hans", "zh-Hans", false)]
    [InlineData("sr_RS@latin", "sr-Latn-RS", false)]
    [InlineData("he_IL.UTF-8", "he-IL", true)]
    [InlineData("az-Arab", "az-Arab", true)]
    [InlineData("ks-Deva", "ks-Deva", false)]
    public void The_names_of_gettext_become_those_of_browsers(string name, string tag, bool isRightToLeft) =>
        Assert.Equal((tag, isRightToLeft), (LanguageTag.Of(name)!, LanguageTag.IsRightToLeft(tag)));

    [Theory]
    [InlineData("zh-TW", "zh-Hant", "zh-Hans")]
    [InlineData("zh-CN", "zh-Hans", "zh-TW")]
    [InlineData("pt-PT", "pt", "pt-BR")]
    [InlineData("pl", "pl-PL", "en")]
    public void A_browser_gets_the_closest_language(string wanted, string better, string worse) =>
        Assert.True(LanguageTag.Fit(wanted, better) > LanguageTag.Fit(wanted, worse));

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private static string Edited(string before, string after) => Polish.Replace(before, after, StringComparison.Ordinal);

    private static PoUpload Read(byte[] file) => PoUpload.Read(file, "connect.po", null, []);

    private static Wording With(string tag, params (string Key, string Body)[] texts) =>
        new(tag, Language.English, texts.ToDictionary(text => text.Key, text => text.Body));
}
