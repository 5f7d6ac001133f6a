using System.Text;
using Connect.Node.Mail;
using MimeKit;
using MimeKit.Tnef;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail.Received;

/// <summary>The id of an imported file depends on its position among the parts. The format is described in MS-OXTNEF.</summary>
public sealed class WinmailTests
{
    private static readonly byte[] Start = [0x78, 0x9F, 0x3E, 0x22, 1, 0];

    [Fact]
    public void The_parts_keep_their_positions()
    {
        var rtf = @"{\rtf1 See \objattph }"u8;
        byte[] body = [.. Numbers(rtf.Length + 12, rtf.Length), .. "MELA"u8, .. Numbers(0), .. rtf];
        byte[] attached = [.. new Guid("00020307-0000-0000-c000-000000000046").ToByteArray(), .. Start, .. FileNamed("inner.txt")];
        byte[] data =
        [
            .. Start,
            .. Attribute(1, 0x00069003, [.. Numbers(1), .. Property(0x10090102, body)]),
            .. FileNamed("first.jpg"),
            .. FileNamed("An email"),
            .. Attribute(2, 0x00069005, [.. Numbers(2, 0x37050003, 5), .. Property(0x3701000D, attached)]),
            .. FileNamed("last.txt"),
        ];
        using var content = new MemoryStream(data);
        using var mail = new MimeMessage { Body = new TnefPart { Content = new MimeContent(content) } };
        var names = MailParts.Of(mail).Cast<MimePart>().Select(part => part.FileName ?? part.ContentType.MimeType);
        Assert.Equal(["text/rtf", "first.jpg", "An email", "inner.txt", "last.txt"], names);
    }

    private static byte[] Numbers(params int[] numbers) => [.. numbers.SelectMany(BitConverter.GetBytes)];

    private static byte[] Property(int tag, byte[] value) => [.. Numbers(tag, 1, value.Length), .. value, .. new byte[-value.Length & 3]];

    private static byte[] Attribute(byte level, int tag, byte[] value) =>
        [level, .. Numbers(tag, value.Length), .. value, .. BitConverter.GetBytes((ushort)value.Sum(b => b))];

    private static byte[] FileNamed(string name) =>
        [
            .. Attribute(2, 0x00069002, new byte[14]),
            .. Attribute(2, 0x00018010, Encoding.ASCII.GetBytes($"{name}\0")),
            .. Attribute(2, 0x0006800F, [.. "Some content."u8]),
        ];
}
