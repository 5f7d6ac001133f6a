using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Mail;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class TypedNumbersTests
{
    /// <summary>What is typed, and what is stored; null if that is the same. The editor is tested with them too.</summary>
    internal static readonly (string Typed, string? Stored)[] Texts =
    [
        ("3. Mai\n17. Mai\n28. Juni", "3\\. Mai\n17\\. Mai\n28\\. Juni"),
        ("Dates:\r\n1. Mai\r\n2. Mai\r\n1. Juni", "Dates:\r\n1\\. Mai\r\n2\\. Mai\r\n1\\. Juni"),
        ("3) Mai\n\n3) Juni", "3\\) Mai\n\n3\\) Juni"),
        ("> 03. Mai\n> 04. Mai", "> 03\\. Mai\n> 04\\. Mai"),
        (" 3. Mai\n17. Mai", " 3\\. Mai\n17\\. Mai"),
        ("3. Mai\n   - tea\n17. Mai", "3\\. Mai\n- tea\n\n17\\. Mai"),
        ("> 3. Mai\n>\n>     tea\n>\n> 17. Mai\n>\n>     milk", "> 3\\. Mai\n>\n>  tea\n>\n> 17\\. Mai\n>\n> milk"),
        ("3 m²*4 and 2 m²*5, 3個*4 と 2個*15", @"3 m²\*4 and 2 m²\*5, 3個\*4 と 2個\*15"),
        ("3*4 m, fee 2*15", @"3\*4 m, fee 2\*15"),
        ("- **Size**\n  2*3*4, or 2**8 and a**2", "- **Size**\n  2\\*3\\*4, or 2\\*\\*8 and a\\*\\*2"),
        ("| a |\n| - |\n| 3*4*5 |", "| a |\n| - |\n| 3\\*4\\*5 |"),
        ("Lehrer*innen und Schüler*innen", @"Lehrer\*innen und Schüler\*innen"),
        ("1. a\n1. b\n1. c", null),
        ("3. a\n4. b", null),
        ("- 3. Mai\n- 17. Mai", null),
        ("*3* and **1**st, un*believ*able, 3*4 and *this*", null),
        ("`3*4*5` https://tea.example/3*4*5\n\n```\n3. a\n7. b\n```", null),
    ];

    [Fact]
    public void Typed_numbers_are_escaped_once_and_only_where_Markdown_would_change_them() => Assert.All(Texts, text =>
        {
            var stored = text.Stored ?? text.Typed;
            Assert.Equal(stored, TypedNumbers.Keep(text.Typed));
            Assert.Equal(stored, TypedNumbers.Keep(stored));
        });

    [Fact]
    public void An_edit_escapes_only_what_is_new() =>
        Assert.Equal(
            "1. tea\n5. milk\n\n3*4 cm, fee 2*15\n\n3\\. Mai\n17\\. Mai",
            TypedNumbers.Keep("1. tea\n5. milk\n\n3*4 cm, fee 2*15\n\n3. Mai\n17. Mai", "1. tea\n5. sugar\n\n3*4 m, fee 2*15")
        );

    [Theory]
    [InlineData("3. Mai\n17. Mai\n28. Juni", "<p>3. Mai<br />17. Mai<br />28. Juni</p>")]
    [InlineData("1. Mai\n\n1. Juni\n\n15. Juli", "<p>1. Mai</p><p>1. Juni</p><p>15. Juli</p>")]
    [InlineData("15. April\n1. Mai\n1. Juni", "<p>15. April<br />1. Mai<br />1. Juni</p>")]
    [InlineData("3*4 m, fee 2*15", "<p>3*4 m, fee 2*15</p>")]
    [InlineData("1. a\n1. b\n1. c", "<ol><li>a</li><li>b</li><li>c</li></ol>")]
    public void Emails_keep_their_numbers(string text, string html) =>
        Assert.Equal(html, MarkdownText.ToHtml(MailText.Markdown(text)).Replace("\n", "", StringComparison.Ordinal));
}
