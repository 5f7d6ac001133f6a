using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>
/// Renders the rows of lists. Readers with the same language and the same unread posts share a row. It is used only if it was rendered from
/// the same values that the reader has just read.
/// </summary>
public sealed class TopicRowHtml(ComponentHtml components, Avatars avatars, TimeProvider time)
{
    /// <summary>16 MiB: about 2,500 usual rows.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The approximate size of a row's topic and activity.</summary>
    private const int EntryBytes = 3000;

    private readonly Cache<(Guid Topic, UnreadPosts? Unread, string Language), Rendered> _known = new(MaxBytes)
    {
        SizeOf = row => EntryBytes + (sizeof(char) * row.Html.Length),
    };

    public async ValueTask<string> RenderAsync(TopicRow row)
    {
        var key = (row.Topic.Id, row.Unread, Language.Current);
        var people = row.Activity.Participants.Select(p => p.Id).Append(row.Topic.AuthorId);
        var (pictures, age) = (string.Join(' ', people.Select(avatars.AddressOf)), Times.Ago(row.Topic.LastActivity, time.GetUtcNow()));
        if (_known.TryGet(key, out var known) && (known.Avatars, known.Age) == (pictures, age) && known.Row == row)
            return known.Html;
        var html = await components.RenderAsync<TopicRowItem>((nameof(TopicRowItem.Row), row));
        _known.Put(key, new(row, pictures, age, html));
        return html;
    }

    private sealed record Rendered(TopicRow Row, string Avatars, string Age, string Html);
}
