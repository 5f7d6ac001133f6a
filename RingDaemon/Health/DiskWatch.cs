using Connect.Node.Ring;

namespace Connect.RingDaemon.Health;

/// <summary>Checks the free space of the server's data folder. A server on a full disk does not stop: it waits, and all writers wait with
/// it. So the node leaves the ring before that.</summary>
public static class DiskWatch
{
    /// <summary>Null if there is enough space or nothing to check.</summary>
    /// <param name="folder">The data folder, or null if it is on another machine.</param>
    /// <param name="minFreeBytes">The required free space in bytes.</param>
    public static DiskFault? Fault(string? folder, long minFreeBytes)
    {
        if (folder is null)
            return null;
        if (!Directory.Exists(folder))
            return new(folder, IsFull: false, $"its data folder {folder} is gone");
        try
        {
            if (IsEmptied(folder))
                return new(folder, IsFull: false, $"the files in its data folder {folder} are gone");
            var free = new DriveInfo(folder).AvailableFreeSpace;
            return free >= minFreeBytes
                ? null
                : new(folder, IsFull: true, $"{free >> 20} MiB free in {folder}, {minFreeBytes >> 20} MiB are needed");
        }
        catch (IOException e)
        {
            return new(folder, IsFull: false, $"its disk cannot be read: {e.Message}");
        }
    }

    /// <summary>Whether the files that every server has were deleted. A running server does not notice this, and loses all that it
    /// writes.</summary>
    public static bool IsEmptied(string folder)
    {
        try
        {
            // Listing shows whether this user may look into the folder at all.
            return !Path.Exists(Path.Combine(folder, "mysql")) && !Directory.EnumerateFiles(folder, "ibdata1*").Any();
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }
}
