using Connect.Node.Mail;
using MimeKit;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Mail.Received.Mails;

namespace Connect.BoardWeb.Tests.Integrations.Mail.Received;

public sealed class WrittenMailTests
{
    private const string Cite = "<blockquote type=cite>LETTER</blockquote>";

    private const string HtmlHeaders = "<b>Von:</b> Board<br><b>Gesendet:</b> 3. März 2026 10:15<br><b>An:</b> Ben<br><b>Betreff:</b> Tea";

    [Theory]
    [InlineData($"Green.\n\n{Wrote}\n\nQUOTE\n")]
    [InlineData($"Green.\n\n{Wrote}\n\nQUOTE\n\n\n-- \nBen Miller\nI drink tea all day long.")]
    [InlineData("Green.\n\nAm Di., 3. März 2026 um 10:15 Uhr schrieb Board <\nboard@example.org>:\n\nQUOTE")]
    [InlineData("Green.\n\nAm Di., 3. März 2026 um 10:15 Uhr schrieb Board <board@example.org\n>:\n\nQUOTE")]
    [InlineData("Green.\n\nBoard <board@example.org> schrieb am Di., 3.\nMärz 2026, 10:15:\n\n> Green or black?")]
    [InlineData($"Green.\n\n{Headers}\n\nLETTER")]
    [InlineData($"Green.\n\n-----Original Message-----\n{Headers}\n\nQUOTE")]
    [InlineData($"Green.\n\nGet Outlook for iOS<https://aka.ms/o0ukef>\n________________________________\n{Headers}\n\nLETTER")]
    [InlineData("Green.\n\nVon: Board <board@example.org>\nDatum: Dienstag, 3. März 2026 um 10:15\nAn: Ben\nBetreff: Other\n\nLETTER")]
    [InlineData($"{Headers}\n\nLETTER\n\nGreen.")]
    [InlineData("Green.\n\nVon meinem iPhone gesendet\n\n> Am 03.03.2026 um 10:15 schrieb Board <board@example.org>:\n> \nQUOTE")]
    [InlineData("Green.\n\nSent from my iPhone\n\n> On 3 Mar 2026, at 10:15, Board <board@example.org> wrote:\n> \n> \uFEFF\nQUOTE")]
    [InlineData("Am 03.03.26 um 10:15 schrieb Board:\nQUOTE\n\nGreen.\n\n-- \nBen")]
    [InlineData("On Tue, Mar 03, 2026 at 10:15:00AM +0100, Board wrote:\nQUOTE\nGreen.")]
    [InlineData("* Board <board@example.org> [2026-03-03 10:15]:\nQUOTE\n\nGreen.")]
    [InlineData("Green.\n\nBoard wrote:\nQUOTE")]
    [InlineData("Green.\n\nLe mar. 3 mars 2026 à 10:15, Board <board@example.org> a écrit :\n\n> Green or black?")]
    [InlineData("Green.\n\n> Green or black?")]
    [InlineData("Green.\n\nBoard, le mar. 03 mars 2026 10:15:00 +0100, a ecrit:\n> Green or black?")]
    [InlineData("Green.\n\n2026/03/03 10:15、Board <board@example.org>のメール:\n\nGreen or black?")]
    [InlineData($"Green.\n\nSent with ProtonMail Secure Email.\n\n‐‐‐‐‐‐‐ Original Message ‐‐‐‐‐‐‐\n{Wrote}\n\nQUOTE")]
    [InlineData($"------- Original Message -------\n{Wrote}\n\n> Green or black?\n>\n> Ann\n\nGreen.")]
    [InlineData($"Green.\n\n----- Mail original -----\n{Headers}\n\nLETTER")]
    [InlineData("Green.\n\nFrom: Board\nDate: 3 March 2026\nTo: Ben\nSubject: [EXTERNAL] Re: Tea\n\nGreen or black?")]
    [InlineData($"Green.\n\n{Wrote}\n\nGreen or black?\n\n{Headers}\n\nTea?")]
    [InlineData("Green.\n\n______\nTea mailing list -- tea@example.org\nTo unsubscribe send an email to tea-leave@example.org")]
    public void A_reply_in_plain_text_gives_what_the_person_wrote(string text) => Assert.Equal("Green.", Read(Plain(text)).Markdown);

