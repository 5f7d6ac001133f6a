namespace Connect.BoardWeb.Pages;

/// <summary>A number of notifications or of waiting things, beside a link. Such things are counted only up to 100 of each kind.</summary>
public static class ShortCount
{
    private const int MaxShown = 99;

    public static string Of(int count) => count > MaxShown ? $"{MaxShown}+" : $"{count}";
}
