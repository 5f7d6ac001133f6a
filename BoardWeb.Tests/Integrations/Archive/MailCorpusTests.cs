using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Forum.Posts;
using Connect.Importers.Lists;
using Connect.Importers.Transfer;
using Connect.Node.Mail;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive;

/// <summary>Emails with every encoding, prefix of a reply and layout of a text, made by the tests.</summary>
public sealed class MailCorpusTests : IDisposable
{
    private const string Intro =
        "This paragraph was written in a program that breaks lines at 72 columns,\nand on a phone each second line of it "
        + "would be short, which looks like a\ncomb.";

    private readonly string _file = Path.Combine(Path.GetTempPath(), $"corpus-{Guid.NewGuid():N}.mbox");

    public static TheoryData<string, string> Encodings =>
        new()
        {
            { "us-ascii", "Tea" },
            { "utf-8", "Grüße 中文 Привет 💥" },
            { "UTF8", "Grüße" },
            { "iso-8859-1", "Grüße, naïve" },
            { "iso-8859-2", "Zażółć gęślą jaźń" },
            { "iso-8859-7", "Καλημέρα" },
            { "iso-8859-8-i", "שלום" },
            { "iso-8859-9", "İstanbul ğüş" },
            { "iso-8859-15", "5 € œuvre" },
            { "windows-1250", "Příliš žluťoučký" },
            { "windows-1251", "Привет" },
            { "windows-1252", "“it’s” – 5 €" },
            { "windows-1256", "مرحبا" },
            { "koi8-r", "Привет" },
            { "koi8-u", "Їжак" },
            { "tis-620", "สวัสดี" },
            { "gb2312", "中文" },
            { "gbk", "鎔中" },
            { "gb18030", "中文㐀" },
            { "big5", "中文標題" },
            { "shift_jis", "山田ソ表" },
            { "euc-jp", "山田" },
            { "iso-2022-jp", "山田" },
            { "euc-kr", "한국어" },
            { "ks_c_5601-1987", "방각하" },
        };

