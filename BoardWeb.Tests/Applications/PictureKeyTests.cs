using Connect.BoardWeb.Data;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Galleries;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications;

public sealed class PictureKeyTests
{
    [Fact]
    public void Keys_are_sorted_without_case_and_accents_and_with_numbers_by_value()
    {
        string[] sorted =
        [
            "0",
            "9",
            "10",
            "99999999999999999999998",
            "100000000000000000000000",
            "Äpfel",
            "Apple",
            "apple",
            "image",
            "image (2)",
            "image (10)",
            "img02",
            "img2",
            "img2b",
            "IMG3",
            "img10",
            "Ko\u0308ln",
            "K\u00F6ln",
            "Konstanz",
            "Zebra",
            "арбуз",
            "Яблоко",
        ];
        Assert.Equal(sorted, Enumerable.Reverse(sorted).OrderBy(PictureKeys.SortText, StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("K\u00F6ln", "Ko\u0308ln")]
    [InlineData("Vi\u1EC7t", "Vie\u0323\u0302t", "Vie\u0302\u0323t", "Vi\u00EA\u0323t")]
    [InlineData("\uD55C\uAD6D\uC5B4", "\u1112\u1161\u11AB\u1100\u116E\u11A8\u110B\u1165", "\uD558\u11AB\uAD6D\uC5B4")]
    [InlineData("\u30D1\u30F3", "\u30CF\u309A\u30F3")]
    [InlineData("\u0439", "\u0438\u0306")]
    [InlineData("\u00C5", "A\u030A", "\u212B")]
    [InlineData("\u0915\u093C", "\u0915\u093C", "\u0958")]
    [InlineData("a\u0305\u0308", "a\u0305\u0308")]
    [InlineData("\u0308\U0001F600\uFB01", "\u0308\U0001F600\uFB01")]
    public void All_spellings_of_a_text_have_the_same_forms(string composed, string decomposed, params string[] others)
    {
        foreach (var text in (string[])[composed, decomposed, .. others])
            Assert.Equal((composed, decomposed), (NormalForms.Composed(text), NormalForms.Decomposed(text)));
    }

    [Theory]
    [InlineData("At the sea.v2.JPG", "At the sea.v2")]
    [InlineData(@"C:\Users\Ann\cat .png", "cat")]
    [InlineData("a%2fb\tc.png", "a-b c")]
    [InlineData(".png", "picture")]
    [InlineData("...png", "picture")]
    [InlineData(null, "picture")]
    public void Any_name_of_a_file_gives_a_key(string? name, string key) => Assert.Equal(key, PictureKeys.OfFile(name));

    [Fact]
    public void The_longest_name_has_room_for_a_number()
    {
        var key = PictureKeys.OfFile("a" + string.Concat(Enumerable.Repeat("\U0001F600", 500)) + ".png");
        Assert.StartsWith("a\U0001F600", key, StringComparison.Ordinal);
        Assert.Null(DocumentRules.KeyFault(PictureKeys.Numbered(key, int.MaxValue)));
        Assert.Null(DocumentRules.KeyFault(PictureKeys.OfDisplaced(key, Guid.NewGuid())));
    }
}
