using System.Runtime.InteropServices;

namespace Connect.PictureDecoder;

/// <summary>Takes files, sockets and other processes away from this process for good, and limits its memory and processor time.</summary>
/// <remarks>The board's systemd unit forbids namespaces and, with systemd 252, Landlock and seccomp(2). It allows prctl(2), which filters
/// only the calling thread and its later threads. So a signal makes each thread of the runtime call it.</remarks>
internal static unsafe partial class Sandbox
{
    private const int SetDumpable = 4,
        SetSeccomp = 22,
        SetNoNewPrivileges = 38,
        FilterMode = 2;
    private const int ProcessorLimit = 0,
        DataLimit = 2;
    private const int GetDescriptorFlags = 1;

    /// <summary>SIGUSR2, which the runtime does not use.</summary>
    private const int FilterSignal = 12;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    private static FilterProgram _filter;
    private static volatile int _signalResult;

    /// <exception cref="InvalidOperationException">The kernel refused a step. The caller must not read a picture then.</exception>
    public static void Enter(long memoryBytes, int processorSeconds)
    {
        CloseInheritedDescriptors();
        PreferForOutOfMemoryKill();
        Check(SetLimit(DataLimit, [memoryBytes, memoryBytes]) == 0, "limit its memory");
        Check(SetLimit(ProcessorLimit, [processorSeconds, processorSeconds]) == 0, "limit its processor time");
        Check(Control(SetDumpable, 0, 0, 0, 0) == 0, "turn off core dumps");
        var instructions = SystemCallFilter.For(Environment.ProcessId);
        fixed (void* first = instructions)
        {
            _filter = new((ushort)instructions.Length, (nint)first);
            FilterOtherThreads();
            Check(FilterThisThread(), "set a seccomp filter");
        }
        Check(Open("/\0"u8, 0) < 0 && Socket(1, 1, 0) < 0, "give up files and sockets");
    }

    private static void FilterOtherThreads()
    {
        GC.WaitForPendingFinalizers();
        Check(Signal(FilterSignal, &OnSignal) != -1, "handle a signal");
        HashSet<string> done = [$"/proc/self/task/{Environment.ProcessId}"];
        while (Array.Find(Directory.GetDirectories("/proc/self/task"), done.Add) is { } thread)
        {
            // The handler is managed code, which must not interrupt the runtime at work.
            Check(SpinWait.SpinUntil(() => IsAsleep(thread), Deadline), "wait for its threads");
            _signalResult = 0;
            Check(SignalThread(Environment.ProcessId, int.Parse(Path.GetFileName(thread)), FilterSignal) == 0, "signal a thread");
            Check(SpinWait.SpinUntil(() => _signalResult != 0, Deadline) && _signalResult > 0, "set a seccomp filter");
        }
    }

    private static bool IsAsleep(string thread) => File.ReadAllText($"{thread}/stat").Contains(") S ", StringComparison.Ordinal);

    [UnmanagedCallersOnly]
    private static void OnSignal(int signal) => _signalResult = FilterThisThread() ? 1 : -1;

    private static bool FilterThisThread()
    {
        var filter = _filter;
        return Control(SetNoNewPrivileges, 1, 0, 0, 0) == 0 && Control(SetSeccomp, FilterMode, (nint)(&filter), 0, 0) == 0;
    }

    /// <summary>The runtime's own descriptors have the flag FD_CLOEXEC; inherited ones cannot have it.</summary>
    private static void CloseInheritedDescriptors()
    {
        foreach (var path in Directory.GetFileSystemEntries("/proc/self/fd"))
            if (int.Parse(Path.GetFileName(path)) is > 2 and var descriptor && ControlDescriptor(descriptor, GetDescriptorFlags) == 0)
                _ = Close(descriptor);
    }

    /// <summary>If the machine runs out of memory, the kernel must end this process and not the database server.</summary>
    private static void PreferForOutOfMemoryKill()
    {
        try
        {
            File.WriteAllText("/proc/self/oom_score_adj", "1000");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Some containers have a read-only /proc. The memory limit still applies.
        }
    }

    private static void Check(bool succeeded, string step)
    {
        if (!succeeded)
            throw new InvalidOperationException($"The picture decoder cannot {step}.");
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int Control(int option, nint second, nint third, nint fourth, nint fifth);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int SetLimit(int resource, ReadOnlySpan<long> softAndHard);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Signal(int signal, delegate* unmanaged<int, void> handler);

    [LibraryImport("libc", EntryPoint = "tgkill")]
    private static partial int SignalThread(int process, int thread, int signal);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int ControlDescriptor(int descriptor, int command);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);

    [LibraryImport("libc", EntryPoint = "open")]
    private static partial int Open(ReadOnlySpan<byte> path, int flags);

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int Socket(int family, int type, int protocol);

    /// <summary>struct sock_fprog.</summary>
    private readonly record struct FilterProgram(ushort Length, nint Instructions);
}
