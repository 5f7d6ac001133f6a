using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Histories.Actions;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories;

/// <summary>The two boards on which people act. The remote one has all rows and writes as one of several origins.</summary>
internal sealed class Writers(Replica there, Replica here, Scene scene, List<string> log) : IAsyncDisposable
{
    private readonly AheadClock _clock = new();

    public HistoryBoard Remote { get; private set; } = null!;

    public HistoryBoard Running { get; private set; } = null!;

    /// <summary>The tables that have got rows.</summary>
    public HashSet<string> Tables { get; } = [];

    /// <summary>False if only the remote board is used from now on. That saves reading all keys twice after each action.</summary>
    public bool CarriesRows { get; set; } = true;

    /// <summary>False if the last action was refused, or could not go on.</summary>
    public bool HasFinishedAction { get; private set; }

    /// <summary>The running board can still make ids that are higher than the remote ones.</summary>
    public bool ClocksAgree => _clock.Ahead < Uuid7.MaxDrift;

    public long RemoteTime => _clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The server id of the running board.</summary>
    public uint OwnOrigin => here.Server.Engine == Engine.MariaDB ? 7u : 9u;

    /// <summary>Creates a new ring with its first people.</summary>
    public async Task StartAsync(Action<IServiceCollection>? changeRunning = null)
    {
        await Task.WhenAll(there.ClearAsync(), here.ClearAsync());
        var (server, file) = (there.Server, Path.Combine(there.Server.Folder, "history-token"));
        await RingCreator.CreateAsync(
            BoardNode.SettingsFor(server, "n1", server.Folder, s => s.Database.Schema = there.Schema),
            file,
            isNew: false
        );
        await here.ApplyAsync(await TakeAsync(there, OwnOrigin));
        await Task.WhenAll(
            Task.Run(async () => Running = await HistoryBoard.StartAsync(server, here.Schema, changeRunning)),
            Task.Run(async () => Remote = await HistoryBoard.StartAsync(server, there.Schema, s => s.AddSingleton(new Uuid7(_clock))))
        );
        var token = (await File.ReadAllTextAsync(file)).Trim();
        await ActAsync(new("Begin", 0, Needs.Order, s => AccountActions.Begin(s, token)), OwnOrigin);
    }

    public void SetRemoteClockAhead(int seconds)
    {
        log.Add($"  -- remote ids are {seconds} s ahead");
        _clock.Ahead = TimeSpan.FromSeconds(seconds);
    }

    /// <returns>The rows that the running board has not got yet; null if the action had nothing to act on.</returns>
    public async Task<List<Row>?> ActAsync(UserAction action, uint origin)
    {
        var isHere = origin == OwnOrigin;
        if (!isHere)
            Remote.Node.Service<WriteBatcher>().Origin = origin;
        Use(isHere ? Running : Remote);
        scene.Touched.Clear();
        scene.Offered.Clear();
        var lines = log.Count;
        scene.ChangeSides = () => Use(Running);
        scene.InsertStray = (table, values) => InsertStrayAsync(isHere ? here : there, origin, table, values);
        try
        {
            await action.RunAsync(scene);
            HasFinishedAction = true;
        }
        catch (NotPossibleException e)
        {
            HasFinishedAction = false;
            if (log.Count == lines)
                return null;
            log[^1] += e.Message;
        }
        if (!CarriesRows)
        {
            await Remote.CatchUpAsync();
            return [];
        }
        var rows = await TakeAsync(there, origin);
        // Its drafts need another key than those that the remote board writes.
        await there.ApplyAsync(await TakeAsync(here, OwnOrigin + 1));
        await scene.Model.NoteReportsAsync(there);
        scene.Model.NoteReaders();
        await Remote.StepAsync();
        return rows;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var board in new[] { Remote, Running }.OfType<HistoryBoard>())
            await board.DisposeAsync();
    }

    /// <summary>Ids follow the order of the actions, as long as the clocks agree.</summary>
    private void Use(HistoryBoard board)
    {
        board.Node.Service<Uuid7>().Observe((board == Remote ? Running : Remote).Node.Service<Uuid7>().Next());
        scene.Board = board;
    }

    private async Task<List<Row>> TakeAsync(Replica replica, uint origin)
    {
        var rows = await replica.TakeAsync(origin);
        Tables.UnionWith(rows.Select(row => row.Table));
        return rows;
    }

    private async Task<Guid> InsertStrayAsync(Replica replica, uint origin, string table, string values)
    {
        await scene.BeforeRequest();
        var seconds = scene.OneOf(10, 110, 3600);
        var id = Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(seconds));
        log.Add($"     {seconds} s ahead: {table} {id} ({values})");
        await replica.ExecuteAsync($"INSERT INTO {table} VALUES (0x{id:N}, {origin}, {values})");
        return id;
    }

    private sealed class AheadClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}
