using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node;

namespace Connect.Importers.Moving;

/// <summary>Imports a forum into a board.</summary>
internal sealed class ForumMove(BoardClient board, IOldForum forum, MoveOptions options)
{
    private volatile ForumSource? _source;
    private DumpImport? _import;

    public MoveTally Tally { get; } = new();

    /// <summary>What the board has answered.</summary>
    public ImportReport Report { get; } = new();

    /// <summary>The board refused something that protects content, so no content was sent.</summary>
    public bool IsStopped { get; private set; }

    /// <inheritdoc cref="DumpImport.Changes"/>
    public IReadOnlyList<ChangeCount>? Changes => _import?.Changes;

    /// <inheritdoc cref="ForumSource.Posts"/>
    public (long Found, long Done) Posts => _source?.Posts ?? default;

    /// <summary>Reads the forum and the board, and plans the import. Nothing is written.</summary>
    public async Task PrepareAsync(CancellationToken cancel)
    {
        var present = await PresentBoard.ReadAsync(board, ForumIds.Of(forum), cancel);
        var import = _import = new(board, forum, options, await EarlierImports.ReadAsync(board, ForumIds.Of(forum), cancel), Report);
        await Task.Run(() => import.Prepare(cancel), cancel);
        var source = _source = new ForumSource(forum, options, Tally, import.Known, import.Files) { Rights = import.Rights };
        await Task.Run(() => source.Prepare(present, cancel), cancel);
        if (!import.HasKey && source.HasConversations)
            Tally.Warnings.Add(
                "This dump has no password hash with a salt, so there is no secret key for the digests of its conversations. "
                    + "Administrators of this board could test guesses about their texts and people. Use a dump with the passwords."
            );
    }

    /// <exception cref="UsageException">The dump seems to be older than an earlier one, or incomplete. Nothing was written.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        if (_source is not { } source || _import is null)
            throw new InvalidOperationException("The import is not prepared.");
        IsStopped = !await _import.RunAsync(source, objects => SendAsync(objects, cancel), cancel);
    }

    private async Task<bool> SendAsync(IEnumerable<MovedObject> objects, CancellationToken cancel)
    {
        var lines = new ObjectLines(objects);
        var run = new ImportRun(board) { Items = ImportRun.LargeBatchItems, OpenFile = options.OpenFile };
        await run.RunAsync(lines, Report, !options.IsDryRun, cancel);
        Report.Known = Math.Max(0, Report.Known - lines.Guards);
        return Report.Bad == 0;
    }
}
