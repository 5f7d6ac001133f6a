using System.Text;
using Connect.Importers.Dumps;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Dumps.DumpFolder;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Dumps;

public sealed class DumpDialectTests : IDisposable
{
    /// <summary>The normal run tries only some positions in a dump.</summary>
    private static readonly int Step = DumpFuzzTests.HasAllSeeds ? 1 : 13;

    private readonly DumpFolder _folder = new();

    public static TheoryData<string> Tools => [.. SmallDumps.All.Keys];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Tools))]
    public void Every_tool_gives_the_same_rows_however_the_file_was_saved(string tool)
    {
        var sql = SmallDumps.All[tool];
        Assert.True(DumpFile.Recognizes(_folder.Save(Bytes(sql))));
        Assert.Equal(SmallDumps.Rows, _folder.Rows(sql));
        Assert.Equal(SmallDumps.Rows, _folder.Rows($"\uFEFF\n\n{sql}\n\n"));
        Assert.Equal(SmallDumps.Rows, _folder.Rows($"mysqldump: [Warning] Don't use a password here.\n{sql}"));
        Assert.Equal(SmallDumps.Rows, _folder.Rows(sql.ReplaceLineEndings("\r\n")).ReplaceLineEndings("\n"));
        Assert.Equal(SmallDumps.Rows, _folder.Rows(sql.ReplaceLineEndings("\r")).ReplaceLineEndings("\n"));
        Assert.Equal(SmallDumps.Rows, _folder.Rows(Encoding.Unicode.GetBytes('\uFEFF' + sql)));
        Assert.Equal(SmallDumps.Rows, _folder.Rows(Encoding.BigEndianUnicode.GetBytes('\uFEFF' + sql)));
    }

    [Theory]
    [MemberData(nameof(Tools))]
    public void Numbers_and_booleans_are_compared_as_numbers(string tool)
    {
        using var file = _folder.Read(SmallDumps.All[tool]);
        Assert.Equal("007", file.Dump.Value("SELECT name FROM users WHERE id = $1", "2"));
        Assert.Equal("007", file.Dump.Value("SELECT name FROM users WHERE admin = $2 AND id = $1", 2, false));
        Assert.Equal("1", file.Dump.Value("SELECT COUNT(*) FROM users WHERE admin AND id < 10"));
        Assert.Equal("-3", file.Dump.Value("SELECT id FROM users WHERE name = $1", ""));
    }

    [Fact, Trait("Run", "slow")]
    public void The_end_of_a_buffer_can_be_anywhere()
    {
        foreach (var sql in new[] { SmallDumps.MySql, SmallDumps.All["pg_dump"] })
            for (var before = 0; before < sql.Length; before += Step)
                Assert.Equal(SmallDumps.Rows, _folder.Rows($"--{new string(' ', (1 << 16) - before)}\n{sql}"));
    }

    [Theory]
    [InlineData("", "E9 20 C3 A9 80", "é é€")]
    [InlineData("SET NAMES latin1;", "E9 80", "é€")]
    [InlineData("SET NAMES latin1;", "C3 A9", "é")]
    [InlineData("/*!40101 SET NAMES cp1251 */;", "E4 E0", "да")]
    [InlineData("SET client_encoding = 'LATIN2';", "B3", "ł")]
    [InlineData("SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES';", "5C 6E 5C", "\\n\\")]
    [InlineData("SET standard_conforming_strings = off;", "5C 6E", "\n")]
    [InlineData("", "5C 30 5C 5A 5C 25 5C 72", "\0\u001A\\%\r")]
    public void Settings_decide_what_the_bytes_of_a_text_mean(string setting, string bytes, string text)
    {
        var value = Convert.FromHexString(bytes.Replace(" ", "", StringComparison.Ordinal));
        using var file = _folder.Read([.. Bytes($"{setting}{SmallDumps.Tables()}INSERT INTO config VALUES ('"), .. value, .. "');"u8]);
        Assert.Equal(text, file.Dump.Value("SELECT name FROM config"));
    }

    [Fact]
    public void Queries_can_be_nested_and_repeated_and_rows_outlive_them()
    {
        using var file = _folder.Read(SmallDumps.MySql);
        var dump = file.Dump;
        var users = dump.Query("SELECT * FROM users");
        var pairs = users.SelectMany(outer => users.Select(inner => (outer, inner))).ToList();
        Assert.Equal(9, pairs.Select(pair => (pair.outer.Number("id"), pair.inner.Number("ID"))).Distinct().Count());
        foreach (var user in users)
        {
            dump.Index("posts", "user_id", "id");
            dump.Index("likes", "id");
            Assert.True(user.IsNull("missing") && user.Key("missing") == "" && user.Time("missing") is null && !user.Flag("missing"));
        }
        var plan = dump.Query("EXPLAIN QUERY PLAN SELECT * FROM posts WHERE user_id = $1", "1").Single();
        Assert.Contains("USING INDEX", plan.Key("detail"), StringComparison.Ordinal);
        Assert.True(dump.Has("config", "key") && !dump.Has("config", "id") && !dump.Has("likes") && !dump.Has("log"));
        var error = Assert.Throws<DumpException>(() => dump.Value("SELECT mood FROM users"));
        Assert.Contains("no such column: mood", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Names_and_statements_of_a_dump_are_not_executed()
    {
        var path = Path.Combine(_folder.Root, "written");
        var hostile = $"a] TEXT); ATTACH '{path}' AS x; CREATE TABLE x.t ([a";
        var sql =
            $"{SmallDumps.Tables()} CREATE TABLE likes (`{hostile}` text, id int); INSERT INTO likes VALUES ('a', 5);\n"
            + $"SELECT 1 INTO OUTFILE '{path}';\n\\! touch {path}\nCOPY log TO PROGRAM 'touch {path}';";
        using var file = _folder.Read(sql);
        Assert.Equal("5", file.Dump.Value("SELECT id FROM likes"));
        Assert.False(File.Exists(path));
    }

    [Fact]
    public void One_of_several_forums_can_be_chosen()
    {
        var two = SmallDumps.Tables("a_") + SmallDumps.Tables("b_") + "INSERT INTO b_posts VALUES (1, 2, 'b');";
        Assert.Contains("2 forums. Choose one of: --prefix a_ (Small), --prefix b_ (Small)", _folder.Error(two), StringComparison.Ordinal);
        Assert.Equal("1|2|b\n", _folder.Rows(two, "b_"));
        Assert.Contains("no forum with the prefix c_", Assert.Throws<DumpException>(() => _folder.Rows(two, "c_")).Message);

        var databases = $"USE test; {SmallDumps.Tables()} USE live; {SmallDumps.Tables()} INSERT INTO posts VALUES (1, 2, 'live');";
        Assert.Contains("--prefix test. (Small), --prefix live. (Small)", _folder.Error(databases), StringComparison.Ordinal);
        Assert.Equal("1|2|live\n", _folder.Rows(databases, "live."));
    }

    [Fact]
    public void A_fault_in_a_table_of_another_program_is_ignored() =>
        Assert.Equal("", _folder.Rows(SmallDumps.Tables("f_") + "INSERT INTO wp_posts VALUES (now());"));

    [Theory]
    [InlineData("INSERT INTO posts VALUES (1, 2);", "line 2: the table posts has a row with the wrong number of values")]
    [InlineData("INSERT INTO posts VALUES (1, 2, 'a', 4);", "wrong number of values")]
    [InlineData("COPY posts (id, body) FROM stdin;\n1\ta\n2\n\\.\n", "line 4: the table posts has a row with the wrong number")]
    [InlineData("COPY posts FROM '/etc/passwd';", "is filled from another file")]
    [InlineData("INSERT INTO posts VALUES (1, 2, LOAD_FILE('/etc/passwd'));", "has an expression in place of a value")]
    [InlineData("INSERT INTO posts SELECT * FROM other;", "is filled without VALUES")]
    [InlineData("INSERT INTO posts VALUES (1, 2, 'a') INSERT INTO posts VALUES (2, 2, 'b');", "has other text between its rows")]
    [InlineData("INSERT INTO posts (`m\u001B[0m`) VALUES (1);", "has no column m?[0m")]
    [InlineData("INSERT INTO likes VALUES (1);", "without --no-create-info")]
    [InlineData("INSERT INTO posts VALUES (1, 2, 'a'); DELETE FROM posts;", "is changed after it was filled")]
    [InlineData("INSERT INTO posts VALUES (1, 2, 'a'); CREATE TABLE posts (id int);", "is created a second time")]
    [InlineData("INSERX INTO posts VALUES (1, 2, 'a');", "line 2: \"INSERX\" starts no statement")]
    [InlineData("SET NAMES sjis;", "has the character set sjis. Make the dump in UTF-8")]
    [InlineData("PRAGMA foreign_keys=OFF;", "is from SQLite")]
    public void What_cannot_be_read_is_named(string sql, string message) =>
        Assert.Contains(message, _folder.Error(SmallDumps.Tables() + sql), StringComparison.Ordinal);

    [Theory]
    [InlineData(
        "CREATE TABLE wp_users (a int); CREATE TABLE wp_terms (a int);",
        "tables wp_users, wp_terms. The import reads dumps of Small"
    )]
    [InlineData("CREATE TABLE f_users (a int); CREATE TABLE f_config (a int);", "or incomplete, and lacks these tables: f_posts.")]
    [InlineData("-- nothing", "contains no tables")]
    [InlineData("<html>", "is not an SQL dump")]
    [InlineData("", "is empty")]
    public void An_unknown_dump_is_described(string sql, string message) =>
        Assert.Contains(message, _folder.Error(sql), StringComparison.Ordinal);

    [Theory]
    [InlineData("mysqldump", "-- MariaDB dump ", "-- Dump completed")]
    [InlineData("phpMyAdmin", "START", "COMMIT;")]
    [InlineData("pg_dump", "-- PostgreSQL database dump", "-- PostgreSQL database dump complete")]
    public void Every_cut_between_header_and_trailer_is_noticed(string tool, string header, string trailer)
    {
        var sql = Bytes(SmallDumps.All[tool]);
        var (first, last) = (sql.AsSpan().IndexOf(Bytes(header)), sql.AsSpan().IndexOf(Bytes(trailer)));
        for (var length = first + header.Length; length < last + trailer.Length; length += Step)
            Assert.Contains("is cut off", _folder.Error(sql[..length]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("INSERT INTO posts VALUES (1, 2, 'a')", "it ends in line 2, inside a statement")]
    [InlineData("INSERT INTO log VALUES ('a;", "inside a text in quotes")]
    [InlineData("COPY posts (id) FROM stdin;\n1\n", "inside the rows of a table")]
    [InlineData("LOCK TABLES posts WRITE;", "\"UNLOCK TABLES\" is missing")]
    [InlineData("/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;", "is missing at its end")]
    public void A_cut_is_noticed_in_a_dump_without_comments(string sql, string message) =>
        Assert.Contains(message, _folder.Error(SmallDumps.Tables() + sql), StringComparison.Ordinal);

    [Fact]
    public void Reading_reports_progress_and_can_be_interrupted()
    {
        var rows = string.Join(',', Enumerable.Range(0, 20_000).Select(id => $"({id},1,'some text')"));
        var path = _folder.Save(Bytes($"{SmallDumps.Tables()}INSERT INTO posts VALUES {rows};"));
        List<double> parts = [];
        using (var file = DumpFile.Read(path, Layouts, progress: parts.Add))
            Assert.Equal("20000", file.Dump.Value("SELECT COUNT(*) FROM posts"));
        Assert.Equal(parts.Order(), parts);
        Assert.True(parts[0] < 0.5 && parts[^1] == 1);

        using var cancel = new CancellationTokenSource();
        Assert.Throws<OperationCanceledException>(() => DumpFile.Read(path, Layouts, progress: _ => cancel.Cancel(), cancel: cancel.Token));
    }
}
