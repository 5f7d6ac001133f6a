using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>An entry in the history of a post.</summary>
/// <param name="Changes">The differences of an edit as HTML; null for other changes, and for older edits that are not opened.</param>
public sealed record HistoryStep(Revision Revision, string? Changes);

/// <summary>Reads the history of a post and compares its versions. Comparisons are kept, because texts never change.</summary>
public sealed class PostHistory(PostReader posts, TimeProvider time)
{
    /// <summary>The number of latest entries whose changes are shown at once. Comparing texts takes time.</summary>
    private const int OpenSteps = 3;

    /// <summary>The maximum size of all kept comparisons. 8 MiB.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>The size of a kept comparison without its characters.</summary>
    private const int EntryBytes = 150;

    /// <summary>By the ids of both texts, because an edit from the other side of a partition can arrive between them.</summary>
    private readonly BoundedCache<(Guid Before, Guid After), string> _compared = new(MaxBytes, time);

    /// <summary>The entries, latest first. The caller must check that the user can see them.</summary>
    /// <param name="opened">An older edit whose changes the reader has opened.</param>
    /// <param name="cancel">Also checked before each comparison.</param>
    public async Task<List<HistoryStep>> OfAsync(Guid post, Guid? opened, CancellationToken cancel)
    {
        var before = (Id: post, Text: (await posts.OriginalAsync(post, cancel))?.Body ?? "");
        var history = await posts.HistoryAsync(post, cancel);
        var steps = new List<HistoryStep>();
        foreach (var revision in history)
        {
            cancel.ThrowIfCancellationRequested();
            var isOpen = revision.Id == opened || history.Count - steps.Count <= OpenSteps;
            steps.Add(new(revision, isOpen && revision.Body is { } body ? Compare(before, (revision.Id, body)) : null));
            if (revision.Body is { } text)
                before = (revision.Id, text);
        }
        steps.Reverse();
        return steps;
    }

    private string Compare((Guid Id, string Text) before, (Guid Id, string Text) after)
    {
        var version = HashCode.Combine(before.Text, after.Text); // a repair can replace a text
        if (_compared.Find((before.Id, after.Id), version) is { } known)
            return known.Value;
        var html = TextDiff.ToHtml(before.Text, after.Text);
        _compared.Put((before.Id, after.Id), html, version, size: EntryBytes + (sizeof(char) * html.Length));
        return html;
    }
}
