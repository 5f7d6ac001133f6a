using Connect.BoardWeb.Tests.Integrations.Archive.Forums;
using Connect.Importers.Dumps;
using Connect.Importers.Forums;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Dumps.DumpFolder;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Dumps;

public sealed class DumpRecognitionTests : IDisposable
{
    private const string SavesCharset = "/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;\n";

    private readonly DumpFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("SMF", "smf_", "boards members messages topics")]
    [InlineData("MyBB", "x", "forums posts settings threads usergroups users")]
    [InlineData("vBulletin", "", "forum post thread user usergroup")]
    [InlineData("vBulletin 5", "vb_", "forum node post text thread user")]
    [InlineData("XenForo", "xf_", "forum node post thread user")]
    [InlineData("Vanilla", "GDN_", "Category Comment Discussion User")]
    [InlineData("FluxBB or PunBB", "", "config forum_perms forums posts topics users")]
    public void Another_program_is_named_with_a_way_in(string program, string prefix, string tables)
    {
        var message = Refusal(prefix, tables);
        Assert.Contains($"is a dump of {program}, ", message, StringComparison.Ordinal);
        Assert.Matches("Nitro Porter.*choose the readers", message);
    }

    [Fact]
    public void PhpBB_2_is_sent_to_the_converter_of_phpBB_3_whose_result_is_read()
    {
        Assert.Matches("phpBB 2, .* installer of phpBB 3", Refusal("phpbb_", "config forums posts posts_text topics users"));
        var converted = new SmallPhpbb();
        converted.Define("posts_text", "post_id");
        using var dump = converted.Open();
        Assert.Equal("phpbb", dump.Forum.Program);
    }

    [Theory]
    [InlineData("phpBB", "config users forums topics posts")]
    [InlineData("Flarum", "users discussions posts")]
    [InlineData("NodeBB", "legacy_hash legacy_zset legacy_set")]
    public void A_dump_without_rows_is_refused(string program, string tables) =>
        Assert.Contains($"has only the structure of {program}", Refusal("", tables), StringComparison.Ordinal);

    [Theory]
    [InlineData("-- phpMyAdmin SQL Dump\n-- version 3.3.9\n" + SavesCharset)]
    [InlineData("-- phpMyAdmin SQL Dump\r\n-- version 2.11.4\r\n" + SavesCharset)]
    [InlineData("-- MySQL dump 10.9\n")]
    [InlineData("-- MySQL dump 9.11\n")]
    public void An_old_tool_promises_no_last_line(string start) => Assert.Equal("", _folder.Rows(start + SmallDumps.Tables()));

    [Fact]
    public void A_dump_that_lacks_only_its_last_line_can_be_declared_complete()
    {
        var sql = $"-- phpMyAdmin SQL Dump\n-- version 3.4.5\n{SavesCharset}{SmallDumps.Tables()}INSERT INTO posts VALUES (1, 2, 'a');";
        Assert.Matches("is cut off.*--assume-complete", _folder.Error(sql));
        using var file = DumpFile.Read(_folder.Save(Bytes(sql)), Layouts, isComplete: true);
        Assert.Equal("a", file.Dump.Value("SELECT body FROM posts"));
        var cut = _folder.Save(Bytes(sql[..^4]));
        Assert.Contains("is cut off", Assert.Throws<DumpException>(() => DumpFile.Read(cut, Layouts, isComplete: true)).Message);
    }

    [Fact]
    public void Every_table_with_rows_is_counted()
    {
        using var file = _folder.Read(
            SmallDumps.Tables("f_")
                + "INSERT INTO f_posts VALUES (1, 2, 'a'), (2, 2, 'b');"
                + "INSERT INTO f_log (a, value) VALUES (1, '),('), (2, now()) ON DUPLICATE KEY UPDATE a = VALUES(a);"
                + "INSERT INTO f_log VALUES (3, '');"
                + "INSERT INTO posts (id) VALUES (1), (NOW), (3);"
                + "COPY backup.f_users (id) FROM stdin;\n1\n\\.\nCOPY f_votes (id) FROM stdin;\n1\n2\n\\.\n"
        );
        Assert.Equal(
            "(posts, 2, True) (log, 3, False) (other.posts, 3, False) (backup.f_users, 1, False) (votes, 2, False)",
            string.Join(' ', file.Dump.AllTables)
        );
    }

    [Fact]
    public void Paths_of_Windows_find_their_files_and_do_not_leave_the_folder()
    {
        _folder.Save([1], "forum/files/day/a.png");
        _folder.Save([1], @"forum/odd\name");
        _folder.Save([1], "secret");
        var files = new FileFolder(Path.Combine(_folder.Root, "forum"));
        Assert.True(files.Exists(@"files/day\a.png") && files.Exists(@"odd\name") && !files.Exists(@"files\..\..\secret"));

        using var packed = _folder.Read(Tar(TarFile("a.sql", Bytes(SmallDumps.MySql)), TarFile(@"files\day\a.png", [1])));
        Assert.True(packed.Files.Exists("files/day/a.png") && packed.Files.Exists(@"files/day\a.png"));
    }

    private string Refusal(string prefix, string tables)
    {
        var path = _folder.Save(Bytes(string.Concat(tables.Split(' ').Select(table => $"CREATE TABLE `{prefix}{table}` (id int);\n"))));
        return Assert.Throws<DumpException>(() => ForumDump.Open(path, null, _ => { }, TestContext.Current.CancellationToken)).Message;
    }
}
