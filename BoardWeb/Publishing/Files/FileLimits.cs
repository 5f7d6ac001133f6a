using Connect.BoardWeb.Data.Settings;
using Connect.Node.Files;
using Microsoft.AspNetCore.StaticFiles;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Which files people can upload at the moment. Sizes are in bytes.</summary>
/// <param name="OfStore">The largest content of the store.</param>
public sealed record FileLimits(FileChoices Chosen, long OfStore)
{
    /// <summary>So much of a long file decides its type. 64 KiB.</summary>
    public const int BeginningBytes = 64 << 10;

    /// <summary>The default quotas, as numbers of the largest files that the store takes.</summary>
    private const int FilesPerDay = 5,
        FilesInTotal = 100;

    private static readonly FileExtensionContentTypeProvider KnownEndings = new();

    /// <summary>Parts of the media types whose files can be text.</summary>
    private static readonly string[] TextTypes = ["text/", "message/", "xml", "json", "script", "tex", "rtf", "x-sh"];

    /// <summary>Of a file that is no picture.</summary>
    public long Largest => Math.Min(OfStore, ChosenLargest);

    public long LargestPicture => Math.Min(FileRules.MaxPictureBytes, ChosenLargest);

    /// <summary>For one person in 24 hours, on all nodes.</summary>
    public long PerDay => ((long?)Chosen.PerDay << 20) ?? FilesPerDay * OfStore;

    /// <summary>For one person.</summary>
    public long Total => ((long?)Chosen.Total << 20) ?? FilesInTotal * OfStore;

    /// <summary>The allowed types and sizes as a message for users.</summary>
    public string InWords
    {
        get
        {
            List<string> others =
            [
                .. Enum.GetValues<FileGroup>().Where(group => group != FileGroup.Pictures && Allows(group)).Select(TypesOf),
                .. Chosen.Endings.Select(ending => $".{ending}"),
            ];
            List<string> all = [];
            if (Allows(FileGroup.Pictures))
                all.Add(T["Upload.UpTo", TypesOf(FileGroup.Pictures), LargestPicture >> 20]);
            if (others.Count > 0)
                all.Add(T["Upload.UpTo", string.Join(", ", others), Largest >> 20]);
            return all.Count == 0 ? T["Upload.NoTypes"] : string.Join("; ", all);
        }
    }

    private long ChosenLargest => ((long?)Chosen.Largest << 20) ?? long.MaxValue;

    /// <summary>Null for the downloads that are allowed by their ending.</summary>
    public static FileGroup? GroupOf(FileKind kind) =>
        kind switch
        {
            { IsPicture: true } => FileGroup.Pictures,
            { IsVideo: true } => FileGroup.Video,
            { IsSound: true } => FileGroup.Sound,
            _ when kind == FileKind.Other => null,
            _ => FileGroup.Documents,
        };

    /// <summary>The formats of a group, as a message for users.</summary>
    public static string TypesOf(FileGroup group) =>
        group switch
        {
            FileGroup.Pictures => "JPEG, HEIC, AVIF, PNG, GIF, WebP",
            FileGroup.Video => "MP4, MOV, WebM",
            FileGroup.Sound => "MP3, M4A, Ogg, WAV, FLAC",
            _ => T["Upload.DocumentTypes"],
        };

    /// <summary>The kind as which a file is stored. A listed ending does not count for pictures, video and sound, which lose their
    /// location.</summary>
    /// <param name="found">The kind of its content; null if that is unknown.</param>
    /// <param name="beginning">Of its content.</param>
    public FileKind? KindOf(string? name, FileKind? found, ReadOnlySpan<byte> beginning = default) =>
        found switch
        {
            _ when OrdinaryFile.Is(name, found, beginning) => FileKind.Other,
            null or { IsPicture: false, IsPlayed: false } when IsListed(name) => FileKind.Other,
            { HasBoxes: true } when FileKind.M4a.Endings.Contains(EndingOf(name)) => FileKind.M4a, // recorders use the brands of video
            _ => found,
        };

    /// <summary>A kind of the group that a file with this name probably has; null if the board knows none.</summary>
    public FileKind? Guess(string name)
    {
        var ending = EndingOf(name);
        if (FileKind.PictureEndings.Contains(ending))
            return FileKind.Jpeg;
        if (FileKind.IsSoundName($"file.{ending}"))
            return FileKind.Mp3;
        if (OrdinaryFile.Named(name) is not null)
            return FileKind.Other;
        var known = FileKind.All.FirstOrDefault(kind => kind != FileKind.Other && kind.Endings.Contains(ending));
        var canBeText =
            !KnownEndings.TryGetContentType($"file.{ending}", out var type)
            || Array.Exists(TextTypes, part => type.Contains(part, StringComparison.Ordinal));
        return KindOf(name, known ?? (canBeText ? FileKind.Text : null));
    }

    /// <summary>Why a file is refused; null if it is not.</summary>
    /// <param name="kind">From <see cref="KindOf"/>.</param>
    public UploadResult? WhyNot(string? name, FileKind? kind, long size)
    {
        if (size <= 0)
            return UploadResult.Refused(422, T["FileEmpty"]);
        if (kind is null || !(GroupOf(kind) is { } group ? Allows(group) : IsListed(name) || AllowsOrdinary(name)))
            return UploadResult.Refused(415, T["FileKindRefused", InWords]);
        if (kind.IsPicture)
            return size > LargestPicture ? UploadResult.Refused(413, T["Upload.PictureTooLarge", LargestPicture >> 20]) : null;
        return size > Largest ? UploadResult.Refused(413, T["FileTooLarge", Largest >> 20]) : null;
    }

    private static string EndingOf(string? name) => Path.GetExtension(name ?? "").TrimStart('.').ToLowerInvariant();

    private bool Allows(FileGroup group) => !Chosen.Refused.Contains(group);

    private bool AllowsOrdinary(string? name) =>
        OrdinaryFile.Named(name) is { } format && Allows(format.IsSound ? FileGroup.Sound : FileGroup.Documents);

    private bool IsListed(string? name) => Chosen.Endings.Contains(EndingOf(name));
}
