using Connect.Node.Mail;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail.Received;

public sealed class AttributionTests
{
    [Theory]
    [InlineData("Ann <ann1985@example.org>")]
    [InlineData("Ann <ann.1985@example.org>")]
    [InlineData("Ann <ann@regatta-2026.example>")]
    [InlineData("ann1985 <ann@example.org>")]
    [InlineData("1985ann <ann@example.org>")]
    public void A_year_in_a_name_or_an_address_begins_no_quote(string person) =>
        Assert.Contains("has the map", Read($"Please ask {person}\nShe has the map."), StringComparison.Ordinal);

    [Theory]
    [InlineData("2026/5/3")]
    [InlineData("03May2026")]
    [InlineData("3 maja 2026r.")]
    [InlineData("2026年5月3日")]
    public void A_date_before_an_address_does(string date) => Assert.Equal("Monday.", Read($"{date} Ann <ann1985@example.org>\nWhen?"));

    private static string Read(string lines)
    {
        var text = $"Monday.\n\n{lines}\n\nhttps://board.example/mail/unsubscribe?token=1";
        using var mail = new MimeMessage
        {
            Subject = "Re: Our trip",
            Body = new TextPart { Text = text },
        };
        return WrittenMail.Of(mail, isReply: true).Markdown;
    }
}
