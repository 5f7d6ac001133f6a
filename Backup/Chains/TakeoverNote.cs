using System.Text.RegularExpressions;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Node.Settings;

namespace Connect.Backup.Chains;

/// <summary>The name of a file with a <see cref="Succession"/> in the folder of one ring. The file is encrypted with that ring's
/// <see cref="ChainKey"/> under this name, so no damaged or foreign file counts as a decision.</summary>
/// <param name="Order">That of the decision.</param>
/// <param name="Writer">The ring that holds the decision.</param>
/// <param name="Tag">That of the key.</param>
internal sealed partial record TakeoverNote(string Order, string GoesOn, string Writer, string Tag)
{
    private string File => $"{Order}_{Writer}_{Tag}.takeover";

    /// <summary>The notes among these files, the latest first.</summary>
    public static List<TakeoverNote> In(IEnumerable<string> files) =>
        [
            .. files
                .Select(file => Pattern().Match(file).Groups)
                .Where(parts => parts[0].Success)
                .Select(parts => new TakeoverNote(parts["order"].Value, parts["goesOn"].Value, parts["writer"].Value, parts["tag"].Value))
                .OrderByDescending(note => note.Order, StringComparer.Ordinal),
        ];

    public static async Task<List<TakeoverNote>> ListAsync(IBackupStore store, string ring, CancellationToken cancel) =>
        In(await store.ListAsync(Run.FolderOf(ring), cancel));

    /// <summary>Whether a ring has noted in its own folder that another one goes on. Only the names say so, because it can have
    /// another passphrase.</summary>
    public static bool HasYielded(string ring, List<TakeoverNote> notes) =>
        notes.Find(note => note.Writer == ring) is { } last && last.GoesOn != ring;

    /// <summary>The decisions in the folders of these rings that the passphrase opens, the latest first. In each, <see
    /// cref="Succession.Own"/> is the ring of the folder.</summary>
    public static async Task<List<Succession>> ReadAsync(
        IBackupStore store,
        IEnumerable<string> rings,
        Passphrase passphrase,
        CancellationToken cancel
    )
    {
        List<Succession> all = [];
        foreach (var ring in rings)
            all.AddRange(await ReadAsync(await Chain.OpenAsync(store, ring, passphrase, cancel), cancel));
        return [.. all.OrderByDescending(decision => decision.Order, StringComparer.Ordinal)];
    }

    /// <summary>The same for one ring.</summary>
    public static async Task<List<Succession>> ReadAsync(Chain chain, CancellationToken cancel)
    {
        List<Succession> all = [];
        foreach (var note in chain.TakeoverNotes.Where(note => note.Tag == chain.Key.Tag))
            if (await note.TryReadAsync(chain, cancel) is { } decision)
                all.Add(decision with { Own = chain.Ring });
        return all;
    }

    /// <summary>Puts the decision into the folder of the chain's ring, unless it can be read there.</summary>
    public static async Task WriteAsync(Chain chain, Succession decision, CancellationToken cancel)
    {
        var note = new TakeoverNote(decision.Order, decision.GoesOn, decision.Own, chain.Key.Tag);
        if (!chain.TakeoverNotes.Contains(note) || await note.TryReadAsync(chain, cancel) is null)
            await chain.PutAsync(note.PathIn(chain), chain.Key.Seal(note.PathIn(chain), decision), cancel);
    }

    private string PathIn(Chain chain) => $"{Run.FolderOf(chain.Ring)}/{File}";

    private async Task<Succession?> TryReadAsync(Chain chain, CancellationToken cancel)
    {
        try
        {
            return await chain.ReadAsync<Succession>(PathIn(chain), cancel);
        }
        catch (UnauthorizedAccessException)
        {
            return null; // one foreign file must not hide the others
        }
    }

    [GeneratedRegex(@"\A(?<order>[0-9]{19}_(?<goesOn>[0-9a-f]{8}))_(?<writer>[0-9a-f]{8})_(?<tag>[0-9a-f]{8})\.takeover\z")]
    private static partial Regex Pattern();
}
