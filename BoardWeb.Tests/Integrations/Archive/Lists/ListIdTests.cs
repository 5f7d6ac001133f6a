using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Connect.Importers.Lists;
using Connect.Importers.Transfer;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Lists.ListArchive;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Lists;

/// <summary>The ids of posts depend on how emails are split, and on how their dates and senders are read.</summary>
public sealed class ListIdTests : IDisposable
{
    /// <summary>The post, topic and author that the code of release 0.1.3173 made of each email of <see cref="Odd"/>.</summary>
    private const string Imported = """
        00f9e57a63607552b9918901b1dc225a 00f9e57a6360717ca25c9115fe0ea32c 000000000000794ea94496546e27a554
        00f9e57b4dc07b059617c2d82e530337 00f9e57b4dc07cdb988e48a7736e5d44 000000000000794ea94496546e27a554
        00f9e57c3820720fb8cddbf9714f99e5 00f9e57c3820704f817e2cadfea7aec1 000000000000794ea94496546e27a554
        00f9e57d228070d492fc76abb23e2d3a 00f9e57d228072de82333b47775c7112 000000000000794ea94496546e27a554
        00f9e84395807292975f5af5a5211fd6 00f9e84395807bb9b080b29df74f53d9 000000000000794ea94496546e27a554
        00f9e84395807b46a06afcae32b32fb4 00f9e843958079a19d4e54aac9b8818a 000000000000794ea94496546e27a554
        00f9e57fe1a072b38cd6265ee05f0e72 00f9e57fe1a0751598a0819d4860d908 000000000000794ea94496546e27a554
        00f9e512ef007ee3b58ee4e6b834825d 00f9e512ef007e95acdfb6c513f74ab2 000000000000794ea94496546e27a554
        00f9e581b6607f4a8dcebdad3c3e1683 00f9e581b660722582780b9d16e809c8 000000000000794ea94496546e27a554
        00f9e843958075cebd7fa3150aeec8d1 00f9e84395807c38924c20e93bc7e26e 000000000000794ea94496546e27a554
        00f9e5838b20704a8f6d72748dfd486c 00f9e5838b2075efb8de43e7a49c0f6e 0000000000007fa98d208e8b94bef7db
        00f9e58475807261829c9e8ff2be5b73 00f9e5838b2075efb8de43e7a49c0f6e 0000000000007fa98d208e8b94bef7db
        00f9e5855fe07c20bb07dce4d4497d2b 00f9e5855fe07cd8ae89cbc644fc3f57 0000000000007335814060d4c23a096f
        00f9e5864a4074a8b72ec4474a2ea149 00f9e5864a407616be8977d0f1d38c30 0000000000007fa98d208e8b94bef7db
        00f9e58734a07db3a480eb44d9cf5ec7 00f9e58734a07edd9df55a0ce2bf4de0 0000000000007fa98d208e8b94bef7db
        00f9e5881f0077b4a0d22cd12d782631 00f9e5881f007c96ab917bf83c8533a9 0000000000007e30bf8af748fe8ca31c
        00f9e589096079a89f9d49e8ed47691b 00f9e5890960724586082c0dd933fa50 000000000000722aa0179038217a4152
        00f9e589f3c07a5ca928addc3848329b 00f9e589f3c07782a40b51bd076167f8 00000000000078b4a71a7812ea7e3ab1
        00f9e58ade207734878ca1010e77ab93 00f9e58ade2077aba854dd4a9dc95fe4 0000000000007b9b94dd62cd5e9d63c9
        00f9e58bc8807bdda216ed9ce9d86fe8 00f9e58bc88075eb9a04b6fac95aa917 0000000000007f5cb4327722f806b2c9
        00f9e58cb2e07945b9bde910ef76c94f 00f9e58cb2e07c97b98e1e8f8c13ed96 000000000000778cb39716bfe7d3d846
        00f9e58d9d407eb89a94e034da62b819 00f9e58d9d407b46997da8deae5809d4 000000000000794ea94496546e27a554
        """;

