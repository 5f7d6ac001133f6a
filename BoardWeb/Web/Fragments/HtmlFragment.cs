using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>HTML that was rendered once for many readers. Immutable.</summary>
public sealed class HtmlFragment(byte[] utf8)
{
    private static long _lastNumber;

    public HtmlFragment(string html)
        : this(Encoding.UTF8.GetBytes(html)) { }

    public ReadOnlySpan<byte> Utf8 => utf8;

    /// <summary>For live updates. Pages do not need it.</summary>
    public string Html => field ??= Encoding.UTF8.GetString(utf8);

    /// <summary>The approximate size in memory. Some fragments also have their <see cref="Html"/>.</summary>
    public int Bytes => 2 * utf8.Length;

    /// <summary>No other fragment of this process has the same number. So the number stands for the text.</summary>
    public long Number { get; } = Interlocked.Increment(ref _lastNumber);
}
