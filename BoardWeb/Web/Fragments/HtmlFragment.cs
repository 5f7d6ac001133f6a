namespace Connect.BoardWeb.Web.Fragments;

/// <summary>HTML that was rendered once for many readers. Immutable.</summary>
public sealed class HtmlFragment(string html)
{
    private static long _lastNumber;

    public string Html => html;

    /// <summary>No other fragment of this process has the same number. So the number stands for the text.</summary>
    public long Number { get; } = Interlocked.Increment(ref _lastNumber);
}