    /// <summary>Each character is a byte.</summary>
    private static readonly string[] Odd =
    [
        Email(1),
        Without(Email(2), "Message-ID"),
        Without(Email(3, body: ">From here\n>>From there\n\nFrom now on"), "Message-ID"),
        Without(Email(4, subject: "\u00F0\u00D2\u00C9\u00D7\u00C5\u00D4", body: "it\u0092s"), "Message-ID").ReplaceLineEndings("\r\n"),
        Without(Email(5), "Date"),
        Without(Email(6), "Date").Replace("23:00:00 2004", "23:00:00 2099", StringComparison.Ordinal),
        Dated(7, "5 Jan 104 10:07:00 +0000"),
        Dated(8, "2004-01-05 10:08:00 +0200"),
        Dated(9, "Mon Jan  5 10:09:00 2004"),
        Dated(10, "yesterday"),
        Email(11, "=?iso-8859-1?Q?O=92Brien?= <>", "=?iso-8859-1?Q?it=92s?="),
        Email(12, "O\u0092Brien <>", "Re: it\u0092s"),
        WithFirstId(13, "J\u00F6rg <j\u00F6rg@example.org>"),
        WithFirstId(14, "\u00E9\u00D7\u00C1\u00CE <>"),
        WithFirstId(15, "=?x-unknown?B?6dfBzg==?= <>"),
        WithFirstId(16, "ivan at example.org (=?us-ascii?B?6dfBzg==?=)"),
        WithFirstId(17, "\e$B;3ED@<\e(B <yamada@example.org>"),
        WithFirstId(18, "=?iso-8859-1?Q?j=F6rg@example.org?="),
        WithFirstId(19, "=?iso-8859-2?Q?pawe=B3?=@example.org"),
        WithFirstId(20, "=?us-ascii?Q?ann?=@example.org"),
        WithFirstId(21, "=?unknown-8bit?B?8NLJ18XU?=@example.org"),
        Without(Email(22), "Message-ID")[..^1],
    ];

    private readonly ListArchive _archive = new();

    public void Dispose() => _archive.Dispose();

    [Fact]
    public void An_archive_that_the_previous_release_has_imported_adds_nothing()
    {
        List<ImportedPost> earlier =
        [
            .. Imported.Split('\n').Select(line => line.Split(' ')).Select(ids => new ImportedPost(new(ids[0]), new(ids[1]), new(ids[2]))),
        ];
        var file = Path.Combine(_archive.Folder, "list.mbox");
        File.WriteAllBytes(file, Encoding.Latin1.GetBytes(string.Concat(Odd)));
        var items = ListItems.Of(file, earlier);
        Assert.Equal(Odd.Length, earlier.Count);
        Assert.Equal(earlier.Select(post => (post.Id, post.Topic)), items.Posts.Select(post => (post.Id, post.Topic)));
        Assert.All(items.ByType["topic"], topic => Assert.Contains(earlier, post => post.Topic == (Guid)topic["id"]!));
        Assert.All(items.ByType["account"], account => Assert.Contains(earlier, post => post.Author == (Guid)account["id"]!));
    }

    [Theory]
    [InlineData("10:00:00 EST", "15:00")]
    [InlineData("10:00:00 est", "10:00")]
    [InlineData("10:00:00 PM +0100", "21:00")]
    [InlineData("10:00:00 pm +0100", "10:00")]
    [InlineData("10:00:00 +0060", "09:00")]
    [InlineData("10:00:00 -360", "14:00")]
    public void The_time_in_an_id_stays_the_same(string written, string utc)
    {
        var time = DateTimeOffset.Parse($"2004-01-05T{utc}Z", CultureInfo.InvariantCulture);
        var post = Assert.Single(_archive.Read(Dated(1, $"Mon, 5 Jan 2004 {written}")).Posts);
        Assert.Equal(MailThreads.InChannel(DerivedId.Of(time, "mail", "1@x"), time, Channel), post.Id);
    }

    [Theory]
    [InlineData("root (Charlie Root)", "root")]
    [InlineData("Ann <ann@xn--bcher-kva.example>", "ann@bücher.example")]
    public void The_sender_in_an_id_stays_the_same(string from, string address)
    {
        var time = new DateTimeOffset(2004, 1, 5, 10, 2, 0, TimeSpan.Zero);
        var key = $"1@x {MailThreads.Hash($"{address} {time.ToUnixTimeSeconds()}")}";
        var post = _archive.Read(Email(1), WithFirstId(2, from)).Post("Mail 2");
        Assert.Equal(MailThreads.InChannel(DerivedId.Of(time, "mail", key), time, Channel), post.Id);
        Assert.Equal(ListItems.Account(address), post.Author);
    }

    [Fact]
    public void An_email_with_a_very_long_header_is_imported()
    {
        var to = string.Join(",\n ", Enumerable.Range(0, 3000).Select(number => $"reader{number}@example.org"));
        Assert.Equal(["Mail 1"], _archive.Read(Email(1, more: $"To: {to}\n")).Bodies);
    }

    private static string Without(string mail, string header) => Regex.Replace(mail, $"(?m)^{header}: .*\n", "");

    private static string Dated(int number, string date) =>
        Without(Email(number), "Date").Replace("Subject:", $"Date: {date}\nSubject:", StringComparison.Ordinal);

    /// <summary>If another email has the same Message-ID, the sender becomes a part of the id.</summary>
    private static string WithFirstId(int number, string from) =>
        Email(number, from).Replace($"<{number}@x>", "<1@x>", StringComparison.Ordinal);
}
