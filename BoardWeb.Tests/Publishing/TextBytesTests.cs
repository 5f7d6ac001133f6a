using System.Text;
using Connect.Node.Files;
using Xunit;

namespace Connect.BoardWeb.Tests.Publishing;

public sealed class TextBytesTests
{
    [Theory]
    [InlineData("Müller", null)]
    [InlineData("Müller", "iso-8859-1")]
    [InlineData("Müller", "no such name")]
    [InlineData("(format t \"~{~a~}\" names)", null)] // looks like HZ
    [InlineData("+/v8 is no byte order mark", null)]
    [InlineData("\e[31mGröße\e(B\e$B", null)]
    public void Valid_UTF_8_is_read_as_it_is(string text, string? charset) =>
        Assert.Equal(text, TextBytes.Decode(Encoding.UTF8.GetBytes(text), charset));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_counts_more_than_the_charset(string name)
    {
        var bytes = Encoding.GetEncoding(name).GetBytes("\uFEFFMüller 山田");
        Assert.Equal(("Müller 山田", "Müller 山田"), (TextBytes.Decode(bytes), TextBytes.Decode(bytes, "shift_jis")));
    }

    [Fact]
    public void A_declared_multibyte_charset_counts_although_the_bytes_are_valid_UTF_8() =>
        Assert.Equal("谢谢", TextBytes.Decode([0xD0, 0xBB, 0xD0, 0xBB], "gb2312"));

    [Theory]
    [InlineData(1252, "Jörg Müller;Köln;5 €\r\n")]
    [InlineData(1252, "Sean O’Brien;Chloé “Clo” Brown\r\n")]
    [InlineData(1251, "Иван Петров;Москва\r\n")]
    public void A_charset_is_found_after_a_long_beginning_in_ASCII(int codePage, string line)
    {
        var text = string.Concat(Enumerable.Repeat("Ann;York\r\n", 10_000)) + line;
        Assert.Equal(text, TextBytes.Decode(CodePagesEncodingProvider.Instance.GetEncoding(codePage)!.GetBytes(text)));
    }
}
