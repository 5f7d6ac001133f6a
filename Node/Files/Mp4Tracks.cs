using System.Text;
using System.Text.RegularExpressions;
using static Connect.Node.Files.Mp4Boxes;

namespace Connect.Node.Files;

/// <summary>Finds the samples of the tracks that can have places. Makers invent formats for them, so that is each track of data. Subtitles
/// and chapters count only if they begin with coordinates, as those of drones and dashcams do.</summary>
/// <param name="found">Gets the offset and the end of such samples.</param>
internal sealed partial class Mp4Tracks(Mp4Boxes file, Action<long, long> found)
{
    /// <summary>So many chunks of a text track are searched for coordinates, each up to this number of bytes.</summary>
    private const int SearchedChunks = 4,
        SearchedBytes = 1024;

    private readonly Dictionary<long, Track> _tracks = [];

    /// <summary>The size of the samples in fragments that give none, by track.</summary>
    private readonly Dictionary<long, long> _defaultSizes = [];

    private Mp4Box? _movie;

    /// <summary>The offsets of the next box to read, and of the last fragment that was read.</summary>
    private long _next,
        _fragment = -1;

    /// <summary>Reads the index, wherever it is, and the fragments up to the first one after an offset.</summary>
    public async ValueTask FindAsync(long until)
    {
        while (_movie is null || (_fragment < until && _defaultSizes.Count > 0 && _tracks.Values.Any(track => track.MayHavePlaces)))
        {
            if (await file.AtAsync(_next, file.Size) is not { } box)
            {
                _next = file.Size;
                return;
            }
            _next = box.End;
            if (box.Type == "moov" && _movie is null)
                await ReadMovieAsync(box);
            else if (box.Type == "moof")
                await ReadFragmentAsync(box);
        }
    }

    /// <summary>A sentence of NMEA, a named latitude, or two numbers with many decimals.</summary>
    [GeneratedRegex(@"\$G[A-Z](RMC|GGA)|\b(GPS|lat|latitude)\W{1,3}[NS]?\d|\d\.\d{4,}\D{1,20}\d{1,3}\.\d{4}", RegexOptions.IgnoreCase)]
    private static partial Regex Coordinates();

    private async ValueTask ReadMovieAsync(Mp4Box movie)
    {
        _movie = movie;
        var boxes = await file.InAsync(movie);
        foreach (var track in boxes["trak"])
            await ReadTrackAsync(await file.InAsync(track));
        foreach (var box in (await file.InAsync(boxes["mvex"].FirstOrDefault()))["trex"])
        {
            var defaults = await file.ContentAsync(box);
            _defaultSizes[NumberIn(defaults, 4)] = NumberIn(defaults, 16);
        }
    }

    private async ValueTask ReadTrackAsync(ILookup<string, Mp4Box> boxes)
    {
        var header = await file.ContentAsync(boxes["tkhd"].FirstOrDefault());
        var media = await file.InAsync(boxes["mdia"].FirstOrDefault());
        var handler = TypeIn(await file.ContentAsync(media["hdlr"].FirstOrDefault()), 8);
        if (handler is "vide" or "soun" or "auxv" or "pict" or "tmcd" or "clcp" or "subp")
            return;
        var tables = await file.InAsync((await file.InAsync(media["minf"].FirstOrDefault()))["stbl"].FirstOrDefault());
        var format = TypeIn(await file.ContentAsync(tables["stsd"].FirstOrDefault()), 12);
        var track = new Track
        {
            HasPlaces = format is "gpmd" or "camm" || handler is not ("" or "text" or "sbtl" or "subt"),
            Unsearched = handler.Length == 0 ? 0 : SearchedChunks,
        };
        _tracks[NumberIn(header, NumberIn(header, 0, 1) == 0 ? 12 : 20)] = track;
        await ReadChunksAsync(track, tables);
    }

    private async ValueTask ReadChunksAsync(Track track, ILookup<string, Mp4Box> tables)
    {
        var (isCompact, width) = (!tables.Contains("stsz"), tables.Contains("stco") ? 4 : 8);
        var runs = await file.ContentAsync(tables["stsc"].FirstOrDefault());
        var sizes = await file.ContentAsync(tables[isCompact ? "stz2" : "stsz"].FirstOrDefault());
        var offsets = await file.ContentAsync(tables["stco"].Concat(tables["co64"]).FirstOrDefault());
        var (common, bits) = isCompact ? (0, (int)Math.Clamp(NumberIn(sizes, 7, 1), 4, 32)) : (NumberIn(sizes, 4), 32);
        var (chunks, lastRun) = (Math.Min(NumberIn(offsets, 4), (offsets.Length - 8) / width), ((runs.Length - 8) / 12) - 1);
        var (run, sample, samples) = (0, 0L, common > 0 ? NumberIn(sizes, 8) : (sizes.Length - 12L) * 8 / bits);
        for (var chunk = 0L; chunk < chunks && sample < samples && track.MayHavePlaces; chunk++)
        {
            // Chunks are numbered from 1.
            while (run < lastRun && NumberIn(runs, 8 + (12 * (run + 1))) <= chunk + 1)
                run++;
            var count = Math.Min(NumberIn(runs, 12 + (12 * run)), samples - sample);
            var length = count * common;
            for (var i = 0; common == 0 && i < count; i++)
                length += SizeOf(sample + i);
            sample += count;
            await AddAsync(track, NumberIn(offsets, 8 + (width * chunk), width), length);
        }

        long SizeOf(long number) =>
            bits == 4
                ? (NumberIn(sizes, 12 + (number / 2), 1) >> (int)(4 - (4 * (number % 2)))) & 0xF
                : NumberIn(sizes, 12 + (number * bits / 8), bits / 8);
    }

