using System.Globalization;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>Types of files that administrators allow together.</summary>
public enum FileGroup
{
    Pictures,
    Video,
    Sound,
    Documents,
}

/// <summary>The part of the <see cref="BoardSettings"/> that limits uploads. Sizes are in MiB, and null stands for the default.</summary>
/// <param name="PerDay">For one person in 24 hours.</param>
/// <param name="Total">For one person.</param>
/// <param name="Endings">Files with these endings are downloads, whatever they contain. In lower case, without dots.</param>
public sealed record FileChoices(int? Largest, int? PerDay, int? Total, IReadOnlyList<FileGroup> Refused, IReadOnlyList<string> Endings)
{
    public const string LargestProperty = SettingKinds.FileSize,
        PerDayProperty = SettingKinds.FilesPerDay,
        TotalProperty = SettingKinds.FileTotal,
        EndingsProperty = SettingKinds.FileEndings;

    /// <summary>In MiB: about 100 TB.</summary>
    public const int MaxSize = 100_000_000;

    /// <summary>The length of all endings with a space between them, which a decision holds.</summary>
    public const int MaxEndings = 400;

    /// <summary>The length of one ending, as in the names of stored files.</summary>
    public const int MaxEnding = FileRules.MaxEnding;

    public static readonly FileChoices Default = Of(SubjectState.Empty);

    public static IEnumerable<string> Properties =>
        [LargestProperty, PerDayProperty, TotalProperty, EndingsProperty, .. Enum.GetValues<FileGroup>().Select(PropertyOf)];

    /// <summary>The flag that refuses a group.</summary>
    public static string PropertyOf(FileGroup group) => $"board-no-{group.ToString().ToLowerInvariant()}";

    /// <summary>Invalid values count as not set.</summary>
    public static FileChoices Of(SubjectState state) =>
        new(
            SizeIn(state.Text(LargestProperty)),
            SizeIn(state.Text(PerDayProperty)),
            SizeIn(state.Text(TotalProperty)),
            [.. Enum.GetValues<FileGroup>().Where(group => state.Is(PropertyOf(group)))],
            [.. EndingsIn(state.Text(EndingsProperty)).Where(IsEnding)]
        );

    /// <summary>Null unless the text is a whole number from 1 to <see cref="MaxSize"/>.</summary>
    public static int? SizeIn(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var size) && size is > 0 and <= MaxSize ? size : null;

    /// <summary>Reads a list as people type it, such as <c>*.GPX, .7z tar.xz</c>. Only the part after the last dot counts.</summary>
    public static List<string> EndingsIn(string? text) =>
        [
            .. (text ?? "")
                .Split([' ', ',', ';', '|', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
                .Select(word => word[(word.LastIndexOf('.') + 1)..].ToLowerInvariant())
                .Where(ending => ending.Length > 0)
                .Distinct(),
        ];

    public static bool IsEnding(string ending) => ending.Length is > 0 and <= MaxEnding && ending.All(char.IsAsciiLetterOrDigit);

    /// <summary>Settings compare by value, but lists do not.</summary>
    public bool Equals(FileChoices? other) =>
        other is not null
        && (Largest, PerDay, Total) == (other.Largest, other.PerDay, other.Total)
        && Refused.SequenceEqual(other.Refused)
        && Endings.SequenceEqual(other.Endings);

    public override int GetHashCode() => HashCode.Combine(Largest, PerDay, Total);
}
