using Connect.Node.Security;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Membership.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Fuzzing;

/// <summary>Sends random packets to the decoders. Each packet has a seed of its own, so a violation can be repeated alone. The properties:
/// decoders do not throw; memory and time stay within limits; a decoded value equals the encoded one; a value has only one encoding; a
/// sealed packet opens once, and a damaged one never.</summary>
internal sealed class PacketFuzzer : IDisposable
{
    /// <summary>Bytes that decoding may allocate for each input byte: records, two bytes per character, and builders that double their
    /// capacity.</summary>
    private const int BytesForByte = 64;

    private const int BytesAtLeast = 8 << 10;

    /// <summary>A key that does not fit causes an exception with a stack trace. There are two keys here.</summary>
    private const int BytesAtLeastSealed = 64 << 10;

    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(20);

    private readonly FakeTimeProvider _time = new(new(2026, 11, 20, 12, 0, 0, TimeSpan.Zero));
    private readonly SealedPackets _seal;
    private readonly byte[] _into = new byte[WireLimits.Packet];

    public PacketFuzzer()
    {
        _seal = new(new ClusterKeys([new byte[32], [.. Enumerable.Repeat((byte)1, 32)]]), "fuzz", "gossip", WireLimits.Exchange, _time);
        // Fill the window of seen nonces first, so that its growth is not counted for a packet.
        for (var i = 0; i < 10_000; i++)
            _seal.TryOpen(_seal.Seal([]), out _);
    }

    /// <summary>The number of damaged packets that could be decoded. If it is near zero, the fuzzer tests only the first checks.</summary>
    public long SpoiledAndRead { get; private set; }

    public long Read { get; private set; }

    /// <exception cref="FuzzException">A property was violated.</exception>
    public void Run(ulong seed)
    {
        var dice = new Prng(seed);
        var maker = new PacketMaker(dice);
        try
        {
            switch (dice.Below(10))
            {
                case 0:
                    ReadMessage(maker.Noise(WireLimits.Packet), spoiled: true);
                    break;
                case 1:
                    ReadExchange(maker.Noise(2048), spoiled: true);
                    break;
                case 2 or 3:
                    WholeMessage(maker.Message());
                    break;
                case 4:
                    WholeExchange(maker.Exchange());
                    break;
                case 5 or 6 or 7:
                    ReadMessage(maker.Spoil(Encoded(maker.Message())), spoiled: true);
                    break;
                case 8:
                    ReadExchange(maker.Spoil(EncodedExchange(maker.Exchange())), spoiled: true);
                    break;
                default:
                    Seal(maker, dice);
                    break;
            }
        }
        catch (Exception e) when (e is not FuzzException)
        {
            throw new FuzzException($"seed {seed}: {e.GetType().Name}: {e.Message}", e);
        }
        catch (FuzzException e)
        {
            throw new FuzzException($"seed {seed}: {e.Message}", e);
        }
    }

    public void Dispose() => _seal.Dispose();

    private void WholeMessage(Message message)
    {
        var bytes = Encoded(message);
        if (bytes.Length == 0)
            return; // the message is too large, and the encoder reported it
        var read = ReadMessage(bytes, spoiled: false) ?? throw new FuzzException("a message that was encoded cannot be read");
        Holds(
            read with { Rumours = [] } == message with { Rumours = [] } && read.Rumours.SequenceEqual(message.Rumours),
            "a message is read as another one"
        );
        Holds(message.Rumours.All(r => MessageCodec.SizeOf(r) is > 0 and < int.MaxValue or int.MaxValue), "a rumour has no size");
    }

    private void WholeExchange((string Peer, System.Collections.Immutable.ImmutableArray<MemberReport> Reports) state)
    {
        var bytes = EncodedExchange(state);
        if (bytes.Length == 0)
            return;
        var read = ReadExchange(bytes, spoiled: false) ?? throw new FuzzException("an exchange that was encoded cannot be read");
        Holds(read.Peer == state.Peer && read.Reports.SequenceEqual(state.Reports), "an exchange is read as another one");
    }

    private Message? ReadMessage(byte[] bytes, bool spoiled)
    {
        Message? message = null;
        Bounded(bytes.Length, () => MessageCodec.TryDecode(bytes, out message));
        if (message is null)
            return null;
        Count(spoiled);
        var length = MessageCodec.Encode(message, _into);
        Holds(_into.AsSpan(0, length).SequenceEqual(bytes), "a message has two spellings");
        return message;
    }

    private Exchanged? ReadExchange(byte[] bytes, bool spoiled)
    {
        Exchanged? exchanged = null;
        Bounded(bytes.Length, () => ExchangeCodec.TryDecode(bytes, out exchanged));
        if (exchanged is null)
            return null;
        Count(spoiled);
        Holds(ExchangeCodec.Encode(exchanged.Peer, exchanged.Reports).AsSpan().SequenceEqual(bytes), "an exchange has two spellings");
        return exchanged;
    }

    private void Seal(PacketMaker maker, Prng dice)
    {
        var content = maker.Noise(600);
        var packet = _seal.Seal(content);
        byte[] spoiled = dice.Below(4) == 0 ? maker.Noise(700) : maker.Spoil(packet);
        byte[]? opened = null;
        if (!spoiled.AsSpan().SequenceEqual(packet))
        {
            Bounded(spoiled.Length, () => _seal.TryOpen(spoiled, out opened), BytesAtLeastSealed);
            Holds(opened is null, "a spoiled packet opened");
        }
        // Bounded may repeat this if it was slow, but the packet opens only once.
        Bounded(packet.Length, () => opened = _seal.TryOpen(packet, out var once) ? once : opened, BytesAtLeastSealed);
        Holds(opened is not null && opened.AsSpan().SequenceEqual(content), "a sealed packet did not open as it was");
        Holds(!_seal.TryOpen(packet, out _), "a packet opened twice");
    }

    private byte[] Encoded(Message message) => _into[..MessageCodec.Encode(message, _into)];

    private static byte[] EncodedExchange((string Peer, System.Collections.Immutable.ImmutableArray<MemberReport> Reports) state)
    {
        try
        {
            return ExchangeCodec.Encode(state.Peer, state.Reports);
        }
        catch (InvalidOperationException)
        {
            return []; // texts at their length limits can exceed the size of an exchange
        }
    }

    /// <summary>Repeats a slow run up to three times, because a busy machine can slow down one.</summary>
    private static void Bounded(int length, Action read, int atLeast = BytesAtLeast)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (bytes, since) = (GC.GetAllocatedBytesForCurrentThread(), ProcessorTime.Now());
            read();
            var took = ProcessorTime.Now() - since;
            var taken = GC.GetAllocatedBytesForCurrentThread() - bytes;
            Holds(taken <= atLeast + ((long)length * BytesForByte), $"reading {length} bytes took {taken} bytes of memory");
            if (took <= Longest)
                return;
            Holds(attempt < 3, $"reading {length} bytes took {took.TotalMilliseconds:0} ms");
        }
    }

    private void Count(bool spoiled)
    {
        Read++;
        if (spoiled)
            SpoiledAndRead++;
    }

    private static void Holds(bool condition, string otherwise)
    {
        if (!condition)
            throw new FuzzException(otherwise);
    }
}

/// <summary>A property of the decoders was violated. The message starts with the seed that repeats it.</summary>
public sealed class FuzzException(string message, Exception? inner = null) : Exception(message, inner);
