using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Site;
using Connect.Node.Moving;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>Keeps the addresses that topics had in imported forums in the static site, if they need no query. Old slugs are not stored,
/// so the words of the current title stand for them.</summary>
internal sealed class OldTopicsInSite(OldForums forums, OldTargets targets, TopicDirectory directory, BoardDatabase database) : ISitePart
{
    /// <summary>The topics of one step. Each needs a few queries.</summary>
    private const int TopicsAtOnce = 50;

    public string Name => "forums";

    /// <summary>A server of files cannot choose between forums with the same addresses. The one that was imported first keeps
    /// them.</summary>
    private IEnumerable<OldForum> Kept =>
        forums.All.Where(forum => PathsOf(forum.Program, 0, "").Length > 0).DistinctBy(forum => forum.Program);

    public Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel) => Task.FromResult(Kept.Select(forum => forum.Id).Distinct());

    public async Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel)
    {
        var forum = Kept.First(each => each.Id == place.Subject);
        var keys = await KeysAsync(forum.Id, long.TryParse(place.After, out var after) ? after : -1, cancel);
        string[] folders = ["", forum.Folder?.ToUriComponent() ?? ""];
        var redirects = new List<SiteRedirect>();
        foreach (var key in keys)
        {
            if (await targets.AddressAsync(forum.Id, new(OldPlace.Topic, $"{key}"), Identity.Guest, cancel) is not { } address)
                continue;
            var title = directory.Known.ShownEntryOf(Viewer.Guest, Guid.Parse(address.Split('/')[2]))?.Title ?? "";
            var paths = PathsOf(forum.Program, key, Uri.EscapeDataString(TopicAddress.WordsOf(title)));
            redirects.AddRange(folders.SelectMany(_ => paths, (folder, path) => new SiteRedirect(folder + path, address)).Distinct());
        }
        return new(null, keys.Count == TopicsAtOnce ? $"{keys[^1]}" : null) { Redirects = redirects };
    }

    private static string[] PathsOf(string program, long key, string slug) =>
        program switch
        {
            "discourse" => [$"/t/{key}", $"/t/{(slug.Length > 0 ? slug : "topic")}/{key}"],
            "flarum" => [$"/d/{key}", $"/d/{key}-{slug}".TrimEnd('-')],
            "nodebb" => [$"/topic/{key}", $"/topic/{key}/{slug}".TrimEnd('/')],
            _ => [],
        };

    private Task<List<long>> KeysAsync(Guid forum, long after, CancellationToken cancel)
    {
        var sql = $"""
            SELECT DISTINCT old_key FROM old_address FORCE INDEX (by_key)
            WHERE kind = @kind AND old_key > @after AND forum_id = @forum ORDER BY old_key LIMIT {TopicsAtOnce}
            """;
        var values = new
        {
            kind = OldAddress.NameOf(OldPlace.Topic),
            after,
            forum = Ids.Bytes(forum),
        };
        return database.ReadAsync(c => c.Query<long>(sql, values).AsList(), cancel);
    }
}