    [Theory]
    [InlineData($"<div>Green.</div><br><div class=gmail_quote><div class=gmail_attr>Am 3. März 2026 schrieb Board:<br></div>{Cite}</div>")]
    [InlineData($"<div>Green.</div><div class=gmail_signature><div>Ben Miller</div><div>Tea Ltd.</div></div>{Cite}")]
    [InlineData($"<p class=MsoNormal>Green.</p><p class=MsoNormal>&nbsp;</p><div><p class=MsoNormal>{HtmlHeaders}</p></div>LETTER")]
    [InlineData($"<div>Green.</div><div id=Signature>Ben</div><hr><div id=divRplyFwdMsg>{HtmlHeaders}</div>LETTER")]
    [InlineData($"<div id=ms-outlook-mobile-signature>Outlook für iOS</div><hr>{HtmlHeaders}LETTER<p>Green.</p>")]
    [InlineData($"<div id=AppleMailSignature>Green.</div><blockquote type=cite>On 3 Mar 2026, at 10:15, Board wrote:</blockquote>{Cite}")]
    [InlineData($"<div>On 3/3/26 10:15, Board wrote:<br></div>{Cite}<p>Green.</p><pre class=moz-signature>-- \nBen drinks a lot.</pre>")]
    public void A_reply_in_HTML_gives_what_the_person_wrote(string html) => Assert.Equal("Green.", Read(Html(html)).Markdown);

    [Fact]
    public void Answers_between_quotes_stay_with_the_paragraph_that_they_answer()
    {
        const string Expected = "Hello,\n\n> Green or black?\n\nGreen.\n\n> And at what time?\n\nAt five.\n\nBen";
        var text = $"Hello,\n\n{Wrote}\n> Ann replied.\n>\n> Green or black?\nGreen.\n\n> And at what time?\n\nAt five.\n\nQUOTE\n\nBen";
        Assert.Equal(Expected, Read(Plain(text)).Markdown);
        var html =
            "Hello,<br><br>On 3/3/26 10:15, Board wrote:<blockquote><p>Ann replied.</p><p>Green or black?</p></blockquote>Green."
            + $"<blockquote>And at what time?</blockquote>At five.{Cite}Ben";
        Assert.Equal(Expected, Read(Html(html)).Markdown);
    }

    [Theory]
    [InlineData("The header was:\n\nFrom: ann@example.org\nDate: 3 March 2026\nTo: ben@example.org\nSubject: Cake\n\nIs it forged?")]
    [InlineData("My train\n\nFrom: Bonn\nTo: Ulm\nDate: 3 March 2026\nSubject: none\n\nWho comes along?")]
    [InlineData("On Monday at 10:30 the server wrote:\n\nDisk full\n\nWhat now?")]
    [InlineData("In 1999 Knuth wrote:\n\n> Beware of bugs.\n>\n> I have only proved it.\n\nHe was right.")]
    [InlineData("The manual says:\n\n> Use fresh water.")]
    [InlineData("Am Montag schrieb mein Chef:\n\nKein Tee mehr.")]
    [InlineData("Run this.\n\n```\nSELECT 1\n--\nFrom: a\n```")]
    [InlineData("Sent from my iPhone, the picture is rotated.")]
    [InlineData("Thanks!\nCall me\nTel: 030 1234567")]
    [InlineData("Green.\n\nThis message is confidential.")]
    [InlineData("Green.\n\nBest regards\nBen")]
    public void Text_that_only_looks_like_a_quote_or_signature_stays(string text)
    {
        foreach (var quote in new[] { "", $"\n\n{Wrote}\n\nQUOTE", $"\n\n{Headers}\n\nLETTER" })
            Assert.Equal(text, Read(Plain(text + quote)).Markdown);
    }

    [Theory]
    [InlineData("Green.\n\n--\n\nNow to the second question.", "Green.\n\n\\--\n\nNow to the second question.")]
    [InlineData("Green.\n\n--\nBen\nexample.org\n\nPS: No sugar.", "Green.\n\nPS: No sugar.")]
    [InlineData("Grün.\n\nViele Grüße\nBen Müller\n\nTee GmbH\nTel.: +49 30 1234567\nHRB 123", "Grün.\n\nViele Grüße\nBen Müller")]
    [InlineData("See www.example.org<http://www.example.org/>.", "See www.example.org.")]
    [InlineData("Is https://board.example/mail/confirm?token=SECRET old?", "Is  old?")]
    [InlineData("Try https://api.example/?token=abc", "Try https://api.example/?token=abc")]
    [InlineData("", "")]
    public void Only_what_programs_add_is_removed(string text, string expected) =>
        Assert.Equal(expected, Read(Plain($"{text}\n\n{Headers}\n\nLETTER")).Markdown);

