using System.Text.Encodings.Web;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

[Trait("Run", "slow")]
public sealed class LocalTimeTests
{
    public static TheoryData<string> Tags => [.. Language.All.Select(language => language.Tag)];

    [Theory]
    [MemberData(nameof(Tags))]
    public void A_time_in_a_refusal_becomes_an_element_and_the_rest_stays_text(string tag)
    {
        var (language, marking) = (Language.Named(tag)!, new LocalTimeTagHelper(HtmlEncoder.Default));
        foreach (var key in new[] { "Banned", "BannedBecause", "ReadsOnlyUntil", "NewUntilDay" })
            for (var month = 1; month <= 12; month++)
            {
                var end = new DateTimeOffset(2031, month, 2 * month, 23, 5, 0, TimeSpan.Zero);
                var text = Language.RunIn(language, () => Texts.T[key, Times.Format(end), "<b>UTC</b> &amp;"]);
                var shown = new HtmlParser().ParseDocument(Language.RunIn(language, () => marking.HtmlOf(text))).Body!;
                Assert.Equal(text, shown.TextContent);
                var time = Assert.Single(shown.Children);
                Assert.Equal(Times.Iso(end), time.GetAttribute("datetime"));
                Assert.Matches("^[0-9].*UTC）?$", time.TextContent);
            }
    }
}
