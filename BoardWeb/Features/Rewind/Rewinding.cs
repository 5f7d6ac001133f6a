using System.Data.Common;
using System.Security.Claims;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>What a rewind would do.</summary>
/// <param name="Steps">By their state, then the latest first.</param>
/// <param name="Log">The entries of the steps, by id.</param>
public sealed record RewindPreview(Guid Person, DateTimeOffset Since, IReadOnlyList<UndoStep> Steps, Dictionary<Guid, LoggedDecision> Log)
{
    /// <summary>The person's last row. A rewind ends here, whatever they decide after the preview.</summary>
    public Guid Last => Steps.Select(step => step.Latest).Concat(Log.Keys).Append(Guid.Empty).Max();

    /// <summary>Stands for the entries and for the states to return to. It changes if rows arrive late, but not when steps are done, so the
    /// same form can be sent again after a failure.</summary>
    public string Digest
    {
        get
        {
            var lines = Steps.Select(step => step.Target).Concat(Log.Keys.Select(id => $"{id}")).Append("").Distinct();
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var line in lines.Order(StringComparer.Ordinal))
                hash.AppendData(SHA256.HashData(Encoding.UTF8.GetBytes(line)));
            return Convert.ToHexStringLower(hash.GetHashAndReset());
        }
    }
}

/// <summary>Finds what a person has decided. It begins with the log as the user sees it, so it reveals no more than that.</summary>
public sealed class Rewinding(
    ModerationLog log,
    AccountReader accounts,
    BoardDatabase database,
    DecisionReader decisions,
    ChangeFeed feed,
    ActReader acts,
    IEnumerable<IUndoRule> rules
)
{
    /// <summary>The property of the person that records a rewind. Its value is the chosen time. Only for the log.</summary>
    public const string Logged = StaffKinds.Rewind;

    /// <summary>The most entries of one rewind, which holds all of them in memory.</summary>
    public const int MaxEntries = 50_000;

    /// <summary>All who are or were administrators, moderators of the board or of a channel, or owners of a group, by name.</summary>
    public async Task<List<AccountView>> StaffAsync(CancellationToken cancel)
    {
        var ids = await database.ReadAsync(c => DecisionReader.EverWithRole(c, Roles.Moderator, Roles.Administrator), cancel);
        ids.AddRange(await database.ReadAsync(c => EverNamed(c, GroupProperty.OfOwners), cancel));
        ids.AddRange(await database.ReadAsync(EverOfChannels, cancel));
        return [.. (await AccountsAsync(ids, cancel)).OrderBy(account => account.Name, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>Null if there are more than <see cref="MaxEntries"/>.</summary>
    /// <param name="last">The <see cref="RewindPreview.Last"/> of an earlier preview; null for all.</param>
    public async Task<RewindPreview?> PreviewAsync(
        ClaimsPrincipal user,
        Guid person,
        DateTimeOffset since,
        Guid? last,
        CancellationToken cancel
    )
    {
        await feed.LatestAsync(cancel);
        var (from, to) = (Uuid7.LowestAt(since), last ?? ValidId.Last);
        if (await log.OfAsync(user, person, from, to, MaxEntries, cancel) is not { } logged)
            return null;
        // Using an invitation is no decision of staff.
        logged = logged.FindAll(entry => entry.Decision.Property != InvitationTable.Used);
        var entries = logged.ConvertAll(entry => entry.Decision);
        var closed = (await AccountsAsync(entries.Select(entry => entry.Subject), cancel))
            .Where(account => account.IsClosed)
            .Select(account => account.Id)
            .ToHashSet();
        // The ban of a closed account still blocks its names and addresses, and its removal still hides its posts.
        var open = entries.FindAll(entry =>
            entry.Property == Logged
            || (
                (entry.Subject != person || entry.ById != person)
                && (entry.Property is DecisionProperty.Banned or Removal.Property || !closed.Contains(entry.Subject))
            )
        );
        var through = await acts.ThroughAsync(person, from, to, cancel);
        var (scope, steps) = (new UndoScope(user, person, from, to, open, database, decisions) { Through = through }, new List<UndoStep>());
        foreach (var rule in rules)
            steps.AddRange(await rule.ExamineAsync(scope, cancel));
        var known = steps.SelectMany(step => step.Entries, (_, entry) => entry.Id).ToHashSet();
        steps.AddRange(entries.Where(entry => !known.Contains(entry.Id)).Select(entry => UndoStep.Impossible([entry], WhyNot(entry))));
        var ordered = steps.OrderBy(step => step.State).ThenByDescending(step => step.Entries is [.., var entry] ? entry.Id : step.Latest);
        return new(person, since, [.. ordered], logged.ToDictionary(entry => entry.Decision.Id));

        string WhyNot(Decision entry) =>
            entry switch
            {
                { Kind.WhyFinal: { } why } => why.ToText(),
                _ when entry.Subject == person && entry.ById == person => T["Rewind.Not.Own"],
                _ when closed.Contains(entry.Subject) => T["Closing.IsClosed"],
                _ => T["Rewind.Not.Kind"],
            };
    }

    /// <param name="prefix">Of the properties of a list of <see cref="NamedPeople"/>.</param>
    private static List<Guid> EverNamed(DbConnection connection, string prefix) =>
        [.. NamedPeople.Of(DecisionReader.EverDecided(connection, prefix))];

    /// <summary>The accounts and groups that channels have named as moderators, and all who were ever in these groups.</summary>
    private List<Guid> EverOfChannels(DbConnection connection)
    {
        var named = EverNamed(connection, NamedPeople.OfModerators);
        if (named.Count == 0)
            return named;
        var sql = $"SELECT DISTINCT account_id FROM group_member WHERE group_id IN ({string.Join(',', named.Select(id => $"0x{id:N}"))})";
        return [.. named, .. connection.QueryOnce<byte[]>(sql).Select(Ids.Of)];
    }

    private async Task<List<AccountView>> AccountsAsync(IEnumerable<Guid> ids, CancellationToken cancel)
    {
        var found = new List<AccountView>();
        foreach (var some in ids.Distinct().Chunk(UndoScope.ReadAtOnce))
            found.AddRange(await accounts.FindAsync(some, cancel));
        return found;
    }
}
