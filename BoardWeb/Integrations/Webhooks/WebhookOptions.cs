using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>
/// What a webhook gets, and in which format. Options that the table of webhooks cannot hold have their own row. The webhook's row then has
/// no events, and names that row in the fragment of its URL. No release sends to a URL with a fragment, not even a retry.
/// </summary>
/// <param name="Format">One of <see cref="WebhookFormat"/>.</param>
/// <param name="Channels">Empty for all.</param>
/// <param name="Tags">Their names at the time of <see cref="Row"/>; empty for all topics.</param>
public sealed record WebhookOptions(IReadOnlyList<string> Events, string Format, IReadOnlyList<Guid> Channels, IReadOnlyList<string> Tags)
{
    /// <summary>A # and an id.</summary>
    public const int FragmentLength = 33;

    public static readonly WebhookOptions None = new([], WebhookFormat.Json, [], []);

    /// <summary>Null if they need no row, or are not saved yet.</summary>
    public Guid? Row { get; init; }

    public bool IsForChat => Format != WebhookFormat.Json;

    public bool NeedsRow => IsForChat || Channels.Count > 0 || Tags.Count > 0 || Events.Except(WebhookEvent.OfAllReleases).Any();

    public bool SayTheSame(WebhookOptions other) => ToRow(Guid.Empty).Values.SequenceEqual(other.ToRow(Guid.Empty).Values);

    internal NewRow ToRow(Guid id) =>
        new(id, CoreTables.HookOption, [string.Join(' ', Events), Format, string.Join(' ', Channels), string.Join(' ', Tags)]);

    /// <summary>Reads the columns of a webhook. If the row that its URL names is missing, the fragment stays, so nothing is sent.</summary>
    internal static (string Url, WebhookOptions Options) Read(DbConnection connection, string storedUrl, string events)
    {
        const string Sql = "SELECT events, format, channels, tags FROM hook_option WHERE id = @me";
        if (
            storedUrl.Split('#') is not [var url, var fragment]
            || !Guid.TryParse(fragment, out var id)
            || connection.QueryOnce<(string Events, string Format, string Channels, string Tags)>(Sql, id) is not [var row]
        )
            return (storedUrl, None with { Events = Split(events) });
        var channels = Array.ConvertAll(Split(row.Channels), text => Guid.TryParse(text, out var channel) ? channel : Guid.Empty);
        return (url, new(Split(row.Events), row.Format, channels, Split(row.Tags)) { Row = id });
    }

    private static string[] Split(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
