using Connect.BoardWeb.Data.Settings;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Who has accepted which version of the terms. A version is the id of a text in <see cref="AppearanceTexts"/>.</summary>
public sealed class Consents(BoardDatabase database, DecisionReader decisions)
{
    private const int MaxVersions = 30;

    /// <summary>The version that an account has accepted last; null if there is none.</summary>
    public static Guid? VersionOf(SubjectState account) => VersionIn(account.Text(NewcomerKinds.Consent));

    /// <summary>The latest first.</summary>
    public async Task<List<(Guid Version, DateTimeOffset At)>> OfAsync(Guid account, CancellationToken cancel) =>
        [
            .. (
                from consent in await decisions.HistoryAsync(account, NewcomerKinds.Consent, cancel)
                let version = VersionIn(consent.Value)
                where version is not null
                select (version.GetValueOrDefault(), consent.At)
            )
                .Reverse()
                .Take(MaxVersions),
        ];

    /// <summary>The versions that somebody has accepted, the latest first.</summary>
    public async Task<List<(Guid Version, int People)>> CountAsync(CancellationToken cancel)
    {
        var sql = $"""
            SELECT value, COUNT(DISTINCT subject_id) FROM decision WHERE property = '{NewcomerKinds.Consent}' AND {ValidId.Is("id")}
            GROUP BY value ORDER BY value DESC LIMIT {MaxVersions}
            """;
        var rows = await database.ReadAsync(c => c.Query<(string Value, long People)>(sql), cancel);
        return [.. rows.Where(row => VersionIn(row.Value) is not null).Select(row => (Guid.Parse(row.Value), (int)row.People))];
    }

    private static Guid? VersionIn(string? value) => Guid.TryParse(value, out var id) && id <= ValidId.Last ? id : null;
}
