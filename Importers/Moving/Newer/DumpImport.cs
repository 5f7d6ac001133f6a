using System.Globalization;
using Connect.Importers.Forums;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Moving;

namespace Connect.Importers.Moving.Newer;

/// <summary>Sends a dump to a board: all of it the first time, and later what has changed (docs/use/moving-day.md). The board has all that
/// the next run needs, so the command can end at any point.</summary>
internal sealed class DumpImport
{
    /// <summary>The limit of the board for the address of a forum, in characters.</summary>
    private const int MaxAddress = 300;

    private readonly IOldForum _forum;
    private readonly MoveOptions _options;
    private readonly EarlierImports _earlier;
    private readonly ForumLedger _ledger;
    private readonly DumpSurvey _survey;
    private readonly ChangeSender _sender;
    private readonly ImportReport _report;
    private readonly ChangeCounts _counts = new();

    public DumpImport(BoardClient board, IOldForum forum, MoveOptions options, EarlierImports earlier, ImportReport report)
    {
        (_forum, _options, _earlier, _report, _ledger) = (forum, options, earlier, report, new(forum, earlier));
        (_survey, _sender) = (new(forum, _ledger, earlier), new(board, _ledger.Forum, options.IsDryRun, report, _counts));
    }

    /// <summary>What a repeated import changes; null for a first one.</summary>
    public IReadOnlyList<ChangeCount>? Changes => _earlier.Dumps.Count > 0 ? _counts.All : null;

    /// <summary>False if the dump has no secret for <see cref="ForumKeys"/>.</summary>
    public bool HasKey => _ledger.Keys.All.Count > 0;

    /// <summary>Null for a first import.</summary>
    public StoredFiles? Files => _earlier.Dumps.Count > 0 ? new(_earlier, _ledger) : null;

    /// <summary>Null for a first import.</summary>
    public StoredRights? Rights => _earlier.Dumps.Count > 0 ? _survey.Rights : null;

    /// <inheritdoc cref="DumpSurvey.Known"/>
    public Guid? Known(string type, string key) => _survey.Known(type, key);

    /// <summary>Call it before <see cref="Known"/>.</summary>
    public void Prepare(CancellationToken cancel)
    {
        if (_earlier.Dumps.Count > 0)
            _survey.Read(_options, cancel);
    }

    /// <param name="send">Imports objects. It returns false if the board has refused one.</param>
    /// <returns>False if the board refused something that protects content, so that no content was sent.</returns>
    /// <exception cref="UsageException">The dump seems to be older than an earlier one, or incomplete. Nothing was written.</exception>
    public Task<bool> RunAsync(ForumSource source, Func<IEnumerable<MovedObject>, Task<bool>> send, CancellationToken cancel)
    {
        var address = (_options.OldUrl ?? _forum.Address) is { IsAbsoluteUri: true } url
            ? $"{url.Scheme}://{url.IdnHost}{url.AbsolutePath}"
            : "";
        var times = _forum
            .People()
            .Select(person => person.Joined)
            .Concat([Uuid7.TimeOf(source.Ids.Latest), _forum.LastActivity ?? default]);
        var time = times.Where(t => t <= _options.Now).Append(DateTimeOffset.UnixEpoch).Max();
        var dump = new EarlierDump(address.Length > MaxAddress ? "" : address, time.ToUnixTimeMilliseconds(), 0);
        return _earlier.Dumps.Count == 0 ? FirstAsync(source, dump, send, cancel) : AgainAsync(source, dump, send, cancel);
    }

