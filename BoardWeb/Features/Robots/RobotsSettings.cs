using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api.Feeds;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Robots;

/// <summary>What administrators add to <c>/robots.txt</c>.</summary>
/// <param name="Rules">As they were typed; empty for none.</param>
/// <param name="BlockAiCrawlers">The known crawlers of AI companies are asked to read nothing.</param>
public sealed record RobotsItem(string Rules, bool BlockAiCrawlers);

/// <summary>Reads and changes the <see cref="RobotsItem"/>. The rules are too long for a decision, so that names their text.</summary>
public sealed class RobotsSettings(
    DecisionReader decisions,
    AppearanceTexts texts,
    BoardSettingsReader board,
    ChangeFeed feed,
    WriteBatcher writes,
    NodeSettings node
)
{
    private readonly Cache<Guid, Known> _known = new(1, feed.Versions, (subject, _) => feed.Versions.Of(subject, CoreTables.Decision));

    public async Task<RobotsItem> ReadAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return (await KnownAsync(cancel)).Item;
    }

    /// <summary>The text of <c>/robots.txt</c>, mostly from memory.</summary>
    public async Task<string> FileAsync(HttpContext context)
    {
        await feed.RecentAsync(context.RequestAborted);
        if (board.Current.Entry.MembersOnly)
            return RobotsRules.ForClosedBoard;
        var (item, rules, _) = await KnownAsync(context.RequestAborted);
        return rules.FileOf(item.BlockAiCrawlers, new(FeedEndpoints.RootOf(context, node), "/sitemap.xml"));
    }

    /// <summary>Null keeps a value.</summary>
    public async Task<Outcome> ChangeAsync(ClaimsPrincipal by, string? typed, bool? blocksAi, CancellationToken cancel)
    {
        var rules = typed?.ReplaceLineEndings("\n").TrimEnd();
        if (rules is not null && new RobotsRules(rules).Fault is { } fault)
            return Refusal.Invalid("rules", fault);
        var (current, author) = (await ReadAsync(cancel), Identity.AccountOf(by)!.Value);
        var decided = new List<(string Property, string Value)>();
        var result = await writes.WriteAsync(new(next => [.. Rows(next)]));
        await feed.LatestAsync(cancel);
        return new(result, null) { Decided = decided };

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            decided.Clear(); // the writer may ask twice
            if (rules is not null && rules != current.Rules)
            {
                var text = rules.Length > 0 ? new NewAppearanceText(next(), author, rules) : null;
                decided.Add((SettingKinds.Robots, $"{text?.Id:N}"));
                if (text is not null)
                    yield return text;
            }
            if (blocksAi is { } blocks && blocks != current.BlockAiCrawlers)
                decided.Add((SettingKinds.NoAiCrawlers, blocks ? DecisionProperty.Yes : ""));
            foreach (var (property, value) in decided)
                yield return new NewDecision(next(), BoardSettings.Subject, property, value, author, "");
        }
    }

    private async Task<Known> KnownAsync(CancellationToken cancel)
    {
        var known = await _known.GetAsync(BoardSettings.Subject, LoadAsync, cancel);
        // An import or a repair can bring the text after its decision.
        if (known.LacksText)
            _known.Remove(BoardSettings.Subject);
        return known;
    }

    private async Task<Known> LoadAsync()
    {
        var state = await decisions.OfAsync(BoardSettings.Subject, CancellationToken.None);
        var rules = Guid.TryParse(state.Text(SettingKinds.Robots), out var text) ? await texts.FindAsync(text, CancellationToken.None) : "";
        return new(new(rules ?? "", state.Is(SettingKinds.NoAiCrawlers)), new(rules ?? ""), LacksText: rules is null);
    }

    private sealed record Known(RobotsItem Item, RobotsRules Rules, bool LacksText);
}
