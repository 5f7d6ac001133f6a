using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Keeps rendered pages by their <see cref="PageShape.Key"/>, so that further readers need no views.</summary>
public sealed class PageTemplates(TimeProvider time)
{
    /// <summary>32 MiB: about 1,000 usual pages.</summary>
    private const int MaxBytes = 32 << 20;

    /// <summary>The approximate size of a key with its address and topics.</summary>
    private const int KeyBytes = 16 << 10;

    /// <summary>Pages show how long ago something happened, which is not in their keys. 5 s.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly BoundedCache<object, PageTemplate> _known = new(MaxBytes, time);
    private long _used;

    /// <summary>The number of pages that needed no views.</summary>
    public long Used => Interlocked.Read(ref _used);

    public PageTemplate? Find(PageShape shape)
    {
        if (_known.Find(shape.Key) is not { } known || known.Age > MaxAge)
            return null;
        Interlocked.Increment(ref _used);
        return known.Value;
    }

    /// <param name="template">Must not be changed afterwards.</param>
    public void Keep(PageShape shape, PageTemplate template)
    {
        if (template.IsAnonymous)
            _known.Put(shape.Key, template, size: KeyBytes + template.Bytes);
    }
}
