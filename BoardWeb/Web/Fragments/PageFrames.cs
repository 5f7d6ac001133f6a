using Connect.BoardWeb.Data.Changes;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Keeps frames by their <see cref="PageShape.Key"/>, so that further pages need no views.</summary>
public sealed class PageFrames(TimeProvider time)
{
    /// <summary>12 MiB: about 500 frames.</summary>
    private const int MaxBytes = 12 << 20;

    /// <summary>The approximate size of a key and of the placeholders.</summary>
    private const int EntryBytes = 12 << 10;

    /// <summary>The addresses of scripts and styles are in no key, and change with their files.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly Cache<object, (PageFrame Frame, long At)> _known = new(MaxBytes) { SizeOf = known => EntryBytes + known.Frame.Bytes };
    private long _used;

    /// <summary>The number of pages that needed no views.</summary>
    public long Used => Interlocked.Read(ref _used);

    public PageFrame? Find(PageShape shape)
    {
        if (shape.Key is null || !_known.TryGet(shape.Key, out var known) || time.GetElapsedTime(known.At) > MaxAge)
            return null;
        Interlocked.Increment(ref _used);
        return known.Frame;
    }

    public void Keep(PageShape shape, PageFrame frame)
    {
        if (shape.Key is not null && !Array.Exists(shape.Private, text => text is not null && frame.Contains(text)))
            _known.Put(shape.Key, (frame, time.GetTimestamp()));
    }
}
