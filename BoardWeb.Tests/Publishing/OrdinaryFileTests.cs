using System.Text;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Tests.Stage;
using Connect.Importers.Transfer;
using Connect.Node.Files;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Publishing;

/// <summary>Everyday formats that the board neither shows nor plays.</summary>
public sealed class OrdinaryFileTests(MariaDbStage stage)
{
    private static readonly FileLimits Usual = new(FileChoices.Default, FileRules.MaxDatabaseBytes);

    [Theory]
    [InlineData("doc xls ppt docx", "\u00D0\u00CF\u0011\u00E0\u00A1\u00B1\u001A\u00E1\0\0")]
    [InlineData("ppsx odg pages numbers key", "PK\u0003\u0004\0\0")]
    [InlineData("rtf doc", "{\\rtf1 Minutes}\r\n\0")]
    [InlineData("vcf ics gpx xls", "BEGIN:VCARD\r\n")]
    [InlineData("wav", "RIFF$\0\0\0WAVEfmt ")]
    [InlineData("flac", "fLaC\0\0\0\"")]
    [InlineData("flac", "ID3\u0003\0\0\0\0\0\0fLaC")]
    [InlineData("tar", "ustar", 257)]
    [InlineData("mobi", "BOOKMOBI", 60)]
    public async Task They_come_back_under_their_names_as_downloads(string endings, string content, int offset = 0)
    {
        using var admin = stage.Admin(stage.A);
        var bytes = Encoding.Latin1.GetBytes($"{new string('\0', offset)}{content}{Guid.NewGuid()}");
        foreach (var name in endings.Split(' ').Select(ending => $"Club.{ending}"))
        {
            var file = await JsonAsync(admin.PostAsync($"/api/v1/files?name={name}", new ByteArrayContent(bytes)), 201);
            using var answer = await admin.GetAsync((string)file["address"]!);
            var disposition = answer.Content.Headers.ContentDisposition!;
            Assert.Equal(("attachment", name), (disposition.DispositionType, disposition.FileNameStar!));
            Assert.Equal(bytes, await answer.Content.ReadAsByteArrayAsync());
            Assert.Null(Usual.WhyNot(name, Usual.Guess(name), bytes.Length));
            Assert.Equal(name, FileRules.Name(name, FileTerms.Usual.Check(name, bytes, bytes.Length).Kind!));
        }
    }

    [Fact]
    public void An_audio_book_keeps_its_ending() => Assert.Equal("a.m4b", FileRules.Name("a.m4b", Usual.KindOf("a.m4b", FileKind.Mp4)!));

    [Theory, InlineData("Talk.key", "PK\u0003\u0004"), InlineData("Choir.flac", "fLaC"), Trait("Run", "all")]
    public async Task They_keep_their_names_when_they_come_in_pieces(string name, string beginning)
    {
        using var admin = stage.Admin(stage.A);
        byte[] bytes = [.. Encoding.Latin1.GetBytes(beginning), .. new byte[Bucket.PieceBytes]];
        var (_, answer) = await PieceUploadTests.BeginAsync(admin, name, bytes.Length);
        while (answer["ticket"] is not null)
            (_, answer) = await PieceUploadTests.SendAsync(admin, answer, bytes);
        Assert.Equal(name, (string?)answer["name"]);
    }

    [Theory, InlineData("a.ogg", "OggS\0", true), InlineData("a.html", "<html>", false)]
    public async Task Only_what_is_played_keeps_the_origin_of_the_board(string name, string content, bool isPlayed)
    {
        using var admin = stage.Admin(stage.A);
        var file = await JsonAsync(admin.PostAsync($"/api/v1/files?name={name}", new StringContent($"{content}{Guid.NewGuid()}")), 201);
        using var answer = await admin.GetAsync((string)file["address"]!);
        var policy = answer.Headers.GetValues("Content-Security-Policy").Single().Split("; ");
        Assert.Contains(isPlayed ? "sandbox allow-same-origin" : "sandbox", policy);
        Assert.Equal(isPlayed, policy.Contains("media-src 'self'"));
    }

    [Theory]
    [InlineData("a.doc", "MZ\0\0\u0001")]
    [InlineData("a.msi", "\u00D0\u00CF\u0011\u00E0\u00A1\u00B1\u001A\u00E1")]
    [InlineData("a.wav", "RIFF\0\0\0\0WEBP")]
    [InlineData("a.tar", "ustar")]
    [InlineData("a.pages", "Some words")]
    public void Content_and_ending_must_both_fit(string name, string content)
    {
        var bytes = Encoding.Latin1.GetBytes(content);
        Assert.Equal(FileKind.Of(bytes), Usual.KindOf(name, FileKind.Of(bytes), bytes));
    }

    [Theory, InlineData(FileGroup.Sound, "a.WAV", "a.doc"), InlineData(FileGroup.Documents, "a.doc", "a.WAV")]
    public void They_are_turned_off_with_their_group(FileGroup group, string refused, string allowed)
    {
        var limits = Usual with { Chosen = FileChoices.Default with { Refused = [group] } };
        Assert.NotNull(limits.WhyNot(refused, FileKind.Other, 1));
        Assert.Null(limits.WhyNot(allowed, FileKind.Other, 1));
    }

    [Theory, InlineData("a.rtf.txt", "a.rtf"), InlineData("मेरीकिताब.txt", "मेरी-किताब.txt")]
    public void A_file_that_an_earlier_release_imported_opens_under_the_name_of_today(string stored, string today)
    {
        var whole = new Content(Guid.Empty, 1, 0, 0);
        var file = new StoredFile(Guid.Empty, Guid.Empty, "Ann", stored, "text/plain", whole, null, ImportedRow.Origin, SubjectState.Empty);
        Assert.Equal(whole, file.Named(today));
        Assert.Null(file.Named("other.rtf"));
        Assert.Equal(stored, FileRules.Name(stored, FileKind.Text));
        Assert.Null((file with { Origin = 1 }).Named(today));
    }
}