    private static string Shown(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private async Task<bool> FirstAsync(
        ForumSource source,
        EarlierDump dump,
        Func<IEnumerable<MovedObject>, Task<bool>> send,
        CancellationToken cancel
    )
    {
        await _sender.RecordAsync(_forum.Program, dump, cancel);
        if (!await send(_ledger.KeyObjects.Concat(_ledger.WithAddresses(source.Protections()))))
            return false;
        await send(_ledger.WithAddresses(source.Content()));
        await _sender.RecordAsync(_forum.Program, dump with { Fingerprint = _ledger.Fingerprint }, cancel);
        return true;
    }

    private async Task<bool> AgainAsync(
        ForumSource source,
        EarlierDump dump,
        Func<IEnumerable<MovedObject>, Task<bool>> send,
        CancellationToken cancel
    )
    {
        var last = _earlier.Dumps[^1];
        if (!_options.IsNewest)
        {
            CheckAge(Math.Max(dump.Time, _survey.Latest.ToUnixTimeMilliseconds()), last);
            _survey.CheckComplete();
            dump = dump with { Time = Math.Max(dump.Time, last.Time) };
        }
        using var differences = new DumpDifferences(_ledger, _earlier, _survey.Withheld, _counts)
        {
            IsRelinked = text =>
                _survey.LinksToNewNote(text) || (source.Reopened.Count > 0 && text.Contains("/c/", StringComparison.Ordinal)),
        };
        await Task.Run(() => differences.Read(source, cancel), cancel);
        dump = dump with { Fingerprint = _ledger.Fingerprint };
        var wasReplaced = last.Fingerprint != dump.Fingerprint && _earlier.Dumps.Exists(other => other.Fingerprint == dump.Fingerprint);
        if (wasReplaced && differences.HasChanges && dump.Time == last.Time && !_options.IsNewest)
            throw Older("It was imported before, and another dump after it.");
        // After an interruption, the dump is still newer than those before it.
        var isNewer =
            _options.IsNewest
            || !(_earlier.Dumps.FindLast(d => d.Fingerprint != 0 && d.Fingerprint != dump.Fingerprint)?.Time >= dump.Time);
        if (dump != last)
            await _sender.RecordAsync(_forum.Program, dump, cancel);
        _report.Known += differences.Unchanged;
        if (!await send(_ledger.KeyObjects) || !await ApplyAsync(differences, isNewer, source.Reopened, send, cancel))
            return false;
        var opened = source.Closed.Subjects.Where(_ => _options.Opening == Opening.Now);
        var changes = opened.Select(id => new CountedChange("channels and groups opened", new(ForumChange.Open) { Row = id }));
        await _sender.SendAsync(changes, true, null, cancel);
        return true;
    }

    /// <summary>All that allows less comes first.</summary>
    private async Task<bool> ApplyAsync(
        DumpDifferences differences,
        bool isNewer,
        IReadOnlySet<(Guid Channel, string Property)> reopened,
        Func<IEnumerable<MovedObject>, Task<bool>> send,
        CancellationToken cancel
    )
    {
        using var wider = new Spool<CountedChange>();
        foreach (var step in Enum.GetValues<ChangeStep>().Where(step => step < ChangeStep.Move))
        {
            await _sender.SendAsync(differences[step].Read().Where(change => !IsReopened(change)), false, isNewer ? wider : null, cancel);
            if (step == ChangeStep.Audience)
                await _sender.SendAsync(differences[step].Read().Where(IsReopened), false, wider, cancel);
        }
        var isProtected = await send(differences.Protections.Read());
        await _sender.SendAsync(differences[ChangeStep.Move].Read(), isNewer && isProtected, null, cancel);
        if (!isProtected)
            return false;
        foreach (var change in isNewer ? [] : differences.Reversals.Read())
            _counts.Add(change.What, ChangeCounts.NotNewer);
        foreach (var changes in new[] { isNewer ? differences.Reversals.Read() : [], differences[ChangeStep.Restore].Read() })
            await _sender.SendAsync(changes, isNewer, null, cancel);
        await _sender.SendAsync(wider.Read(), true, null, cancel);
        await send(differences.Content.Read());
        await _sender.SendAsync(differences[ChangeStep.Avatar].Read(), isNewer, null, cancel);
        return true;

        bool IsReopened(CountedChange change) =>
            change.Change.Item is { } item
            && (string?)item["type"] == "decision"
            && reopened.Contains(((Guid)item["subject"]!, (string)item["property"]!));
    }

    private static void CheckAge(long time, EarlierDump last)
    {
        if (time < last.Time)
            throw Older($"Its latest activity was at {Shown(time)}, and that of the last import at {Shown(last.Time)}.");
    }

    private static UsageException Older(string why) =>
        new(
            $"This dump is older than the last one that was imported from this forum. {why} "
                + "Nothing was changed. To apply it anyway, add --newest."
        );
}