    /// <summary>Samples without an offset follow those before them, so the sizes of all tracks count.</summary>
    private async ValueTask ReadFragmentAsync(Mp4Box fragment)
    {
        var at = _fragment = fragment.Start;
        foreach (var part in (await file.InAsync(fragment))["traf"])
        {
            var boxes = await file.InAsync(part);
            var header = await file.ContentAsync(boxes["tfhd"].FirstOrDefault());
            var (flags, id) = ((FragmentFields)NumberIn(header, 1, 3), NumberIn(header, 4));
            var sizeAt = 8;
            if (flags.HasFlag(FragmentFields.BaseOffset))
            {
                at = NumberIn(header, 8, 8);
                sizeAt += 8;
            }
            else if (flags.HasFlag(FragmentFields.BaseIsFragment))
                at = fragment.Start;
            sizeAt += 4 * int.PopCount((int)(flags & (FragmentFields.Description | FragmentFields.Duration)));
            var (origin, size) = (at, flags.HasFlag(FragmentFields.Size) ? NumberIn(header, sizeAt) : _defaultSizes.GetValueOrDefault(id));
            foreach (var box in boxes["trun"])
            {
                var (offset, length) = RunIn(await file.ContentAsync(box), size);
                at = origin + offset ?? at;
                if (_tracks.TryGetValue(id, out var track))
                    await AddAsync(track, at, length);
                at += length;
            }
        }
    }

    private static (int? Offset, long Length) RunIn(ReadOnlyMemory<byte> run, long defaultSize)
    {
        var (flags, count) = ((RunFields)NumberIn(run, 1, 3), NumberIn(run, 4));
        int? offset = flags.HasFlag(RunFields.Offset) ? (int)NumberIn(run, 8) : null;
        if (!flags.HasFlag(RunFields.Size))
            return (offset, count * defaultSize);
        var (at, length) = (8 + BytesOf(RunFields.Offset | RunFields.FirstFlags | RunFields.Duration), 0L);
        for (var i = 0; i < count && at < run.Length; i++)
        {
            length += NumberIn(run, at);
            at += BytesOf(RunFields.Duration | RunFields.Size | RunFields.Flags | RunFields.TimeOffset);
        }
        return (offset, length);

        int BytesOf(RunFields fields) => 4 * int.PopCount((int)(flags & fields));
    }

    /// <summary>A damaged table must not destroy the index.</summary>
    private async ValueTask AddAsync(Track track, long at, long length)
    {
        if (at <= 0 || at >= file.Size || length <= 0 || length > file.Size || (at >= _movie!.Start && at < _movie.End))
            return;
        if (track is { HasPlaces: false, Unsearched: > 0 })
        {
            track.Unsearched--;
            var text = await file.BytesAsync(at, at + Math.Min(length, SearchedBytes));
            track.HasPlaces = Coordinates().IsMatch(Encoding.Latin1.GetString(text.Span));
        }
        if (track.HasPlaces)
            found(at, at < _movie.Start ? Math.Min(at + length, _movie.Start) : at + length);
    }

    /// <summary>The flags of the box <c>tfhd</c>.</summary>
    [Flags]
    private enum FragmentFields
    {
        BaseOffset = 0x1,
        Description = 0x2,
        Duration = 0x8,
        Size = 0x10,
        BaseIsFragment = 0x20000,
    }

    /// <summary>The flags of the box <c>trun</c>.</summary>
    [Flags]
    private enum RunFields
    {
        Offset = 0x1,
        FirstFlags = 0x4,
        Duration = 0x100,
        Size = 0x200,
        Flags = 0x400,
        TimeOffset = 0x800,
    }

    private sealed class Track
    {
        public bool HasPlaces { get; set; }

        /// <summary>The number of chunks that can still show coordinates.</summary>
        public int Unsearched { get; set; }

        public bool MayHavePlaces => HasPlaces || Unsearched > 0;
    }
}
