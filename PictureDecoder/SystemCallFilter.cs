using System.Runtime.InteropServices;

namespace Connect.PictureDecoder;

/// <summary>A program for seccomp(2) that allows memory, threads, clocks and open descriptors. All other calls fail.</summary>
internal static class SystemCallFilter
{
    // Operations of classic BPF.
    private const ushort Load = 0x20,
        JumpIfEqual = 0x15,
        And = 0x54,
        Return = 0x06;

    // Offsets in struct seccomp_data.
    private const uint CallAt = 0,
        ArchitectureAt = 4,
        ArgumentsAt = 16;

    private const uint Allow = 0x7FFF_0000;

    /// <summary>The error ENOSYS. With it, the C library falls back from clone3, whose flags a filter cannot read, to clone.</summary>
    private const uint Refuse = 0x0005_0000 | 38;

    private const uint CloneThread = 0x10000;

    /// <summary>MAP_SHARED and MAP_GROWSDOWN. The memory limit does not count such mappings.</summary>
    private const uint UncountedMemory = 0x101;

    private static readonly uint[] Allowed =
    [
        Number(0, 63), // read
        Number(1, 64), // write
        Number(20, 66), // writev
        Number(17, 67), // pread64
        Number(18, 68), // pwrite64
        Number(8, 62), // lseek
        Number(3, 57), // close
        Number(7, 73), // poll, ppoll
        Number(12, 214), // brk
        Number(11, 215), // munmap
        Number(25, 216), // mremap
        Number(10, 226), // mprotect
        Number(28, 233), // madvise
        Number(324, 283), // membarrier
        Number(202, 98), // futex
        Number(273, 99), // set_robust_list
        Number(334, 293), // rseq
        Number(24, 124), // sched_yield
        Number(204, 123), // sched_getaffinity
        Number(13, 134), // rt_sigaction
        Number(14, 135), // rt_sigprocmask
        Number(15, 139), // rt_sigreturn
        Number(131, 132), // sigaltstack
        Number(219, 128), // restart_syscall
        Number(228, 113), // clock_gettime
        Number(230, 115), // clock_nanosleep
        Number(96, 169), // gettimeofday
        Number(39, 172), // getpid
        Number(186, 178), // gettid
        Number(318, 278), // getrandom
        Number(99, 179), // sysinfo
        Number(60, 93), // exit
        Number(231, 94), // exit_group
    ];

    public static Instruction[] For(int process)
    {
        List<Instruction> filter =
        [
            new(Load, 0, 0, ArchitectureAt),
            new(JumpIfEqual, 1, 0, Number(0xC000_003E, 0xC000_00B7)),
            new(Return, 0, 0, Refuse),
            new(Load, 0, 0, CallAt),
        ];
        foreach (var call in Allowed)
        {
            filter.Add(new(JumpIfEqual, 0, 1, call));
            filter.Add(new(Return, 0, 0, Allow));
        }
        filter.AddRange(AllowIf(Number(56, 220), 0, CloneThread, CloneThread)); // clone
        filter.AddRange(AllowIf(Number(234, 131), 0, uint.MaxValue, (uint)process)); // tgkill
        filter.AddRange(AllowIf(Number(9, 222), 3, UncountedMemory, 0)); // mmap
        filter.Add(new(Return, 0, 0, Refuse));
        return [.. filter];
    }

    private static Instruction[] AllowIf(uint call, uint argument, uint mask, uint value) =>
        [
            new(JumpIfEqual, 0, 5, call),
            new(Load, 0, 0, ArgumentsAt + (argument * sizeof(ulong))),
            new(And, 0, 0, mask),
            new(JumpIfEqual, 0, 1, value),
            new(Return, 0, 0, Allow),
            new(Return, 0, 0, Refuse),
        ];

    private static uint Number(uint x64, uint arm64) =>
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => x64,
            Architecture.Arm64 => arm64,
            _ => throw new PlatformNotSupportedException("Pictures need an amd64 or arm64 processor."),
        };

    /// <summary>struct sock_filter.</summary>
    internal readonly record struct Instruction(ushort Operation, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}