    public void Dispose() => File.Delete(_file);

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Subjects_names_and_texts_are_readable_in_every_encoding(string label, string text)
    {
        var encoding = Encoding.GetEncoding(label == "UTF8" ? "utf-8" : label);
        var bytes = encoding.GetBytes(text);
        var word = $"=?{label}?B?{Convert.ToBase64String(bytes)}?=";
        var quoted = $"=?{label}?Q?{string.Concat(bytes.Select(b => $"={b:X2}"))}?=";
        var type = $"Content-Type: text/plain; charset={label}\n";
        var (items, report) = Read(
            Mail("a", word, type + "Content-Transfer-Encoding: 8bit\n", bytes, name: quoted),
            Mail("b", quoted, type + "Content-Transfer-Encoding: base64\n", Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes))),
            // Old programs write headers without encoding them.
            [
                .. "From x Mon Jan  5 09:00:00 2004\nMessage-ID: <c>\nFrom: x@example.org\nSubject: "u8,
                .. bytes,
                .. Encoding.ASCII.GetBytes($"\n{type}\nx\n\n"),
            ]
        );
        Assert.Equal(0, report.Bad);
        Assert.All(Of("topic", items), t => Assert.Equal(text, t.GetProperty("title").GetString()));
        Assert.Equal([text, text, "x"], Of("post", items).Select(Body));
        Assert.Contains(Of("account", items), a => a.GetProperty("name").GetString() == $"{text} (mail)");
    }

    [Theory]
    [InlineData("iso-8859-1", "windows-1252", "it’s “5 €” – …")]
    [InlineData("us-ascii", "windows-1252", "it’s “5 €” – …")]
    [InlineData("", "windows-1252", "it’s “5 €” – …")]
    [InlineData("x-unknown", "windows-1252", "it’s “5 €” – …")]
    [InlineData("iso-8859-1", "utf-8", "Grüße – “中文”")]
    [InlineData("us-ascii", "utf-8", "Grüße – “中文”")]
    [InlineData("", "utf-8", "Grüße – “中文”")]
    [InlineData("windows-1252", "utf-8", "Grüße – “中文”")]
    [InlineData("", "iso-2022-jp", "山田")]
    [InlineData("us-ascii", "iso-2022-jp", "山田")]
    [InlineData("iso-8859-9", "windows-1254", "“ğ”")]
    [InlineData("gb2312", "gb18030", "鎔")]
    [InlineData("ks_c_5601-1987", "ks_c_5601-1987", "똠방각하")]
    [InlineData("", "koi8-r", "Привет, как дела?")]
    [InlineData("us-ascii", "koi8-r", "Привет, как дела?")]
    [InlineData("unknown-8bit", "koi8-r", "Привет, как дела?")]
    [InlineData("x-unknown", "windows-1251", "Проверка")]
    [InlineData("us-ascii", "windows-1252", "ÄÖÜäöüß, à bientôt")]
    public void Texts_without_a_label_or_with_that_of_a_smaller_encoding_are_readable(string label, string real, string text)
    {
        var bytes = Encoding.GetEncoding(real).GetBytes(text);
        var type = label.Length == 0 ? "" : $"Content-Type: text/plain; charset={label}\n";
        var (items, _) = Read(Mail("a", text, type, bytes));
        Assert.Equal(text, Body(Of("post", items).Single()));
        Assert.Equal(text, Of("topic", items).Single().GetProperty("title").GetString());
    }

    [Fact]
    public void A_character_can_be_split_between_two_encoded_words()
    {
        var (items, _) = Read(Mail("a", "=?utf-8?Q?Gr=C3?= =?utf-8?Q?=BC=C3=9Fe?=", "", "x"u8));
        Assert.Equal("Grüße", Of("topic", items).Single().GetProperty("title").GetString());
    }

    [Theory]
    [InlineData("[list] Tea", "[list] Re: Tea")]
    [InlineData("[list] Tea", "Re: [list] Tea")]
    [InlineData("[list] Tea", "[list] RE: [list] AW: Tea")]
    [InlineData("[a][b] Tea", "SV: [a][b] Tea")]
    [InlineData("Tea", "RE: RES: Antwort: 回复: Ответ: Tea")]
    [InlineData("Tea", "Re[2]: Tea")]
    [InlineData("Tea", "AW (3): Tea")]
    [InlineData("Tea", "RE : Tea")]
    [InlineData("Tea", "Fwd: WG: RV: Tea")]
    [InlineData("Tea", "[Fwd: Tea]")]
    [InlineData("茶", "回复：茶")]
    [InlineData("茶", "答复: 轉寄： 茶")]
    [InlineData("茶", "転送: 返信: 茶")]
    [InlineData("차", "답장: 차")]
    [InlineData("Чай", "ОТВЕТ: Чай")]
    [InlineData("Çay", "YNT: İLT: Çay")]
    [InlineData("Tè", "RIF: Tè")]
    [InlineData("Thé", "TR: Réponse : Thé")]
    [InlineData("Herbata", "Odp: Herbata")]
    [InlineData("Tee", "VS: VL: Tee")]
    [InlineData("Chá", "RES: ENC: Chá")]
    [InlineData("Τσάι", "ΑΠ: ΣΧΕΤ: Τσάι")]
    [InlineData("תה", "תשובה: תה")]
    [InlineData("شاي", "رد: شاي")]
    [InlineData("Tè", "R: Tè")]
    [InlineData("Tea", "Re^2: Tea")]
    [InlineData("茶", "ＲＥ：茶")]
    [InlineData("Tea", "Tea (fwd)")]
    public void An_answer_joins_the_topic_whatever_its_language(string subject, string answer)
    {
        var (items, _) = Read(Mail("a", subject, "", "first"u8), Mail("x", "Other", "", "other"u8), Mail("b", answer, "", "second"u8));
        var posts = Of("post", items).ToDictionary(Body, p => p.GetProperty("topic").GetGuid());
        Assert.Equal(posts["first"], posts["second"]);
        Assert.NotEqual(posts["first"], posts["other"]);
        Assert.Equal([subject, "Other"], Of("topic", items).Select(t => t.GetProperty("title").GetString()));
    }

    [Theory]
    [InlineData("Redo: Tea")]
    [InlineData("Research: Tea")]
    [InlineData("[list] Tea")]
    [InlineData("R: how to read a file")]
    [InlineData("Vs. Tea")]
    public void Other_subjects_are_topics_of_their_own(string subject)
    {
        var (items, _) = Read(Mail("a", "Tea", "", "first"u8), Mail("b", subject, "", "second"u8));
        Assert.Equal(["Tea", subject], Of("topic", items).Select(t => t.GetProperty("title").GetString()));
    }

    [Theory]
    [InlineData(Intro, "This paragraph was * comb.")]
    [InlineData("Dear Ann,\n\n" + Intro + "\n\nRegards,\nBob", "Dear Ann,\n\nThis paragraph was * comb.\n\nRegards,\nBob")]
    [InlineData("> " + Intro, "> This paragraph was * columns,\n\nand on * comb.")] // only the first line is quoted
    [InlineData(
        "- the first item of a list, which is so long that the program has broken\n  it into two lines\n- the second item",
        "- the first item * lines\n- the second item"
    )]
    [InlineData("1. one\n2. two\n3. three", null)]
    [InlineData(
        "[1] https://example.com/a/long/address/of/a/page/that/someone/refers/to\n[2] https://example.com/another/long/address",
        null
    )]
    [InlineData("Ann Smith\n12 Long Street\nLondon", null)]
    [InlineData("Shall I compare thee to a summer's day?\nThou art more lovely and more temperate:\nRough winds do shake", null)]
    [InlineData(
        "Text above a signature, long enough to be broken at the end of this line\n-- \nAnn Smith, University of Somewhere, "
            + "Department of Things, Room 123\nphone 12345, and so on, with more words up to the end of the line",
        "Text above a signature, long enough to be broken at the end of this line\n\\--\nAnn Smith, University of Somewhere, "
            + "Department of Things, Room 123\nphone 12345, and so on, with more words up to the end of the line"
    )]
    [InlineData("From: Ann Smith, with a long name and a long address at the university\nSent: Monday\nTo: Bob\nSubject: Tea", null)]
    [InlineData(
        "for (int i = 0; i < a_number_with_a_long_name; i++) {\n    call_something_with(i, and_another_thing);\n}",
        "```\nfor (int i = 0; i < a_number_with_a_long_name; i++) {\n    call_something_with(i, and_another_thing);\n}\n```"
    )]
    [InlineData(
        "你好，这是一个很长的段落，发件人的邮件程序在大约七十二列的地方把它换行了，\n所以在手机上每一段看起来都像一把梳子。",
        "你好，这是一个很长的段落，发件人的邮件程序在大约七十二列的地方把它换行了，所以在手机上每一段看起来都像一把梳子。"
    )]
    public void Only_line_breaks_of_the_mail_program_are_removed(string text, string? expected)
    {
        var (items, _) = Read(Mail("a", "Lines", "", Encoding.UTF8.GetBytes(text)));
        var body = Body(Of("post", items).Single());
        if (expected?.Split(" * ") is not { Length: > 1 } parts)
        {
            Assert.Equal(expected ?? text, body);
            return;
        }
        // " * " stands for the rest of a line.
        Assert.Matches($"\\A{string.Join(" [^\n]* ", parts.Select(System.Text.RegularExpressions.Regex.Escape))}\\z", body);
    }

    [Theory]
    [InlineData("name       count   mean\napples        12    3.5\npears        145   10.25")]
    [InlineData("name       count\n---------- -----\napples        12\n")]
    [InlineData(" id | name\n----+------\n  1 | ann\n  2 | bob")]
    [InlineData("+---+---+\n| a | b |\n+---+---+\n| 1 | 2 |\n+---+---+")]
    [InlineData("Name:\tAnn\nPhone:\t123")]
    [InlineData("Monday     tea\nTuesday\nWednesday  coffee")]
    public void Printed_tables_keep_their_columns(string table)
    {
        foreach (var (before, mark) in new[] { ("", ""), ("The result:\n", ""), ("> ", "> ") })
        {
            var text = before + table.Replace("\n", "\n" + mark, StringComparison.Ordinal);
            var (items, _) = Read(Mail("a", "Table", "", Encoding.UTF8.GetBytes(text)));
            var html = MarkdownText.ToHtml(Body(Of("post", items).Single()));
            var code = new AngleSharp.Html.Parser.HtmlParser().ParseDocument(html).QuerySelector("pre code")!.TextContent;
            var lines = table.TrimEnd('\n').Split('\n').Select(PrintedTable.WithoutTabs);
            Assert.Equal(string.Join('\n', lines), code.TrimEnd('\n'));
        }
    }

    [Theory]
    [InlineData("See:\n```\nname       count\napples        12\n```\nand so on")]
    [InlineData("~~~~ c\nint a = 1;\n~~~~")]
    public void Code_blocks_in_emails_stay_as_they_are(string text)
    {
        var (items, _) = Read(Mail("a", "Code", "", Encoding.UTF8.GetBytes(text)));
        Assert.Equal(text, Body(Of("post", items).Single()));
    }

    /// <summary>Otherwise a large email would need time that grows with the square of its length.</summary>
    [Fact]
    public void Texts_of_many_rules_or_fences_are_not_read_again_from_every_line()
    {
        foreach (var length in new Func<Func<int, string?>, int>[] { PrintedTable.Length, UnifiedDiff.Length })
        {
            var read = 0;
            Assert.Equal(0, length(n => ++read < 100_000 ? "-----" : null));
            Assert.InRange(read, 1, 20);
        }
    }

    [Theory]
    [InlineData("Content-Transfer-Encoding: base64\n", "R3LDvMOfZQ==\n\n____\nthe list\n", "Grüße\n\n\\_\\_\\_\\_\nthe list")]
    [InlineData("Content-Transfer-Encoding: base64\n", "Hello\n\nthis is no Base64.\n", "Hello\n\nthis is no Base64.")]
    [InlineData("Content-Type: multipart/mixed\n", "without a boundary\n", "without a boundary")]
    [InlineData("Content-Type: multipart/mixed; boundary=a\n", "--b\n\nwrong boundary\n", "--b\n\nwrong boundary")]
    [InlineData("Content-Type: text/enriched\n", "<color><param>red</param>Red</color> <<b>\n", "Red <b>")]
    [InlineData("Content-Type: text/plain; format=flowed; delsp=yes\n", "你好 \n世界\n", "你好世界")]
    [InlineData("Content-Type: text/plain; format=flowed\n", Intro, "This paragraph was * comb.")]
    public void Damaged_and_unusual_structures_keep_their_text(string headers, string body, string expected)
    {
        var (items, report) = Read(Mail("a", "Structure", headers, Encoding.UTF8.GetBytes(body)));
        Assert.Equal(0, report.Bad);
        var text = Body(Of("post", items).Single());
        if (expected.Split(" * ") is [var begin, var end])
            Assert.Matches($"\\A{begin} [^\n]* {end}\\z", text);
        else
            Assert.Equal(expected, text);
    }

    /// <summary>The format is described in MS-OXTNEF: a signature, and attributes with a checksum.</summary>
    [Fact]
    public void Files_in_winmail_dat_are_imported()
    {
        byte[] data =
        [
            .. (byte[])[0x78, 0x9F, 0x3E, 0x22, 1, 0],
            .. Attribute(2, 0x00069002, new byte[14]),
            .. Attribute(2, 0x00018010, "notes.txt\0"u8),
            .. Attribute(2, 0x0006800F, "Some plain text of a file."u8),
        ];
        var mail = Mail(
            "a",
            "Outlook",
            "Content-Type: multipart/mixed; boundary=b\n",
            Encoding.ASCII.GetBytes(
                "--b\nContent-Type: text/plain\n\nSee the file\n--b\nContent-Type: application/ms-tnef; name=winmail.dat\n"
                    + $"Content-Transfer-Encoding: base64\n\n{Convert.ToBase64String(data)}\n--b--\n"
            )
        );
        var (items, _) = Read(mail);
        Assert.Equal(["notes.txt"], Of("file", items).Select(f => f.GetProperty("name").GetString()));
        Assert.StartsWith("See the file\n\n[notes.txt](/f/", Body(Of("post", items).Single()), StringComparison.Ordinal);

        static byte[] Attribute(byte level, int tag, ReadOnlySpan<byte> value) =>
            [
                level,
                .. BitConverter.GetBytes(tag),
                .. BitConverter.GetBytes(value.Length),
                .. value,
                .. BitConverter.GetBytes((ushort)value.ToArray().Sum(b => b)),
            ];
    }

    [Fact]
    public void Different_emails_with_the_same_id_are_kept_and_damaged_ids_connect_answers()
    {
        var (items, report) = Read(
            Dated("same", "One", "Mon, 5 Jan 2004 10:00:00 +0000", "first"),
            Dated("same", "Two", "Mon, 5 Jan 2004 11:00:00 +0000", "second"),
            Dated("same", "[tag] Two", "Mon, 5 Jan 2004 11:00:00 +0000", "a duplicate"),
            Encoding.ASCII.GetBytes("From x Mon Jan  5 09:00:00 2004\nFrom: a@x\nSubject: Open\nMessage-ID: open@x\n\nthird\n\n"),
            Mail("d", "No prefix", "In-Reply-To: Your message of Monday from Ann <ann@example.org> <open@x>\n", "fourth"u8),
            Mail("e", "No prefix either", "References: open@x\n", "fifth"u8)
        );
        Assert.Equal((0, 1), (report.Bad, report.Repeated));
        var posts = Of("post", items).ToDictionary(Body, p => p.GetProperty("topic").GetGuid());
        Assert.Equal(["first", "second", "third", "fourth", "fifth"], posts.Keys);
        Assert.Equal([posts["third"], posts["third"]], [posts["fourth"], posts["fifth"]]);
        Assert.Equal(3, posts.Values.Distinct().Count());
    }

    [Theory]
    [InlineData("Mon, 05 Jan 04 10:00:00 EST", "2004-01-05T15:00:00Z")]
    [InlineData("Mon Jan  5 10:00:00 2004", "2004-01-05T10:00:00Z")]
    [InlineData("5 Jan 104 10:00:00 +0000", "2004-01-05T10:00:00Z")]
    [InlineData("2004-01-05 10:00:00 +0200", "2004-01-05T08:00:00Z")]
    [InlineData("Monday, January 05, 2004 10:00 AM", "2004-01-05T10:00:00Z")]
    [InlineData("10:00", null)]
    [InlineData("5 Jan", null)]
    [InlineData("yesterday", null)]
    public void Dates_in_old_and_wrong_formats_are_read(string date, string? expected) =>
        Assert.Equal(
            expected is null ? null : DateTimeOffset.Parse(expected, System.Globalization.CultureInfo.InvariantCulture),
            MailDate.Of(date)
        );

    [Theory]
    [InlineData("Two spaces follow a sentence.  It is an old habit.\nThey are not columns.  They are just there.")]
    [InlineData("| a | b |\n|---|---|\n| 1 | 2 |")]
    [InlineData("a short line\nand another one")]
    public void Other_texts_are_no_tables(string text)
    {
        var (items, _) = Read(Mail("a", "Text", "", Encoding.UTF8.GetBytes(text)));
        Assert.Equal(text, Body(Of("post", items).Single()));
    }

    [Fact]
    public void A_mail_to_two_lists_is_in_both_channels_with_the_answers_of_each_list()
    {
        var both = Mail("both", "Tea", "", "to both lists"u8);
        var (first, second) = (Guid.CreateVersion7(), Guid.CreateVersion7());
        var (one, _) = Read(first, both, Mail("a", "Re: Tea", "References: <both>\n", "on the first list"u8));
        var (two, _) = Read(second, both, Mail("b", "Re: Tea", "References: <both>\n", "on the second list"u8));
        foreach (var (items, channel) in new[] { (one, first), (two, second) })
        {
            var topic = Of("topic", items).Single();
            Assert.Equal(channel, topic.GetProperty("channel").GetGuid());
            Assert.All(Of("post", items), p => Assert.Equal(topic.GetProperty("id").GetGuid(), p.GetProperty("topic").GetGuid()));
        }
        Assert.Empty(Ids(one, "topic").Intersect(Ids(two, "topic")));
        Assert.Empty(Ids(one, "post").Intersect(Ids(two, "post")));
        Assert.Equal(Ids(one, "account"), Ids(two, "account"));
    }

    private static List<Guid> Ids(IEnumerable<string> items, string type) =>
        [.. Of(type, items).Select(i => i.GetProperty("id").GetGuid())];

    private (List<string> Items, ImportReport Report) Read(params byte[][] mails) => Read(Guid.CreateVersion7(), mails);

    private (List<string> Items, ImportReport Report) Read(Guid channel, params byte[][] mails)
    {
        File.WriteAllBytes(_file, [.. mails.SelectMany(m => m)]);
        var report = new ImportReport();
        var source = new MboxSource(MailFiles.At(_file), channel, DateTimeOffset.UtcNow);
        return ([.. source.Read(report, default).Select(i => Encoding.UTF8.GetString(i.Line.Span))], report);
    }

    private static byte[] Mail(string id, string subject, string headers, ReadOnlySpan<byte> body, string name = "Ann") =>
        [
            .. Encoding.UTF8.GetBytes(
                $"From x Mon Jan  5 09:00:00 2004\nFrom: {name} <ann@example.org>\nDate: Mon, 5 Jan 2004 10:00:00 +0000\n"
                    + $"Message-ID: <{id}>\nSubject: {subject}\n{headers}\n"
            ),
            .. body,
            .. "\n\n"u8,
        ];

    private static byte[] Dated(string id, string subject, string date, string body) =>
        Encoding.ASCII.GetBytes(
            $"From x Mon Jan  5 09:00:00 2004\nFrom: a@x\nDate: {date}\nMessage-ID: <{id}>\nSubject: {subject}\n\n{body}\n\n"
        );

    private static IEnumerable<JsonElement> Of(string type, IEnumerable<string> items) =>
        items.Select(i => JsonDocument.Parse(i).RootElement).Where(i => i.GetProperty("type").GetString() == type);

    private static string Body(JsonElement post) => post.GetProperty("body").GetString()!;
}
