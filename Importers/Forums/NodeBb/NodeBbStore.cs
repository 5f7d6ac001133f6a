using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.NodeBb;

/// <summary>NodeBB's hashes, sets and sorted sets, as it keeps them in PostgreSQL. MongoDB can have an entry twice.</summary>
internal sealed class NodeBbStore
{
    /// <summary>The keys with a prefix, up to the same text with the next sign after the colon.</summary>
    private const string Prefixed = "FROM legacy_hash WHERE _key > $1 AND _key < $2";

    /// <summary>Other objects add a colon and a word to the key, as in <c>user:1:settings</c>.</summary>
    private const string Whole = "(instr(substr(_key, length($1) + 1), ':') = 0 OR substr(_key, length($1) + 1, 4) = 'http')";

    private readonly Dump _dump;

    public NodeBbStore(Dump dump)
    {
        _dump = dump;
        dump.Index("legacy_hash", "_key");
        dump.Index("legacy_zset", "_key");
        dump.Index("legacy_set", "_key");
        Config = Find("config", "") ?? NodeBbHash.Empty;
    }

    public NodeBbHash Config { get; }

    public NodeBbHash? Find(string prefix, string id) =>
        _dump.Value("SELECT data FROM legacy_hash WHERE _key = $1", prefix + id) is { } json ? NodeBbHash.Parse(prefix, id, json) : null;

    /// <summary>The objects of a type, such as <c>user:</c>, in the order of their ids.</summary>
    public IEnumerable<NodeBbHash> All(string prefix) =>
        _dump
            .Query(
                $"SELECT DISTINCT _key {Prefixed} AND {Whole} ORDER BY CAST(substr(_key, length($1) + 1) AS INTEGER), _key",
                prefix,
                End(prefix)
            )
            .Select(row => Find(prefix, row.Key("_key")[prefix.Length..]))
            .OfType<NodeBbHash>();

    /// <summary>The objects of a type whose JSON contains a text.</summary>
    public IEnumerable<NodeBbHash> Containing(string prefix, string text) =>
        _dump
            .Query($"SELECT _key, data {Prefixed} AND {Whole} AND instr(data, $3) > 0 GROUP BY 1 ORDER BY 1", prefix, End(prefix), text)
            .Select(row => NodeBbHash.Parse(prefix, row.Key("_key")[prefix.Length..], row.Key("data")));

    public long Count(string prefix) =>
        _dump.Query($"SELECT count(DISTINCT _key) AS n {Prefixed} AND {Whole}", prefix, End(prefix)).Sum(row => row.Number("n"));

    /// <summary>The number of members of all sets whose key has a prefix and a suffix.</summary>
    public long CountMembers(string prefix, string suffix) =>
        _dump
            .Query("SELECT count(*) AS n FROM legacy_set WHERE _key > $1 AND _key < $2 AND _key GLOB $3", prefix, End(prefix), "*" + suffix)
            .Sum(row => row.Number("n"));

    /// <summary>The members of those sets, each with the text between the prefix and the suffix of its key.</summary>
    public IEnumerable<(string Id, string Member)> AllMembers(string prefix, string suffix) =>
        Between("SELECT _key, member FROM legacy_set", prefix, suffix).Select(each => (each.Id, each.Row.Key("member")));

    /// <summary>The same for sorted sets.</summary>
    public IEnumerable<(string Id, string Value, long Score)> AllScored(string prefix, string suffix) =>
        Between("SELECT _key, value, score FROM legacy_zset", prefix, suffix)
            .Select(each => (each.Id, each.Row.Key("value"), NodeBbHash.NumberOf(each.Row.Key("score"))));

    public IEnumerable<(string Value, long Score)> Scored(string key) =>
        _dump
            .Query("SELECT value, score FROM legacy_zset WHERE _key = $1 ORDER BY CAST(score AS REAL), length(value), value", key)
            .Select(row => (Value: row.Key("value"), Score: NodeBbHash.NumberOf(row.Key("score"))))
            .DistinctBy(entry => entry.Value);

    public IEnumerable<string> Sorted(string key) => Scored(key).Select(entry => entry.Value);

    public IEnumerable<string> Set(string key) =>
        _dump
            .Query("SELECT DISTINCT member FROM legacy_set WHERE _key = $1 ORDER BY length(member), member", key)
            .Select(row => row.Key("member"));

    private static string End(string prefix) => prefix[..^1] + ";";

    /// <param name="select">Its first columns are the key and the member.</param>
    private IEnumerable<(string Id, DumpRow Row)> Between(string select, string prefix, string suffix) =>
        _dump
            .Query($"{select} WHERE _key > $1 AND _key < $2 AND _key GLOB $3 GROUP BY 1, 2", prefix, End(prefix), $"{prefix}*{suffix}")
            .Select(row => (row.Key("_key")[prefix.Length..^suffix.Length], row));
}
