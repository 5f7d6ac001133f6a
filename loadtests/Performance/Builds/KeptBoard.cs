using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Syntax;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>A stopped node with a generated board and its search index, and the CSV files with which scenarios use it. Measurements run
/// on copies, so it never changes.</summary>
internal sealed partial record KeptBoard(string Folder, Engine Engine, BoardSize Size)
{
    /// <summary>Members are the most active people without a special role. The last people still wait for their approval.</summary>
    private const int FirstMember = BoardRows.Follower + 1,
        NoMembers = 20;

    /// <summary>The rows of texts and of words.</summary>
    private const int Texts = 5000;

    public static string UsualFolder =>
        Path.Combine(
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache
                ? cache
                : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache"),
            "connect/boards"
        );

    /// <summary>The public topics, oldest first.</summary>
    public List<Guid> Topics => [.. File.ReadLines(Path.Combine(Folder, "topics.csv")).Skip(1).Select(Guid.Parse).Order()];

    public int Members => Size.Writers - NoMembers;

    /// <summary>Generates the board, unless an earlier run has done so. That needs root.</summary>
    /// <param name="boards">The folder of all kept boards.</param>
    /// <param name="build">The oldest one that will open it.</param>
    public static async Task<KeptBoard> OpenAsync(
        string boards,
        Build build,
        Engine engine,
        BoardSize size,
        int port,
        CancellationToken cancel
    )
    {
        var statements = string.Concat(new BoardRows(size, DateTimeOffset.UnixEpoch).Statements());
        var rows = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(statements)), 0, 4);
        var name = $"{engine}-{size.Posts}-{rows}-{build.Key}".ToLowerInvariant();
        var kept = new KeptBoard(Path.GetFullPath(Path.Combine(boards, name)), engine, size);
        if (Directory.Exists(kept.Folder))
            return kept;
        Console.WriteLine($"Generating {size.Posts:n0} posts and their search index, once: {kept.Folder}");
        var draft = kept with { Folder = $"{kept.Folder}.{Guid.NewGuid():N}" };
        Directory.CreateDirectory(draft.Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            await draft.GenerateAsync(build, port, cancel);
            if (!Directory.Exists(kept.Folder))
                Directory.Move(draft.Folder, kept.Folder);
            return kept;
        }
        finally
        {
            if (Directory.Exists(draft.Folder))
                Directory.Delete(draft.Folder, recursive: true);
        }
    }

    /// <summary>Fills an empty folder with the node. It gets the ports of a ring on <paramref name="port"/> at its start.</summary>
    public async Task CopyToAsync(string folder, int port, CancellationToken cancel)
    {
        await SystemProgram.RunAsync("cp", cancel, "-a", Path.Combine(Folder, "ring/."), folder);
        var file = Path.Combine(folder, "ring.json");
        var ring = JsonNode.Parse(await File.ReadAllTextAsync(file, cancel))!;
        ring["port"] = port;
        await File.WriteAllTextAsync(file, ring.ToJsonString(), cancel);
    }

    /// <summary>Reads a scenario with the CSV files of this board, and with no more people than it has members.</summary>
    /// <param name="people">Replaces their number in the text.</param>
    /// <param name="run">Each run on a node gets the topics in another order, so that it does not begin with cached ones.</param>
    /// <exception cref="MeasurementException">The scenario has a mistake.</exception>
    public ScenarioFile Read(string text, int? people, Build build, int run = 0)
    {
        text = People().Replace(text, count => $"{Math.Min(people ?? int.Parse(count.Value), Members)}");
        var folder = Directory.CreateTempSubdirectory("connect-scenario-").FullName;
        var file = Path.Combine(folder, "scenario.yaml");
        try
        {
            foreach (var data in Directory.GetFiles(Folder, "*.csv"))
                File.Copy(data, Path.Combine(folder, Path.GetFileName(data)));
            var topics = File.ReadAllLines(Path.Combine(folder, "topics.csv"));
            new Random(run).Shuffle(topics.AsSpan(1));
            File.WriteAllLines(Path.Combine(folder, "topics.csv"), topics);
            File.WriteAllText(file, build.PagesReportReading ? text : ReportOfReading().Replace(text, ""));
            return ScenarioFile.Read(file);
        }
        catch (ScenarioFileException e)
        {
            throw new MeasurementException(e.Message.Replace(folder + "/", "", StringComparison.Ordinal), e);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [GeneratedRegex(@"(?<=^people: )[0-9]{1,9}\b", RegexOptions.Multiline)]
    private static partial Regex People();

    [GeneratedRegex(@"^ *- [&*]seen\b.*", RegexOptions.Multiline)]
    private static partial Regex ReportOfReading();

    private async Task GenerateAsync(Build build, int port, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing { Environment = build.Environment };
        var ring = await temporary.StartAsync(Engine, 1, port, cancel);
        using var board = new MeasuredBoard(ring, Size);
        await board.FillAsync(cancel);
        WriteData(board, await board.AddPasswordsAsync(FirstMember + Members, cancel));
        var (index, file) = (new ReleaseIndex(build.Folder), Path.Combine(Folder, "search.db"));
        if (index.CanBeWritten && !Size.HasEnglishTexts)
        {
            await index.WriteAsync(board, file, cancel);
            await index.CopyAsync(board, file, ring, board.Node, cancel);
            File.Delete(file);
        }
        else
            ReleaseIndex.Delete(board.Node);
        // So each copy of the server loads all pages at its start.
        await board.SqlAsync(c => c.Execute("SET GLOBAL innodb_buffer_pool_dump_pct = 100"), cancel);
        await temporary.StopAsync(cancel);
        await SystemProgram.RunAsync("cp", cancel, "-a", ring.Folder, Path.Combine(Folder, "ring"));
    }

    private void WriteData(MeasuredBoard board, string password)
    {
        var random = new Random(1);
        var (text, topics, rows) = (new GeneratedText(random), board.Samples.Topics.ToArray(), Enumerable.Range(0, Texts));
        random.Shuffle(topics);
        var members = Enumerable.Range(FirstMember, Members);
        Write("members.csv", "name,password,id", members.Select(n => $"person{n},{password},{board.Samples.People[n]}"));
        Write("tokens.csv", "token", [board.TokenOf(0)]);
        Write("topics.csv", "id", topics.Select(id => $"{id}"));
        // People do not search for the hundred most usual words.
        Write("posts.csv", "title,text,word", rows.Select(n => $"{text.Sentence(6)},{text.Sentence(10 + (n % 70))},{Word(100, 6000)}"));
        Write("words.csv", "common,other,usual,rare", rows.Select(_ => $"{Word(0, 40)},{Word(0, 40)},{Word(0, 3000)},{Word(3000, 6000)}"));

        string Word(int from, int to) => GeneratedText.WordAt(random.Next(from, to));

        void Write(string name, string head, IEnumerable<string> lines) =>
            File.WriteAllLines(Path.Combine(Folder, name), lines.Prepend(head));
    }
}
