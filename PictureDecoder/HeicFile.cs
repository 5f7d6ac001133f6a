using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Connect.Node.Files;
using NetVips;
using static NetVips.Enums;

namespace Connect.PictureDecoder;

/// <summary>The main picture of a HEIC file, read with the system's libheif. The bundled libvips has no HEVC decoder. Nothing is freed,
/// because the process ends afterwards.</summary>
internal sealed partial class HeicFile
{
    private const string Library = "libheif.so.1";

    // Values of enumerations in heif.h.
    private const int Hevc = 1,
        Rgb = 1,
        Planar444 = 3,
        Red = 3,
        Green = 4,
        Blue = 5,
        Alpha = 6,
        DisplayP3 = 12;

    private readonly nint _handle;

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public HeicFile(byte[] bytes)
    {
        var context = heif_context_alloc();
        if (heif_context_read_from_memory(context, bytes, bytes.Length, 0).Code != 0)
        {
            DetachExtras(bytes);
            context = heif_context_alloc();
            heif_context_read_from_memory(context, bytes, bytes.Length, 0).Check();
        }
        heif_context_get_primary_image_handle(context, out _handle).Check();
    }

    public (int Width, int Height) Size => (heif_image_handle_get_width(_handle), heif_image_handle_get_height(_handle));

    /// <summary>Loads libheif and its plugins, or returns what is missing.</summary>
    public static PictureFault LoadLibrary()
    {
        if (!NativeLibrary.TryLoad(Library, out var library))
            return PictureFault.NoLibheif;
        if (NativeLibrary.TryGetExport(library, nameof(heif_init), out _))
            _ = heif_init(0);
        return heif_have_decoder_for_format(Hevc) == 0 ? PictureFault.NoHevcPlugin : PictureFault.None;
    }

    /// <summary>The upright pixels with their color profile.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public Image Decode()
    {
        // Separate planes save libheif a copy of the whole picture.
        heif_decode_image(_handle, out var decoded, Rgb, Planar444, 0).Check();
        var image = Plane(decoded, Red).Bandjoin(Plane(decoded, Green), Plane(decoded, Blue));
        if (heif_image_has_channel(decoded, Alpha) != 0)
            image = image.Bandjoin(Plane(decoded, Alpha));
        image = image.Copy(interpretation: Interpretation.Srgb);
        return Profile() is { } profile ? image.Mutate(i => i.Set(GValue.BlobType, Conversion.ProfileField, profile)) : image;
    }

    private byte[]? Profile()
    {
        var profile = new byte[heif_image_handle_get_raw_color_profile_size(_handle)];
        if (profile.Length > 0 && heif_image_handle_get_raw_color_profile(_handle, profile).Code == 0)
            return profile;
        // The second field names the primary colors.
        return heif_image_handle_get_nclx_color_profile(_handle, out var nclx).Code == 0 && Marshal.ReadInt32(nclx, 4) == DisplayP3
            ? Image.ProfileLoad("p3")
            : null;
    }

    private static Image Plane(nint decoded, int channel)
    {
        var pixels = heif_image_get_plane_readonly(decoded, channel, out var stride);
        var (height, bits) = (heif_image_get_height(decoded, channel), heif_image_get_bits_per_pixel_range(decoded, channel));
        var (columns, format) = bits > 8 ? (stride / 2, BandFormat.Ushort) : (stride, BandFormat.Uchar);
        var plane = Image
            .NewFromMemory(pixels, (ulong)stride * (ulong)height, columns, height, 1, format)
            .Crop(0, 0, heif_image_get_width(decoded, channel), height);
        return bits > 8 ? (plane >> (bits - 8)).Cast(BandFormat.Uchar) : plane;
    }

    /// <summary>Since iOS 18, thumbnails, gain maps and metadata can belong to two pictures of a file, which libheif 1.15 refuses. They are
    /// not needed, so their references get a type that it ignores.</summary>
    private static void DetachExtras(Span<byte> file)
    {
        for (var rest = ContentOf(ContentOf(file, "meta"u8), "iref"u8); SizeOfBox(rest) is { } size; rest = rest[size..])
            if (!rest[4..].StartsWith("dimg"u8)) // the tiles of a picture
                "free"u8.CopyTo(rest[4..]);
    }

    /// <summary>What follows the size, type and version of a box (ISO 14496-12); empty if there is no such box.</summary>
    private static Span<byte> ContentOf(Span<byte> boxes, ReadOnlySpan<byte> type)
    {
        for (; SizeOfBox(boxes) is { } size; boxes = boxes[size..])
            if (size >= 12 && boxes[4..].StartsWith(type))
                return boxes[12..size];
        return [];
    }

    private static int? SizeOfBox(ReadOnlySpan<byte> boxes) =>
        BinaryPrimitives.TryReadInt32BigEndian(boxes, out var size) && size >= 8 && size <= boxes.Length ? size : null;

    [LibraryImport(Library)]
    private static partial Error heif_init(nint options);

    [LibraryImport(Library)]
    private static partial int heif_have_decoder_for_format(int format);

    [LibraryImport(Library)]
    private static partial nint heif_context_alloc();

    [LibraryImport(Library)]
    private static partial Error heif_context_read_from_memory(nint context, ReadOnlySpan<byte> bytes, nint size, nint options);

    [LibraryImport(Library)]
    private static partial Error heif_context_get_primary_image_handle(nint context, out nint handle);

    [LibraryImport(Library)]
    private static partial int heif_image_handle_get_width(nint handle);

    [LibraryImport(Library)]
    private static partial int heif_image_handle_get_height(nint handle);

    [LibraryImport(Library)]
    private static partial nint heif_image_handle_get_raw_color_profile_size(nint handle);

    [LibraryImport(Library)]
    private static partial Error heif_image_handle_get_raw_color_profile(nint handle, Span<byte> profile);

    [LibraryImport(Library)]
    private static partial Error heif_image_handle_get_nclx_color_profile(nint handle, out nint profile);

    [LibraryImport(Library)]
    private static partial Error heif_decode_image(nint handle, out nint image, int colorspace, int chroma, nint options);

    [LibraryImport(Library)]
    private static partial int heif_image_has_channel(nint image, int channel);

    [LibraryImport(Library)]
    private static partial int heif_image_get_width(nint image, int channel);

    [LibraryImport(Library)]
    private static partial int heif_image_get_height(nint image, int channel);

    [LibraryImport(Library)]
    private static partial int heif_image_get_bits_per_pixel_range(nint image, int channel);

    [LibraryImport(Library)]
    private static partial nint heif_image_get_plane_readonly(nint image, int channel, out int stride);

    private readonly record struct Error(int Code, int Subcode, nint Message)
    {
        public void Check()
        {
            if (Code != 0)
                throw new InvalidDataException(Marshal.PtrToStringUTF8(Message));
        }
    }
}
