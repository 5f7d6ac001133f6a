using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Threading.Channels;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.RingDaemon.Gossip;

/// <summary>
/// Runs <see cref="MembershipCore"/> with a real clock and network. One thread passes inputs to the core and carries out its effects. All
/// other code only adds inputs to the queue. No method waits, except <see cref="LeaveAsync"/>.
/// </summary>
public sealed partial class MembershipHost : IAsyncDisposable
{
    private const int InboxCapacity = 1024;

    /// <summary>The maximum number of inputs before a tick.</summary>
    private const int MaxInputsPerTick = 256;

    /// <summary>The loop wakes at least this often. So a longer gap means that the whole process was paused.</summary>
    private static readonly TimeSpan WakeInterval = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan StallAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>How long expired deadlines wait until all received packets are read.</summary>
    private static readonly TimeSpan DrainLimit = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _time;
    private readonly long _origin;
    private readonly ILogger<MembershipHost> _log;
    private readonly MembershipStore _store;
    private readonly MembershipCore _core;
    private readonly Inbox _inbox = new(InboxCapacity);
    private readonly SealedPackets _seal;
    private readonly GossipSocket _socket;
    private readonly ExchangeRunner _exchanges;
    private readonly ViewFeed _views;
    private readonly Thread _loop;
    private readonly List<Effect> _effects = [];
    private readonly TaskCompletionSource _farewell = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _me;
    private Persist _known;
    private Task _saving = Task.CompletedTask;
    private int _saverBusy;
    private volatile bool _closing;
    private bool _leaving;
    private long _stalls;
    private int _awareness;
    private IReadOnlyList<string> _onlyByTcp = [];

    /// <exception cref="System.Net.Sockets.SocketException">The port is in use.</exception>
    /// <exception cref="ArgumentException">The facts contain a value that does not fit into a packet.</exception>
    public MembershipHost(MembershipSetup setup, IExchangeClient client, ILogger<MembershipHost> log, TimeProvider time)
    {
        Check(setup.Facts);
        (_time, _log, _me, _origin) = (time, log, setup.Facts.Name, time.GetTimestamp());
        _store = new(setup.StateFolder);
        var remembered = _store.Load(out var fault);
        if (fault is not null)
            Warn(fault);
        var former = remembered.FirstOrDefault(m => m.Name == _me)?.Incarnation ?? 0;
        // Use the clock, so that it is higher than before the restart even if the file is lost. Use the file, in case the clock was set
        // back.
        var incarnation = Math.Max((ulong)time.GetUtcNow().ToUnixTimeMilliseconds(), former + 1);
        var seed = BinaryPrimitives.ReadUInt64LittleEndian(RandomNumberGenerator.GetBytes(8));
        _core = new(setup.Options, setup.Facts, incarnation, seed, remembered, Now);
        _views = new(_core.View);
        _known = new(_core.Reports);
        _seal = new(setup.Keys, setup.Cluster, "gossip", WireLimits.Packet, time);
        _socket = new(setup.ListenAt(), _seal, _inbox);
        _exchanges = new(_me, setup.Keys, setup.Cluster, client, _inbox, () => Volatile.Read(ref _known).Members, time);
        _loop = new(Run) { IsBackground = true, Name = "membership" };
    }

    /// <summary>The latest view.</summary>
    public View Current => _views.Current;

    public MembershipStats Stats =>
        new(
            _seal.Stats,
            _exchanges.Stats,
            _socket.Unsent,
            _inbox.Dropped,
            Interlocked.Read(ref _stalls),
            Volatile.Read(ref _awareness),
            Volatile.Read(ref _onlyByTcp)
        );

    private TimeSpan Now => _time.GetElapsedTime(_origin);

    public void Start()
    {
        _socket.Start();
        _loop.Start();
    }

    /// <summary>Returns a reader that gets the current view at once, and then each new one. A slow reader skips to the latest. It completes
    /// when the host is disposed.</summary>
    public ChannelReader<View> Subscribe() => _views.Subscribe();

    /// <summary>Looks for the ring with these daemons until each one has answered or is known. Stored members are always tried.</summary>
    public void Join(IEnumerable<string> daemonUrls)
    {
        var own = Current.Find(_me)?.Facts.DaemonUrl;
        List<string> seeds = [.. daemonUrls.Where(url => url != own)];
        if (seeds.Count > 0)
            _ = Task.Run(() => _exchanges.Join(seeds));
    }

    /// <summary>Asks once at those addresses that no member has. Members that have all moved find each other only in this way.</summary>
    public void LookAt(IEnumerable<string> daemonUrls)
    {
        var known = Current.Members.Where(member => member.Liveness != Liveness.Left).Select(member => member.Facts.DaemonUrl);
        foreach (var url in daemonUrls.Except(known).Shuffle())
            _exchanges.Begin(url);
    }

    /// <summary>Changes what this node reports about itself, and sends it to all members at once. Does nothing if the facts are
    /// unchanged.</summary>
    /// <exception cref="ArgumentException">A field does not fit into a packet, or the name has changed.</exception>
    public void SetFacts(MemberFacts facts)
    {
        Check(facts);
        if (facts.Name != _me)
            throw new ArgumentException($"{_me} cannot become {facts.Name}: a name is for life.", nameof(facts));
        _inbox.Post(new SetFacts(facts));
    }

    /// <summary>
    /// Declares a member dead at once and without a suspicion, because it refused or reset a connection. Ignored if a newer incarnation is
    /// known. If the member is alive, it refutes this.
    /// </summary>
    public void HardEvidence(string name, ulong incarnation, string why) => _inbox.Post(new HardEvidence(name, incarnation, why));