    [Theory]
    [InlineData("Hello.", "Green or black?\n\nAnd at what time shall we\nmeet? <https://a.example>", "")]
    [InlineData("Hello.", "> Green or black?\nGreen\n> And at what time shall we meet?\n\n17:00", "Green\n17:00")]
    [InlineData("Hello.", "Green or black? Green.\n\nAnd at what time shall we meet?", "Green or black? Green.")]
    [InlineData("See my answers below.", "Green or black?\nGreen.", "Green.")]
    [InlineData("Antworten siehe unten.", "Green or black?", "")]
    public void Lines_that_were_typed_into_a_quote_without_marks_are_reported(string own, string quoted, string cut)
    {
        const string Footer = "You get this email because you follow it.\nUnsubscribe: https://board.example/mail/unsubscribe?token=SECRET";
        var letter = $"External email!\nAnn replied.\n\nTea <https://board.example/t/1>\n{quoted}\n\nRead and reply\n\n{Footer}";
        var text = $"{own}\n\n{Headers}\n\n{letter}\n\nLast words";
        var html = System.Net.WebUtility.HtmlEncode(text).Replace("\n", "<br>", StringComparison.Ordinal);
        foreach (var body in new[] { Plain(text), Html(html) })
        {
            using var mail = Of(body);
            var written = WrittenMail.Of(mail, isReply: true, "Green or black?\n\nAnd at what time shall we meet?");
            Assert.Equal((own, $"{cut}\nLast words".TrimStart(), ""), (written.Markdown, written.Cut, written.Signature));
        }
    }

    [Theory]
    [InlineData("Green.\n\nBest\nAnn\n0171 2345678", "0171 2345678")]
    [InlineData("Green.\n\n--\nmilk\neggs", "milk\neggs")]
    [InlineData("Green.\n\n-- \n- milk\n- eggs\n\nPS: Soon.", "- milk\n- eggs")]
    [InlineData("Green.\n\n-- \nAnn\n\nSent from my iPhone", "Ann")]
    [InlineData("Green.\n\nSent from my iPhone", "")]
    [InlineData("<p>Green.</p><div class=gmail_signature>Ann<br>Room 12</div>", "Ann\nRoom 12")]
    public void What_looks_like_a_signature_is_kept_apart(string text, string signature)
    {
        var written = Read(text[0] == '<' ? Html(text + Cite) : Plain($"{text}\n\n{Wrote}\n\nQUOTE"));
        Assert.Equal((signature, ""), (written.Signature, written.Cut));
    }

    [Theory]
    [InlineData("Green.\n\n> Tea is a way of life.", "Tea is a way of life.")]
    [InlineData("Green.\n\n> Green or black?", "")]
    [InlineData($"Green.\n\n{Wrote}\n\nThe hall is closed on Friday.", "The hall is closed on Friday.")]
    [InlineData($"Green.\n\n{Wrote}\n> Tea\n> Green or black?\n> With milk.\n>\n> Read and reply", "With milk.")]
    public void Quoted_lines_that_the_board_has_not_sent_are_reported(string text, string cut)
    {
        using var mail = Of(Plain(text));
        var written = WrittenMail.Of(mail, isReply: true, "Green or black?");
        Assert.Equal(("Green.", cut), (written.Markdown, written.Cut));
    }

    [Fact]
    public void Lists_and_indented_text_of_HTML_stay() =>
        Assert.Equal(
            "1. Boil\n   - water\n2. Pour\n\nWait.",
            Read(Html("<ol><li>Boil<ul><li>water</ul><li><div>Pour</div></ol><blockquote style='border: none'>Wait.</blockquote>")).Markdown
        );

    [Theory]
    [InlineData("Fwd: Tea", $"---------- Forwarded message ---------\n{Headers}\n\nLETTER")]
    [InlineData("WG: Tea", $"________________________________\n{Headers}\n\nLETTER")]
    [InlineData("Tea", "> Begin forwarded message:\n>\nQUOTE")]
    public void A_forwarded_email_stays_in_a_new_topic_without_the_footer_of_the_board(string subject, string forwarded)
    {
        using var mail = Of(Plain($"Look.\n\n-- \nMy signature\n\n{forwarded}"), subject);
        var written = WrittenMail.Of(mail, isReply: false);
        Assert.Equal("Tea", written.Subject);
        Assert.StartsWith("Look.", written.Markdown, StringComparison.Ordinal);
        Assert.EndsWith("And at what time?", written.Markdown, StringComparison.Ordinal);
        Assert.DoesNotContain("My signature", written.Markdown, StringComparison.Ordinal);
    }

