using System.Data.Common;
using Connect.Node.Database;
using Dapper;

namespace Connect.Node.Decisions;

/// <summary>Says what stored decisions have done. The default schema of the connection must be the board's.</summary>
public static class DecisionEffects
{
    /// <summary>The number of ids in one query.</summary>
    private const int AtOnce = 500;

    /// <summary>Compares each decision with the one that it has replaced. Ids without a row are left out.</summary>
    public static Dictionary<Guid, Effect> Of(DbConnection connection, IEnumerable<Guid> ids) =>
        Read(connection, ids).ToDictionary(row => row.Id, row => Compare(connection, row, row.Before));

    /// <summary>The decisions that can allow more than there would be without them, so that a repair holds them back. One that takes
    /// back only a part of such a grant is a grant too.</summary>
    public static IReadOnlyCollection<Guid> Granting(DbConnection connection, IEnumerable<Guid> ids)
    {
        var valueWithout = new Dictionary<Guid, string?>();
        foreach (var row in Read(connection, ids))
        {
            var standing = row.Replaced is { } replaced ? valueWithout.GetValueOrDefault(replaced, row.Before) : null;
            if (Compare(connection, row, standing).HasFlag(Effect.Grants) || MayLiftUnseen(row))
                valueWithout[row.Id] = standing;
        }
        return valueWithout.Keys;
    }

    /// <summary>A decision that changes nothing here can replace a stricter one which this server lacks.</summary>
    private static bool MayLiftUnseen(Row row) =>
        DecisionKinds.ValuesOf(row.Property) is { Strictest: { } strictest } values
        && values.EffectOf(row.Before, row.Value) == Effect.None
        && values.EffectOf(null, row.Value) != Effect.Restricts
        && values.EffectOf(strictest, row.Value) == Effect.Grants;

    /// <summary>The effect of a move depends on the readers that both channels have now.</summary>
    private static Effect Compare(DbConnection connection, Row row, string? before)
    {
        var effect = DecisionKinds.EffectOf(row.Property, before, row.Value);
        if (row.Property == ChannelKinds.Audience && effect == Effect.Both)
            return AudienceValues.OfChannel.EffectOf(Resolved(connection, before ?? ""), Resolved(connection, row.Value));
        if (row.Property != TopicKinds.Channel || effect == Effect.None)
            return effect;
        before ??= connection.ExecuteScalar<string?>("SELECT HEX(channel_id) FROM topic WHERE id = @Subject", new { row.Subject });
        return (AudienceOf(connection, before), AudienceOf(connection, row.Value)) is ({ } from, { } to)
            ? AudienceValues.OfMove(Resolved(connection, from), Resolved(connection, to))
            : effect;
    }

    /// <summary>An audience without its parent, if that one names nobody and so can be compared.</summary>
    private static string Resolved(DbConnection connection, string audience)
    {
        var (own, parent) = AudienceValues.Parse(audience);
        if (AudienceOf(connection, parent?.ToString()) is not (("" or AudienceValues.Everybody or AudienceValues.Members) and var above))
            return audience;
        return AudienceValues.Plain.EffectOf(above, own) == Effect.Grants ? above : own;
    }

    /// <summary>Null if the server lacks the channel.</summary>
    private static string? AudienceOf(DbConnection connection, string? channel) =>
        Guid.TryParse(channel, out var id)
            ? connection.ExecuteScalar<string?>(
                $"""
                SELECT COALESCE((SELECT d.value FROM decision d FORCE INDEX (by_subject)
                  WHERE d.subject_id = c.id AND d.property = '{ChannelKinds.Audience}' AND {ValidId.Is("d.id")}
                  ORDER BY d.id DESC LIMIT 1), '')
                FROM channel c WHERE c.id = @id
                """,
                new { id = Uuid7.ToBytes(id) }
            )
            : null;

    /// <summary>Oldest first.</summary>
    private static IEnumerable<Row> Read(DbConnection connection, IEnumerable<Guid> ids)
    {
        const string Sql = """
            SELECT x.id, x.subject_id, x.property, x.value, x.author_id, b.id, b.value, b.author_id
            FROM decision x LEFT JOIN decision b ON b.id = (SELECT MAX(e.id) FROM decision e FORCE INDEX (by_subject)
              WHERE e.subject_id = x.subject_id AND e.property = x.property AND e.id < x.id)
            WHERE x.id IN @ids ORDER BY x.id
            """;
        foreach (var some in ids.Distinct().Order().Select(id => Uuid7.ToBytes(id)).Chunk(AtOnce))
        {
            var rows = connection.Query<(byte[], byte[], string, string, byte[], byte[]?, string, byte[])>(Sql, new { ids = some });
            foreach (var (id, subject, property, value, author, replaced, before, beforeBy) in rows)
            {
                var row = new Row(Uuid7.FromBytes(id), subject, property, Meant(value, author));
                yield return replaced is null ? row : row with { Replaced = Uuid7.FromBytes(replaced), Before = Meant(before, beforeBy) };

                string Meant(string stored, byte[] by) =>
                    by.SequenceEqual(subject) ? DecisionKinds.ValuesOf(property).IfOwn(stored) : stored;
            }
        }
    }

    private sealed record Row(Guid Id, byte[] Subject, string Property, string Value, Guid? Replaced = null, string? Before = null);
}
