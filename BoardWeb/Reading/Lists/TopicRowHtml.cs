using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>
/// Renders the rows of lists. Readers with the same language and the same unread posts share a row. It is used only if it was rendered from
/// the same values that the reader has just read.
/// </summary>
public sealed class TopicRowHtml(Avatars avatars, TimeProvider time)
{
    /// <summary>16 MiB: about 2,500 usual rows.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The approximate size of a row's topic and activity.</summary>
    private const int EntryBytes = 3000;

    private readonly Cache<(Guid Topic, UnreadPosts? Unread, Guid? Next, RowWork? Work, string Language), Rendered> _known = new(MaxBytes)
    {
        SizeOf = row => EntryBytes + row.Fragment.Bytes,
    };

    public string Render(TopicRow row) => RenderAll([row])[0].Html;

    /// <summary>One fragment for each row. It is the same object as long as the row looks the same.</summary>
    /// <param name="keeps">False for rows that others will hardly need.</param>
    public HtmlFragment[] RenderAll(IReadOnlyList<TopicRow> rows, bool keeps = true)
    {
        HtmlBuilder? html = null;
        var (fragments, language, now) = (new HtmlFragment[rows.Count], Language.Edition, time.GetUtcNow());
        for (var i = 0; i < fragments.Length; i++)
        {
            var row = rows[i];
            var (key, age) = ((row.Topic.Id, row.Unread, row.Next, row.Work, language), Times.ShownAge(row.Time, now));
            if (!_known.TryGet(key, out var known) || known.Age != age || known.Row != row || !AreCurrent(known.Avatars))
            {
                var pictures = PicturesOf(row);
                known = new(row, pictures, age, (html ??= new()).AddRow(row, avatars, now).TakeFragment());
                if (keeps)
                    _known.Put(key, known);
            }
            fragments[i] = known.Fragment;
        }
        return fragments;
    }

    private (Guid Person, string? Address)[] PicturesOf(TopicRow row) =>
        [.. row.Faces.Select(p => p.Id).Append(row.Topic.AuthorId).Select(id => (id, avatars.AddressOf(id)))];

    private bool AreCurrent((Guid Person, string? Address)[] pictures)
    {
        foreach (var (person, address) in pictures)
            if (avatars.AddressOf(person) != address)
                return false;
        return true;
    }

    private sealed record Rendered(TopicRow Row, (Guid Person, string? Address)[] Avatars, TimeSpan Age, HtmlFragment Fragment);
}