    [Fact]
    public void An_attached_email_becomes_a_quote() =>
        Assert.EndsWith(
            "> Subject: Cake\n>\n> Ann replied to you.\n>\n> Green or black?\n>\n> And at what time?",
            Read(
                new Multipart
                {
                    Plain("Look."),
                    new MessagePart { Message = Of(Plain("LETTER"), "Cake") },
                }
            ).Markdown,
            StringComparison.Ordinal
        );

    [Fact]
    public void Pictures_keep_their_place_and_logos_and_digital_signatures_are_no_files()
    {
        var related = new MultipartRelated
        {
            Html($"Here:<img src=cid:pot>Nice?<div class=gmail_signature>Ben<img src=cid:logo></div>{Cite}"),
            Attached("image/png", "pot.png", "pot"),
            Attached("image/png", "logo.png", "logo"),
            Attached("image/png", "board.png", "board"),
        };
        var written = Read(
            new Multipart
            {
                new MultipartAlternative { Plain("Here:\n[image: pot.png]\nNice?\nBen\n\nQUOTE"), related },
                Attached("application/pdf", "menu.pdf"),
                Attached("application/pkcs7-signature", "smime.p7s"),
                Attached("application/pgp-keys", "key.asc"),
            }
        );
        Assert.Equal(["pot.png", "menu.pdf"], written.Files.Select(file => file.Name));
        Assert.Equal($"Here:\n{written.Files[0].Mark}\nNice?", written.Markdown);
        Assert.Null(written.Files[1].Mark);
    }

    [Fact]
    public void Files_that_Apple_Mail_puts_between_parts_of_HTML_are_found()
    {
        var parts = new Multipart { Html("One"), Attached("application/pdf", "menu.pdf"), Html($"Two{Cite}") };
        var written = Read(new MultipartAlternative { Plain("One\n\nTwo\n\nQUOTE"), parts });
        Assert.Equal(("One\n\nTwo", "menu.pdf"), (written.Markdown, Assert.Single(written.Files).Name));
    }

    [Theory]
    [Trait("Run", "all")]
    [InlineData("plain", "On 1 May 2026 at 10:00 a@b wrote:\n")]
    [InlineData("plain", "From: a\nTo: b\nDate: c\n> d\n")]
    [InlineData("plain", "--\nRegards\n")]
    [InlineData("plain", "```a\n")]
    [InlineData("plain", "> a\nb\n")]
    [InlineData("plain", "Sent from my A-")]
    [InlineData("plain", "http://a<")]
    [InlineData("plain", "a@")]
    [InlineData("plain", "On 1 May 10:00 schrieb ")]
    [InlineData("plain", "----Tea----From: a")]
    [InlineData("plain", "> a\nAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa\n")]
    [InlineData("plain", "\n")]
    [InlineData("html", "<blockquote><ol><li>a")]
    [InlineData("html", "<table><tr><td>a<td>b")]
    [InlineData("html", "<br><div id=Signature></div>")]
    public void A_long_repetition_takes_little_work(string type, string piece)
    {
        using var mail = Of(new TextPart(type) { Text = string.Concat(Enumerable.Repeat(piece, (2 << 20) / piece.Length)) });
        mail.From.Add(new MailboxAddress("", "mailer-daemon@example.org"));
        var used = ProcessorTime.Of(() =>
        {
            Assert.InRange(WrittenMail.Of(mail, isReply: true).Markdown.Length, 0, 1 << 20);
            Assert.InRange(Bounce.In(mail).Count, 0, 20);
        });
        Assert.InRange(used, TimeSpan.Zero, TimeSpan.FromSeconds(20));
    }

    [Fact]
    [Trait("Run", "all")]
    public void Public_test_emails_give_their_expected_texts()
    {
        var expected = Directory.GetFiles(Archive.Samples.At("replies"), "*.md").Where(f => Path.GetFileName(f) != "SOURCES.md").ToList();
        Assert.NotEmpty(expected);
        Assert.All(expected, file =>
        {
            using var mail = MimeMessage.Load(Path.ChangeExtension(file, "eml"));
            Assert.Equal(File.ReadAllText(file), WrittenMail.Of(mail, isReply: true).Markdown + "\n");
        });
    }

    private static WrittenMail Read(MimeEntity body)
    {
        using var mail = Of(body);
        return WrittenMail.Of(mail, isReply: true);
    }
}
