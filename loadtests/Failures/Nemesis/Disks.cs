using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Gives every node of a stopped ring a file system of its own: ext4 in a file, mounted at the node's folder. It needs root and a
/// loop device.</summary>
public static class Disks
{
    /// <summary>Moves the nodes' data onto the new file systems. The ring must be stopped.</summary>
    public static async Task MountAsync(RingUnderTest ring, int mebibytes, CancellationToken cancel)
    {
        Directory.CreateDirectory(ImagesOf(ring.Folder));
        foreach (var node in ring.Nodes)
        {
            var image = Path.Combine(ImagesOf(ring.Folder), node.Name + ".img");
            await SystemProgram.RunAsync("truncate", cancel, "--size", $"{mebibytes}M", image);
            await SystemProgram.RunAsync("mkfs.ext4", cancel, "-q", "-m", "0", "-F", image);
            Directory.Move(node.Folder, node.Folder + ".moving");
            Directory.CreateDirectory(node.Folder);
            await SystemProgram.RunAsync("mount", cancel, "-o", "loop", image, node.Folder);
            Directory.Delete(Path.Combine(node.Folder, "lost+found"));
            await SystemProgram.RunAsync("cp", cancel, "--archive", "--no-target-directory", node.Folder + ".moving", node.Folder);
            Directory.Delete(node.Folder + ".moving", recursive: true);
        }
    }

    /// <summary>Unmounts all file systems below a ring's folder and deletes their images, also those of a killed run. The ring must be
    /// stopped.</summary>
    public static async Task UnmountAsync(string folder, CancellationToken cancel)
    {
        var mounts = File.ReadAllLines("/proc/mounts").Select(line => line.Split(' ')[1]);
        foreach (var mounted in mounts.Where(m => m.StartsWith(folder + "/", StringComparison.Ordinal)))
            await SystemProgram.RunAsync("umount", cancel, mounted);
        if (Directory.Exists(ImagesOf(folder)))
            Directory.Delete(ImagesOf(folder), recursive: true);
    }

    private static string ImagesOf(string folder) => folder + ".disks";
}
