using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>The detail of a post for each card that it shows.</summary>
/// <param name="Address">With its fragment.</param>
/// <param name="Player">The <see cref="PreviewVideo.Player"/>; null for other pages.</param>
/// <param name="EndsText">Its address is the last paragraph, so the card is shown in place of it.</param>
public sealed record ShownPreview(StoredPreview Row, string Address, string Site, string? Player, bool EndsText)
{
    public bool IsVideo => Player is not null;
}

/// <summary>Decides which addresses of a post get previews, for fetching and for showing. Rows are read with their posts, so pages without
/// a preview need no statement.</summary>
public sealed class PreviewReader(PreviewSwitch previews, TopicDirectory directory, BoardSettingsReader board, NodeSettings settings)
    : IPostPart
{
    private readonly string? _ownHost = Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var url) ? url.IdnHost : null;

    /// <summary>A text is parsed once while a cache has its post.</summary>
    private readonly ConditionalWeakTable<string, PreviewAddress[]> _parsed = [];

    public Type? BelowOf(PostView post) => post.DetailOf<ShownPreview>() is null ? null : typeof(PreviewCards);

    public Table Source => CoreTables.LinkPreview;

    /// <summary>The reader with the fewest rights who can open the board.</summary>
    private Viewer Everybody => Viewer.Guest with { IsMember = board.Current.Entry.MembersOnly };

    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts, bool counts) =>
        PreviewTable.Of(connection, posts);

    public ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        if (!previews.IsOn)
            return new([]);
        return new(posts.Where(post => post.Details.Count > 0).SelectMany(ShownIn, (post, card) => (post.Id, (object)card)));
    }

    /// <summary>Empty unless previews are on and everybody on the board can read the post.</summary>
    public PreviewAddress[] AddressesIn(PostView post) =>
        previews.IsOn && post is { IsDeleted: false, IsErased: false, IsHeld: false } && directory.Known.IsSeenBy(Everybody, post.Topic)
            ? _parsed.GetValue(post.Body, body => PreviewAddress.In(body, _ownHost))
            : [];

    /// <summary>The cards of a post, in the order of its text.</summary>
    public IEnumerable<ShownPreview> ShownIn(PostView post)
    {
        var rows = post.Details.OfType<StoredPreview>().ToList();
        if (rows.Count == 0)
            yield break;
        foreach (var address in AddressesIn(post))
            if (rows.Find(row => row.Key == address.Key) is { } stored)
                yield return new(stored, address.Url.AbsoluteUri, address.Site, PreviewVideo.Of(address)?.Player, address.EndsText);
    }
}
