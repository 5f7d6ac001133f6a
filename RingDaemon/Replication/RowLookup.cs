using System.Data.Common;
using System.Globalization;
using Connect.Node.Database;

namespace Connect.RingDaemon.Replication;

/// <summary>Waits for a position and looks up rows by primary key, in one round trip. The account Peer may read only ids.</summary>
internal sealed class RowLookup(string schema, IEnumerable<RowKey> wanted)
{
    private readonly ILookup<string, Guid> _ids = wanted.ToLookup(row => row.Table, row => row.Id);

    /// <summary>The ids of the rows that exist.</summary>
    public IReadOnlySet<Guid> Found { get; private set; } = new HashSet<Guid>();

    /// <summary>Each batch of writes needs this, so it does without Dapper, which took half of its processor time.</summary>
    /// <param name="wait">The server's function that takes a position and seconds. With 0 seconds, it would wait forever.</param>
    /// <param name="variables">They have a statement of their own, because a single SELECT may read them before the wait.</param>
    /// <returns>The values of the variables after the wait.</returns>
    public string[] After(DbConnection connection, string wait, GtidSet position, TimeSpan timeout, string variables)
    {
        var seconds = Math.Max(0.001, timeout.TotalSeconds).ToString("0.000", CultureInfo.InvariantCulture);
        var questions = _ids.Select(table =>
            $"SELECT id FROM `{schema}`.`{table.Key}` WHERE id IN ({string.Join(',', table.Select(id => $"0x{id:N}"))})"
        );
        using var command = connection.CreateCommand();
        command.CommandText = $"SELECT {wait}(@position, {seconds}); SELECT {variables}; {string.Join(" UNION ALL ", questions)}";
        var parameter = command.CreateParameter();
        (parameter.ParameterName, parameter.Value) = ("@position", position.ToString());
        command.Parameters.Add(parameter);
        using var reader = command.ExecuteReader();
        if (!reader.NextResult() || !reader.Read())
            throw new InvalidOperationException($"The server did not return {variables}.");
        string[] values = [.. Enumerable.Range(0, reader.FieldCount).Select(column => $"{reader[column]}")];
        var found = new HashSet<Guid>();
        while (reader.NextResult())
        while (reader.Read())
            found.Add(Uuid7.FromBytes((byte[])reader[0]));
        Found = found;
        return values;
    }
}