    /// <summary>Must be called when other traffic shows that a member is alive. If it is suspected here, it gets more time to refute,
    /// within limits.</summary>
    public void SignOfLife(string name) => _inbox.Post(new SignOfLife(name));

    /// <summary>Marks a member that will not return as having left. If it is alive, it refutes this.</summary>
    public void Forget(string name) => _inbox.Post(new Forget(name));

    /// <summary>Leaves the ring. Returns when all members should know it, or after <paramref name="deadline"/>. Dispose the host
    /// afterwards.</summary>
    public async Task LeaveAsync(TimeSpan deadline)
    {
        _inbox.Post(new Leave());
        await _farewell.Task.WaitAsync(deadline, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Answers <c>POST /v1/exchange</c>.</summary>
    /// <param name="sealedBody">At most <see cref="WireLimits.Exchange"/> bytes.</param>
    /// <returns>The encrypted answer; null if the body is from another cluster.</returns>
    public byte[]? HandleExchange(byte[] sealedBody) => _exchanges.Answer(sealedBody);

    public async ValueTask DisposeAsync()
    {
        _closing = true;
        _inbox.Wake();
        if (_loop.IsAlive)
            _loop.Join(TimeSpan.FromSeconds(2));
        _socket.Dispose();
        _exchanges.Dispose();
        _views.Complete();
        await _saving;
        _seal.Dispose();
    }

    private static void Check(MemberFacts facts)
    {
        if (!WireLimits.IsName(facts.Name))
            throw new ArgumentException($"'{facts.Name}' is not a name: 1 to 32 of a-z, 0-9 and '-'.", nameof(facts));
        if (facts.Source is { } source && !WireLimits.IsName(source))
            throw new ArgumentException($"'{source}' is not a member's name.", nameof(facts));
        if (facts.Unreached.Names.Length > WireLimits.Unreached || !facts.Unreached.Names.All(WireLimits.IsName))
            throw new ArgumentException($"'{facts.Unreached}' are not up to {WireLimits.Unreached} members' names.", nameof(facts));
        // Reserve space for the names of members that it may not reach later, so that the facts still fit then.
        if (MessageCodec.SizeOf(Rumour.Alive(facts with { Unreached = NameList.None }, 0)) > WireLimits.Facts)
            throw new ArgumentException(
                $"What {facts.Name} says about itself does not fit into a packet (texts up to {WireLimits.Text} bytes, "
                    + $"{WireLimits.Rumour} in all).",
                nameof(facts)
            );
    }

    private void Run()
    {
        try
        {
            Loop();
        }
        catch (ObjectDisposedException) when (_closing)
        {
            // On a busy machine the last step can take longer than DisposeAsync waits.
        }
    }

    private void Loop()
    {
        var lastWake = Now;
        var taken = 0;
        var drainUntil = TimeSpan.Zero;
        while (!_closing)
        {
            var due = _core.Due - Now;
            if (due > TimeSpan.Zero)
                _inbox.Wait(due < WakeInterval ? due : WakeInterval);
            var now = Now;
            if (now - lastWake > StallAfter)
            {
                Interlocked.Increment(ref _stalls);
                drainUntil = now + DrainLimit;
                Step(now, new Stalled(now - lastWake));
            }
            lastWake = now;
            if (taken < MaxInputsPerTick && _inbox.TryTake(out var input))
            {
                taken++;
                Step(now, input!);
                continue;
            }
            if (_core.Due > now)
                continue;
            // A member may already have answered. Read all received packets before its deadline is checked.
            if (taken < MaxInputsPerTick && _socket.Waiting && now < Later(drainUntil, _core.Due + DrainLimit))
            {
                _inbox.Wait(TimeSpan.FromMilliseconds(2));
                continue;
            }
            taken = 0;
            Step(now, Tick.Instance);
        }
    }

    private void Step(TimeSpan now, Input input)
    {
        _effects.Clear();
        _core.Step(now, input, _effects);
        Volatile.Write(ref _awareness, _core.AwarenessScore);
        Volatile.Write(ref _onlyByTcp, _core.OnlyByTcp);
        foreach (var effect in _effects)
            Execute(effect);
        _leaving |= input is Leave;
        if (_leaving && !_core.HasNews)
            _farewell.TrySetResult();
    }

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case Send send:
                _socket.Send(send.Address, send.Message);
                break;
            case ExchangeWith exchange:
                _exchanges.Begin(exchange);
                break;
            case ViewChanged changed:
                _views.Publish(changed.View);
                break;
            case Persist persist:
                Save(persist);
                break;
            case Note note:
                Say(note.Text);
                break;
        }
    }

    /// <summary>Saves in the background, so that a slow disk does not block the loop. Only one save runs at a time. Later changes are saved
    /// by the next one.</summary>
    private void Save(Persist known)
    {
        Volatile.Write(ref _known, known);
        if (Interlocked.Exchange(ref _saverBusy, 1) == 0)
            _saving = Task.Run(SaveWhatIsKnown);
    }

    private void SaveWhatIsKnown()
    {
        Persist saved;
        do
        {
            saved = Volatile.Read(ref _known);
            try
            {
                _store.Save(saved.Members);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Warn($"members cannot be saved: {e.Message}");
            }
            Interlocked.Exchange(ref _saverBusy, 0);
        } while (!ReferenceEquals(saved, Volatile.Read(ref _known)) && Interlocked.Exchange(ref _saverBusy, 1) == 0);
    }

    private static TimeSpan Later(TimeSpan a, TimeSpan b) => a > b ? a : b;

    [LoggerMessage(Level = LogLevel.Information, Message = "{Text}")]
    private partial void Say(string text);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Text}")]
    private partial void Warn(string text);
}
