using System.Buffers.Binary;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>What a row of words in the index stands for.</summary>
internal enum RowKind
{
    Reply,

    /// <summary>The post that has the title of its topic.</summary>
    First,

    /// <summary>Only the title. This row follows that of the first post directly.</summary>
    Title,
    ForModerators,
}

/// <summary>
/// The number of a row of words. It has all that a ranking needs, because looking up each match would take ten times as long as reading it.
/// From the highest bit: 32 for the tick, 23 for one of the <see cref="TopicSlots"/>, 5 for the language, 1 for a removed post, and 2 for
/// the kind. So rows are in the order of their time, to about two seconds.
/// </summary>
internal static class IndexRow
{
    public const int SlotShift = 8,
        MaxSlots = 1 << (TickShift - SlotShift);

    private const int TickShift = 31,
        LanguageShift = 3,
        Removed = 4,
        Kinds = 3;

    /// <summary>A tick has 2,048 ms. All times after the year 2248 are in the last one.</summary>
    private const int MillisecondBits = 11;

    /// <summary>Instead of a place in <see cref="SearchLanguage.All"/>.</summary>
    private const int UnknownLanguage = 30,
        SeveralLanguages = 31;

    /// <param name="languages">Of <see cref="SearchLanguage.MaskOf"/>.</param>
    public static long Of(Guid post, int slot, int languages, bool isRemoved, RowKind kind)
    {
        var language = languages switch
        {
            SearchLanguage.Any => UnknownLanguage,
            _ when int.IsPow2(languages) => int.Log2(languages),
            _ => SeveralLanguages,
        };
        return FirstAt(post) + ((long)slot << SlotShift) + (language << LanguageShift) + (isRemoved ? Removed : 0) + (int)kind;
    }

    /// <summary>The lowest row in the tick of this id.</summary>
    public static long FirstAt(Guid id)
    {
        Span<byte> bytes = stackalloc byte[16];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        return FirstAt((long)(BinaryPrimitives.ReadUInt64BigEndian(bytes) >> 16));
    }

    /// <summary>The lowest and the highest row that posts between these ids can have.</summary>
    public static (long First, long Last) Between(Guid first, Guid last) => (FirstAt(first), FirstAt(last) | ((1L << TickShift) - 1));

    public static long TickOf(long row) => row >> TickShift;

    public static int SlotOf(long row) => (int)(row >> SlotShift) & (MaxSlots - 1);

    public static RowKind KindOf(long row) => (RowKind)(row & Kinds);

    public static bool IsRemoved(long row) => (row & Removed) != 0;

    /// <summary>Null if the post can be in several languages. Then only its <see cref="IndexEntry"/> has them.</summary>
    public static int? LanguagesOf(long row) =>
        ((int)(row >> LanguageShift) & SeveralLanguages) switch
        {
            UnknownLanguage => SearchLanguage.Any,
            SeveralLanguages => null,
            var place => 1 << place,
        };

    /// <summary>For a title the row of its post, and otherwise the same row.</summary>
    public static long PostOf(long row) => KindOf(row) == RowKind.Title ? row - 1 : row;

    public static long TitleOf(long firstPost) => firstPost + 1;

    private static long FirstAt(long milliseconds) => Math.Min(milliseconds >> MillisecondBits, uint.MaxValue) << TickShift;
}
