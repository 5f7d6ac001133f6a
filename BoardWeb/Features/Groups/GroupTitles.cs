using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The detail of a post whose author has a title.</summary>
internal sealed record AuthorTitle(string Text);

/// <summary>Says which title a reader sees beside a name, and keeps people's choices in memory. A title shows that somebody is in a group,
/// so only those see it who can see the members.</summary>
public sealed class GroupTitles(GroupDirectory groups, BoardDatabase database, DecisionReader decisions) : IProjection, IPostPart
{
    /// <summary>Account: the group whose title it shows, as <see cref="DecisionProperty.IdText"/>; the empty id for no title.</summary>
    public const string Property = ProfileKinds.ShownTitle;

    private readonly Lock _gate = new();
    private Dictionary<Guid, string> _choices = [];

    public void AddBesideName(HtmlBuilder html, PostView post)
    {
        if (post.DetailOf<AuthorTitle>() is { } title)
            html.Add($"<span class=\"badge group-title\" dir=\"auto\">{title.Text}</span>");
    }

    /// <summary>The groups with a title that the reader may know the account to be in, the oldest first.</summary>
    public List<Group> ChoicesOf(Guid account, Viewer viewer) =>
        groups.Known.Of(account).ConvertAll(g => g.Group).FindAll(g => g.Title.Length > 0 && groups.Known.MaySeeMembers(viewer, g));

    /// <summary>The empty id for no title; null if the account has not chosen.</summary>
    public Guid? ChosenBy(Guid account)
    {
        lock (_gate)
            return Guid.TryParse(_choices.GetValueOrDefault(account), out var group) ? group : null;
    }

    /// <summary>The group whose title is shown; null for none. The choice of a hidden group looks like no choice.</summary>
    public Group? ShownOf(Guid account, Viewer viewer)
    {
        var (all, chosen) = (ChoicesOf(account, viewer), ChosenBy(account));
        return chosen == Guid.Empty ? null : all.Find(group => group.Id == chosen) ?? all.FirstOrDefault();
    }

    public ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        if (!groups.Known.HasTitles)
            return new([]);
        var (details, viewer) = (new List<(Guid Post, object Detail)>(), reader is null ? Viewer.Guest : Viewer.Of(reader));
        foreach (var post in posts)
            if (ShownOf(post.AuthorId, viewer) is { } group)
                details.Add((post.Id, new AuthorTitle(group.Title)));
        return new(details);
    }

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(c => c.IsImport))
        {
            await ResetAsync(cancel);
            return;
        }
        var chosen = changes.Where(c => c.Table == CoreTables.Decision && c.TextIn("property") == Property).ToList();
        if (chosen.Count == 0)
            return;
        var found = await database.ReadAsync(c => decisions.History(c, chosen.Select(row => row.IdIn("subject_id")), Property), cancel);
        lock (_gate)
            foreach (var (account, value) in LatestOf(found))
                _choices[account] = value;
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var all = LatestOf(await database.ReadAsync(c => decisions.All(c, Property), cancel));
        lock (_gate)
            _choices = all;
    }

    private static Dictionary<Guid, string> LatestOf(List<Decision> oldestFirst) =>
        oldestFirst.GroupBy(decision => decision.Subject).ToDictionary(own => own.Key, own => own.Last().Value);
}
