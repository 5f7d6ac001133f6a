using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Files;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>files move</c>: checks the members, sets the store for new files, and lets a board move the others.</summary>
internal static class FilesVerb
{
    private const string ToDatabase = "database";

    /// <summary>A server has each byte in its table and in its binary log.</summary>
    private const int CopiesOnDisk = 2;

    /// <summary>The number of attempts in a row that may move nothing.</summary>
    private const int MaxAttempts = 3;

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(1),
        Pause = TimeSpan.FromSeconds(3);

    public static Command Create()
    {
        var store = new Argument<string>("STORE") { Description = "s3 or database" };
        store.AcceptOnlyFromAmong("s3", ToDatabase);
        var dryRun = RingTargetOptions.DryRunOption();
        var move = new Command(
            "move",
            "Move all files to the bucket or the database, and verify them. The board stays online. New files go there too."
        )
        {
            store,
            dryRun,
        };
        var options = RingTargetOptions.AddTo(move);
        var board = BoardTargetOptions.AddTo(move, options);
        Examples.Add(
            move,
            ("./connect files move s3", "move them to the bucket; you can interrupt and repeat it"),
            ("./connect files move database --dry-run", "show how much would come back, and what is too large")
        );
        move.SetAction(
            async (parse, cancel) =>
            {
                var (to, isDry) = (parse.GetValue(store)!, parse.GetValue(dryRun));
                var (output, error) = (parse.InvocationConfiguration.Output, parse.InvocationConfiguration.Error);
                var daemon = await options.Connect(parse).AnyDaemonAsync(cancel);
                var members = (await daemon.GetAsync("/v1/settings/files", cancel, Deadline)).Read<FileStoreReport[]>();
                Refuse(FaultsOf(members, to));
                var (url, token) = await board.ReadAsync(parse, cancel);
                using var client = new BoardClient(url, token);
                var result = await RunAsync(client, $"to={to}&dryRun=true", _ => { }, cancel);
                if (to == ToDatabase)
                    Refuse(LacksOfSpace(members, result.Bytes));
                if (!isDry)
                {
                    var change = new SettingsChange(new Dictionary<string, string> { ["files:store"] = to }, NoCheck: true);
                    await daemon.PostAsync("/v1/settings", DaemonJson.Write(change), cancel, Deadline);
                    result = await MoveAsync(client, to, error, cancel);
                }
                if (options.Json(parse))
                    Terminal.WriteJson(output, DaemonJson.Write(result));
                else
                    Write(output, result, to, isDry);
                foreach (var member in members.Where(member => to == ToDatabase && member.FreeBytes is null))
                    await error.WriteLineAsync(
                        $"The free space of {member.Node} was not checked, because it has no database:dataFolder.",
                        CancellationToken.None
                    );
                return result.Left == 0 ? ExitCodes.Done : ExitCodes.Failed;
            }
        );
        var command = new Command("files", "Move the contents of files between the database and the bucket.") { move };
        Examples.Add(command, ("./connect files move s3", "move all files to the bucket"));
        return command;
    }

    /// <summary>Why these members cannot take part in a move.</summary>
    internal static IEnumerable<string> FaultsOf(FileStoreReport[] members, string to)
    {
        if (members.All(member => member.Bucket.Length == 0))
            return ["The ring has no bucket. Set one: connect settings set files:bucket=NAME files:accessKey=KEY"];
        return
        [
            .. members.Where(member => member.Fault is not null).Select(member => $"{member.Node}: {member.Fault}."),
            .. members
                .Where(member => (member.OwnStore ?? to) != to)
                .Select(member => $"{member.Node} has its own files:store. Remove it from its node.json or its environment."),
            .. members
                .Select(member => member.Bucket.Split('/')[^1])
                .Where(name => name.Length > 0)
                .Distinct()
                .Skip(1)
                .Take(1)
                .Select(name => $"Only some members use the bucket {name}. 'connect settings' names those with values of their own."),
        ];
    }

