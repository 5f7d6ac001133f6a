using System.Runtime.InteropServices;
using System.Text;

namespace Connect.RingDaemon.Checks;

/// <summary>The size of a file system, and what a user other than root can still use of it.</summary>
/// <param name="Inodes">Each file needs one. Zero if the file system has no such limit, like Btrfs.</param>
/// <param name="FreeInodes">Negative if the file system does not know, like CephFS.</param>
internal sealed record DiskSpace(long Bytes, long FreeBytes, long Inodes = 0, long FreeInodes = 0)
{
    /// <summary>Positions in <c>struct statvfs</c> of 64-bit Linux, in words of eight bytes.</summary>
    private const int InodesAt = 5,
        FreeInodesAt = 7,
        IdAt = 8,
        Words = 16;

    /// <summary>Tells file systems of the same size apart. Some have none.</summary>
    public long Id { get; private init; }

    public static DiskSpace Of(string folder)
    {
        var drive = new DriveInfo(folder);
        var space = new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
        var status = new long[Words];
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess || statvfs(Encoding.UTF8.GetBytes(folder + '\0'), status) != 0)
            return space;
        return space with { Inodes = status[InodesAt], FreeInodes = status[FreeInodesAt], Id = status[IdAt] };
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int statvfs(byte[] path, [Out] long[] status);
}
