using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Histories.Acting.Rules;
using Connect.BoardWeb.Tests.Stage;
using OtpNet;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>Fills the holes of one attempt and its sequel. A hole keeps its thing, and a digit after its name asks for another.</summary>
/// <param name="pick">Chooses among things. The flag is false for a hole with a digit.</param>
internal sealed partial class Values(ActingBoard board, Func<List<Row>, bool, Row> pick)
{
    public const string Password = "seven quiet herons";

    private static readonly PushBrowser Browser = new("https://push.invalid/");

    private readonly Dictionary<string, Row> _things = [];

    /// <summary>The latest step. Holes prefer the things that it has created.</summary>
    public Step? Last { get; set; }

    [GeneratedRegex(@"\$(?<name>(?<kind>[A-Za-z]+)\d?)(:(?<column>\w+))?")]
    public static partial Regex Hole();

    /// <summary>Chooses the things of a text, and returns the first.</summary>
    /// <exception cref="NotPossibleException">The board has none of a kind.</exception>
    public Row? Choose(string text) =>
        Hole().Matches(text).Where(hole => Things.IsKind(hole.Groups["kind"].Value)).Select(ThingOf).ToList().FirstOrDefault();

    public async Task<string> FillAsync(string text, Credential sender)
    {
        var values = new Queue<string>();
        foreach (Match hole in Hole().Matches(text))
        {
            var (kind, column) = (hole.Groups["kind"].Value, hole.Groups["column"].Value);
            var isStored = Things.IsKind(kind) && column is not ("code" or "choice" or "confirming" or "unsubscribing");
            values.Enqueue(isStored ? Things.TextOf(kind, ThingOf(hole), column, board.State) : await ComputeAsync(hole, sender));
        }
        return Hole().Replace(text, _ => values.Dequeue());
    }

    private static string InThreeDays(string format) => DateTime.UtcNow.AddDays(3).ToString(format, CultureInfo.InvariantCulture);

    private static string Find(Answer? answer, string pattern) =>
        Regex.Match(answer?.Body ?? "", pattern, RegexOptions.IgnoreCase).Groups[1].Value;

    private Row ThingOf(Match hole)
    {
        var (name, kind) = (hole.Groups["name"].Value, hole.Groups["kind"].Value);
        if (_things.TryGetValue(name, out var known))
            return known;
        var all = Things.Of(kind, board.State).FindAll(row => name == kind || !_things.ContainsValue(row));
        if (all.Count == 0)
            throw new NotPossibleException($"no {kind}");
        return _things[name] = all.FindLast(row => Last?.Rows.Contains(row) == true) ?? pick(all, name == kind);
    }

    private async Task<string> ComputeAsync(Match hole, Credential sender)
    {
        var (node, state) = (board.Board.Node, board.State);
        return (hole.Groups["kind"].Value, hole.Groups["column"].Value) switch
        {
            ("word", _) => $"zq{board.NextNumber()}x",
            ("number", _) => $"{board.NextNumber()}",
            ("last", "sender") => $"{Guid.Parse(Last!.Request.Sender.Account)}",
            ("me", "name") => state.NameOf(sender.Account),
            ("me", _) => $"{Guid.Parse(sender.Account.PadLeft(32, '0'))}",
            ("password", _) => Password,
            ("until", _) => InThreeDays("yyyy-MM-ddTHH:mm:00Z"),
            ("departure", _) => InThreeDays("yyyy-MM-ddT10:00"),
            ("day", _) => InThreeDays("yyyy-MM-dd"),
            ("oldId", _) => $"{Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-2))}",
            ("last", var name) => Find(Last?.Answer, $"\"{name}\"(?::| value=)\"([^\"]*)"),
            ("totp", _) => new Totp(Base32Encoding.ToBytes(Find(Last?.Answer, "class=\"secret\">(\\w+)").PadRight(8, 'A'))).ComputeTotp(),
            ("push", "key") => Browser.Address.P256dh,
            ("push", "auth") => Browser.Address.Auth,
            ("operatorCode", _) => await node.Daemon.OperatorCodeAsync(),
            ("site", var name) => board.Sites[name],
            ("poll", "choice") => Convert.ToHexStringLower(
                SHA256.HashData(Encoding.UTF8.GetBytes($"one\n{ThingOf(hole)["question"]}\nTea"))
            )[..32],
            ("invitation", "code") => board.InvitationCodes.GetValueOrDefault(ThingOf(hole)["id"], "unknown"),
            ("request", "confirming") => node.Service<MailTokens>()
                .ForConfirming(
                    (await node.Service<AccountReader>().FindAsync(Guid.Parse(ThingOf(hole)["account_id"]), default))!,
                    ThingOf(hole)["address"]
                ),
            ("address", "unsubscribing") => node.Service<MailTokens>()
                .ForEndingNotifications(Guid.Parse(ThingOf(hole)["account_id"]), ThingOf(hole)["address"]),
            ([>= 'A' and <= 'Z', ..] name, _) => $"{Guid.Parse(state.Rows.With("account", "name", name).First()["id"])}",
            _ => throw new FormatException($"An attempt has the unknown hole {hole}."),
        };
    }
}