    internal static IEnumerable<string> LacksOfSpace(FileStoreReport[] members, long bytes) =>
        members
            .Where(member => bytes > 0 && member.FreeBytes < bytes * CopiesOnDisk)
            .Select(member =>
                $"{member.Node} has room for {Size(Math.Max(0, member.FreeBytes ?? 0))}, but needs {Size(bytes * CopiesOnDisk)} for "
                + "the files and their binary logs. Enlarge its disk."
            );

    private static void Refuse(IEnumerable<string> faults)
    {
        if (string.Join('\n', faults) is { Length: > 0 } all)
            throw new RefusedException($"Nothing was moved.\n{all}");
    }

    private static async Task<MoveProgress> MoveAsync(BoardClient client, string to, TextWriter error, CancellationToken cancel)
    {
        var progress = new MoveProgress();
        await TransferDisplay.RunAsync(
            error,
            "Moving",
            "MB",
            () => Shown(Volatile.Read(ref progress)),
            () => RunAsync(client, $"to={to}", now => Volatile.Write(ref progress, now), cancel)
        );
        return progress;
    }

    private static Transferred Shown(MoveProgress at)
    {
        var bytes = at.MovedBytes + at.MovingBytes;
        return new(bytes > 0 ? (double)bytes / at.Bytes : null, (long)Math.Round(bytes / 1e6));
    }

    /// <summary>Repeats the request after a failure. Through the load balancer it then reaches another node.</summary>
    /// <param name="show">Gets the sum of all attempts.</param>
    private static async Task<MoveProgress> RunAsync(BoardClient client, string query, Action<MoveProgress> show, CancellationToken cancel)
    {
        var sum = new MoveProgress();
        for (var attempt = 1; ; attempt++)
        {
            var earlier = sum;
            using var answer = await client.OpenAsync(HttpMethod.Post, $"/api/v1/files/move?{query}", cancel);
            using var line = new MemoryStream();
            try
            {
                await client.CopyAsync(answer, Stream.Null, bytes => Take(bytes.Span), cancel);
            }
            catch (Exception e) when (e is DaemonUnreachableException or IOException)
            {
                sum = sum with { Fault = "The connection to the board has ended." };
            }
            if (sum.Done)
                return sum;
            if (sum.Moved > earlier.Moved)
                attempt = 0;
            if (attempt == MaxAttempts)
                throw new RefusedException($"The move has stopped. {sum.Fault} No file is lost. Run the command again to continue.");
            await Task.Delay(Pause, cancel);

            void Take(ReadOnlySpan<byte> bytes)
            {
                for (; bytes.IndexOf((byte)'\n') is >= 0 and var end; bytes = bytes[(end + 1)..])
                {
                    line.Write(bytes[..end]);
                    sum = Sum(earlier, JsonNode.Parse(line.ToArray())!.Read<MoveProgress>());
                    line.SetLength(0);
                    show(sum);
                }
                line.Write(bytes);
            }
        }
    }

    private static MoveProgress Sum(MoveProgress earlier, MoveProgress now) =>
        now with
        {
            Contents = earlier.Moved + now.Contents,
            Bytes = earlier.MovedBytes + now.Bytes,
            Moved = earlier.Moved + now.Moved,
            MovedBytes = earlier.MovedBytes + now.MovedBytes,
        };

    private static void Write(TextWriter output, MoveProgress result, string to, bool isDry)
    {
        var store = to == ToDatabase ? "the database" : "the bucket";
        output.WriteLine(
            isDry
                ? $"{result.Contents} contents with {Size(result.Bytes)} would move to {store}. Nothing was changed."
                : $"{result.Moved} contents with {Size(result.MovedBytes)} were moved to {store} and verified. New files go there too."
        );
        if (result.Left > 0)
            output.WriteLine($"{result.Left} cannot be moved:");
        foreach (var left in result.Named)
        {
            var name = left.File is { } file ? $"/f/{file}" : $"the content {left.Content}";
            output.WriteLine($"  {name}, {Size(left.Bytes)}: {left.Reason}");
        }
    }

    private static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:N1} MB");
}
