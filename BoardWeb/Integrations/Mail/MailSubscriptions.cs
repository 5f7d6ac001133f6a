using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The kinds of email that go to many people. Each person turns them on and off one by one.</summary>
public static class Subscription
{
    /// <summary>Every post of the followed channels; the weekly summary; announcements by administrators.</summary>
    public const string Posts = "posts",
        Summary = "summary",
        Announcements = "announcements";

    public static readonly IReadOnlyList<string> All = [Posts, Summary, Announcements];

    /// <summary>What applies to a person who has not chosen.</summary>
    public static bool IsOnByDefault(string kind) => kind == Announcements;

    public static string TitleOf(string kind) =>
        kind switch
        {
            Posts => T["Subscription.Posts"],
            Summary => T["Subscription.Summary"],
            _ => T["Subscription.Announcements"],
        };

    public static string HintOf(string kind) =>
        kind switch
        {
            Posts => T["Subscription.PostsHint"],
            Summary => T["Subscription.SummaryHint"],
            _ => T["Subscription.AnnouncementsHint"],
        };
}

/// <summary>Reads and saves who gets each kind of <see cref="Subscription"/>. The latest row of an account and a kind counts.</summary>
public sealed class MailSubscriptions(
    BoardDatabase database,
    ChangeFeed feed,
    WriteBatcher writes,
    MailTokens tokens,
    NodeSettings settings
)
{
    /// <summary>An administrator can import any row, so an imported one turns nothing on.</summary>
    private static readonly string Counts = new RowOrder(CoreTables.MailSubscription).IsLatest("s", row =>
        $"({row}.node <> {ImportedRow.Origin} OR NOT {row}.enabled)"
    );

    private readonly Cache<int, Dictionary<Guid, Guid>> _listReaders = new(1, feed.Versions, (_, _) =>
        feed.Versions.Of(CoreTables.MailSubscription)
    );

    /// <summary>An SQL condition: the account gets this kind.</summary>
    /// <param name="account">A column with its id: a constant, never input.</param>
    /// <param name="kind">One of <see cref="Subscription.All"/>.</param>
    public static string IsOn(string account, string kind) =>
        $"COALESCE((SELECT s.enabled FROM mail_subscription s WHERE s.account_id = {account} AND s.kind = '{kind}' AND {Counts}), "
        + $"{Subscription.IsOnByDefault(kind)})";

    /// <summary>The kinds that an account gets, each with the id of its choice; the empty id if it has not chosen.</summary>
    public async Task<Dictionary<string, Guid>> OfAsync(Guid account, CancellationToken cancel)
    {
        var kinds = Subscription.All.Where(Subscription.IsOnByDefault).ToDictionary(kind => kind, _ => Guid.Empty);
        var rows = await database.ReadAsync(
            c =>
                c.Query<(byte[] Id, string Kind, bool Enabled)>(
                    $"SELECT s.id, s.kind, s.enabled FROM mail_subscription s WHERE s.account_id = @account AND {Counts}",
                    new { account = Ids.Bytes(account) }
                ),
            cancel
        );
        foreach (var (id, kind, enabled) in rows)
            if (enabled)
                kinds[kind] = Ids.Of(id);
            else
                kinds.Remove(kind);
        return kinds;
    }

    /// <summary>The accounts that get <see cref="Subscription.Posts"/>, each with the id of its choice. As of the feed's last step, so a
    /// post needs no query.</summary>
    public async ValueTask<IReadOnlyDictionary<Guid, Guid>> ListReadersAsync(CancellationToken cancel) =>
        settings.Mail.IsSetUp ? await _listReaders.GetAsync(0, ReadListReadersAsync, cancel) : new Dictionary<Guid, Guid>();

    /// <summary>Nothing is written if this changes nothing.</summary>
    /// <param name="choices">Each kind is one of <see cref="Subscription.All"/>. Null leaves it as it is.</param>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<WriteResult> ChooseAsync(Guid account, IEnumerable<(string Kind, bool? Enabled)> choices, CancellationToken cancel)
    {
        var present = await OfAsync(account, cancel);
        var changes = choices.Where(c => c.Enabled is { } enabled && enabled != present.ContainsKey(c.Kind)).ToList();
        if (changes.Count == 0)
            return await writes.WriteAsync(Write.Nothing);
        return await writes.WriteAsync(
            new(next => changes.ConvertAll(c => new NewRow(next(), CoreTables.MailSubscription, [account, c.Kind, c.Enabled])))
        );
    }

    /// <summary>The link that ends one kind with one click.</summary>
    public string LinkToEnd(Guid account, string kind, string address) =>
        $"{settings.MailLinksBegin()}/mail/unsubscribe?token={tokens.ForEndingSubscription(account, kind, address)}";

    private async Task<Dictionary<Guid, Guid>> ReadListReadersAsync()
    {
        var sql = $"SELECT s.account_id, s.id FROM mail_subscription s WHERE s.kind = '{Subscription.Posts}' AND s.enabled AND {Counts}";
        var rows = await database.ReadAsync(c => c.Query<(byte[] Account, byte[] Id)>(sql));
        return rows.ToDictionary(row => Ids.Of(row.Account), row => Ids.Of(row.Id));
    }
}
