using System.Globalization;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Acts;

/// <summary>A row, who wrote it with which right, and what their node had seen (docs/adr/0069-held-grants.md).</summary>
public sealed record Act(NewRow Row)
{
    /// <summary>The job that holds grants back. It is also the <see cref="Role"/> of its acts.</summary>
    public const string Holding = "held grants";

    /// <summary>The reason of the decisions of <see cref="Holding"/>.</summary>
    public const string HoldingReason = "takes back what a revoked right has granted";

    /// <summary>The <see cref="Subject"/> of a change that can concern any account, and the <see cref="Source"/> of what it can
    /// end.</summary>
    public static readonly Guid Anybody = ValidId.First;

    public Guid Id { get; init; }

    public long Origin { get; init; }

    /// <summary>In whose name it was done; null for the board itself.</summary>
    public Guid? Account { get; init; }

    /// <summary>A token, an invitation, or the lowest id at the start of a session.</summary>
    public Guid? Credential { get; init; }

    /// <inheritdoc cref="Actor.Maker"/>
    public Guid? Maker { get; init; }

    /// <summary><see cref="Actor.Source"/>, or <see cref="Anybody"/>.</summary>
    public Guid? Source { get; init; }

    /// <inheritdoc cref="Actor.Role"/>
    public string Role { get; init; } = "";

    /// <summary>The account or credential whose rights the row changes.</summary>
    public Guid? Subject { get; init; }

    /// <summary>The row can allow more than the one that it replaces.</summary>
    public bool Gives { get; init; }

    /// <summary>The row can end a right with which others are given.</summary>
    public bool Takes { get; init; }

    /// <summary>It needs a turn, and what its node had seen.</summary>
    public bool ChangesRights => Gives || Takes || Role == Holding;

    /// <summary>Counts the writes of its origin that change rights. Unlike ids, it depends on no clock.</summary>
    public long Turn { get; init; }

    /// <summary>The highest turn that the node had of each origin, its own included.</summary>
    public IReadOnlyDictionary<long, long> Seen { get; init; } = new Dictionary<long, long>();

    /// <summary>The property of a decision, or the table of another row.</summary>
    public string Kind => Row.Table == CoreTables.Decision ? (string)Row["property"]! : Row.Table.Name;

    /// <summary>The value of a decision; empty for other rows.</summary>
    public string Value => Row.Table == CoreTables.Decision ? (string)Row["value"]! : "";

    /// <summary>The subjects on whose rights it depends.</summary>
    public IEnumerable<Guid> Basis => new[] { Account, Credential, Maker, Source }.OfType<Guid>().Distinct();

    /// <summary>Reads <see cref="Seen"/>. Invalid parts are left out.</summary>
    public static Dictionary<long, long> TurnsIn(string text)
    {
        var turns = new Dictionary<long, long>();
        foreach (var part in text.Split(' '))
            if (part.Split(':') is [var first, var second] && long.TryParse(first, out var origin) && long.TryParse(second, out var turn))
                turns[origin] = turn;
        return turns;
    }

    /// <summary>The <see cref="Credential"/> of a row that begins or ends a session.</summary>
    public static Guid SessionOf(NewRow row)
    {
        var began = Math.Clamp(
            Convert.ToInt64(row["began_at"], CultureInfo.InvariantCulture),
            0,
            Uuid7.LatestTime.ToUnixTimeMilliseconds()
        );
        return Uuid7.LowestAt(DateTimeOffset.FromUnixTimeMilliseconds(began));
    }

    /// <summary>The other act was on this one's node before it, or is of the same write.</summary>
    public bool Saw(Act other) => Seen.GetValueOrDefault(other.Origin) >= other.Turn;

    public NewRow ToRow(Guid id)
    {
        var seen = string.Join(' ', Seen.Select(turn => $"{turn.Key}:{turn.Value}"));
        return new(
            id,
            CoreTables.Act,
            [Row.Table.Name, Row.Id, Account, Credential, Maker, Source, Role, Subject, Gives, Takes, Turn, seen]
        );
    }
}

/// <summary>The state of a grant that was made with a revoked right. The latest row of an act counts.</summary>
/// <param name="Cause">The act that took the right, or the held one that gave it.</param>
public sealed record NewHold(Guid Id, Guid Act, string State, Guid Cause) : NewRow(Id, CoreTables.HeldGrant, [Act, State, Cause])
{
    public const string Held = "held",
        Confirmed = "confirmed",
        Discarded = "discarded";

    /// <summary>In the first row of a grant: its subject, whose own grants are in doubt now.</summary>
    public Guid? Holder { get; init; }
}
