using System.Diagnostics;
using System.Globalization;

namespace Connect.RingDaemon.Tests.Fuzzing;

/// <summary><c>scripts/fuzz</c> and <c>scripts/test --all</c> run this for longer.</summary>
[Collection("fuzz"), Trait("Run", "slow")]
public sealed class PacketFuzzTests(ITestOutputHelper output)
{
    /// <summary>The default number of packets: a few seconds on one core.</summary>
    private const long DefaultPackets = 100_000;

    [Fact]
    public void No_packet_throws_exceeds_its_limits_or_is_decoded_as_another_one()
    {
        var packets = Setting("CONNECT_FUZZ_PACKETS", DefaultPackets);
        var seed = (ulong)Setting("CONNECT_FUZZ_SEED", 1);
        using var fuzzer = new PacketFuzzer();
        var began = Stopwatch.StartNew();
        for (var i = 0L; i < packets; i++)
            fuzzer.Run(unchecked(seed + (ulong)i));
        output.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{packets} packets, seeds {seed} to {unchecked(seed + (ulong)packets - 1)}, {began.Elapsed.TotalSeconds:0.0} s; "
                    + $"{fuzzer.Read} were read, {fuzzer.SpoiledAndRead} of them spoiled; no violation"
            )
        );
        // Some damaged packets must pass the decoder, or the properties were hardly tested.
        if (packets >= 10_000)
            Assert.True(fuzzer.SpoiledAndRead > packets / 1000, $"only {fuzzer.SpoiledAndRead} spoiled packets could be read");
    }

    private static long Setting(string name, long otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? long.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}

[CollectionDefinition("fuzz", DisableParallelization = true)]
public sealed class FuzzTests;
