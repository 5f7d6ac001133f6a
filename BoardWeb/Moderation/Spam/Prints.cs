using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Makes the prints of texts on this board.</summary>
public sealed class Prints(
    ChannelReader channels,
    ITopicTemplates templates,
    PostReader posts,
    IEnumerable<IReportedPart> parts,
    NodeSettings node
)
{
    /// <summary>Shorter lines of a template could be parts of words. In characters.</summary>
    private const int MinLine = 6;

    /// <summary>Prints the texts of a channel without the lines of its template, which everybody is asked to repeat.</summary>
    public async Task<Func<string, TextPrint>> InAsync(Guid channel, CancellationToken cancel)
    {
        var template = await channels.FindAsync(channel, Viewer.Staff, cancel) is { } view ? await templates.OfAsync(view, cancel) : null;
        var lines = (template ?? "")
            .Split('\n')
            .Select(line => line.Trim().Trim('#', '*', '-', '_', '[', ']', ' '))
            .Where(line => line.Length >= MinLine)
            .ToList();
        var host = Uri.TryCreate(node.Web.PublicUrl is [_, ..] own ? own : node.Web.Url, UriKind.Absolute, out var url) ? url.Host : "";
        return text => TextPrint.Of(lines.Aggregate(text, (rest, line) => rest.Replace(line, " ", StringComparison.Ordinal)), host);
    }

    /// <summary>The words that features show with these posts, such as polls.</summary>
    public async Task<Dictionary<Guid, string>> DetailsOfAsync(IReadOnlyCollection<Guid> wanted, CancellationToken cancel)
    {
        var details = new Dictionary<Guid, string>();
        foreach (var (id, post) in await posts.Uncounted.UncheckedAsync(wanted, cancel))
        foreach (var part in post.Details.Count > 0 ? parts : [])
            details[id] = $"{details.GetValueOrDefault(id)}\n{await part.TextAsync(post, null, cancel)}".Trim();
        return details;
    }
}
