using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Web.Overload;

/// <summary>
/// Decides who is served while the node cannot serve everybody (docs/operate/overload.md). Otherwise all requests would be in the queue of
/// the thread pool, and each step of a health check, a commit or a member's page would wait behind them.
/// <para>Members, and answers from memory, wait only while the thread pool has a backlog. Their turn ends when that has begun, so slow
/// clients and live streams hold nothing. All other work has a turn while it runs.</para>
/// </summary>
public sealed class RequestAdmission
{
    /// <summary>More waiting addresses than this are a crowd.</summary>
    public const int Crowd = 32;

    /// <summary>Enough to keep the processors busy while some pages wait for the database server.</summary>
    public static readonly int GuestTurns = Math.Max(4, 2 * Environment.ProcessorCount);

    /// <summary>Work items in the thread pool that count as a backlog. With fewer, a health check waits for milliseconds.</summary>
    private const int Backlog = 32;

    private const int Never = int.MaxValue;

    /// <summary>Requests wait here for the backlog. Static files wait like those that sign in, because their sender is not known.</summary>
    private readonly Room _members,
        _arrivingToSignIn,
        _arrivingGuests;

    /// <summary>The turns for work.</summary>
    private readonly Room _signingIn,
        _guests;
    private readonly Ranking _ranking;
    private readonly OverloadMeter _meter;
    private readonly TimeProvider _time;

    /// <summary>In a crowd, each page of a member takes a turn away from the guests, down to half of them.</summary>
    private int _membersAtWork;

    /// <param name="crowd">As <see cref="Crowd"/>.</param>
    public RequestAdmission(OverloadMeter meter, TimeProvider time, int crowd = Crowd)
    {
        (_meter, _time, _ranking) = (meter, time, new(time));
        _members = new(() => Environment.ProcessorCount, Never, time);
        _arrivingToSignIn = new(() => Environment.ProcessorCount, Never, time);
        _arrivingGuests = new(() => _members.Waiting > 0 ? 1 : Environment.ProcessorCount, crowd, time);
        _signingIn = new(() => Turns, Never, time);
        _guests = new(() => _members.Waiting > 0 ? 1 : Math.Max(GuestTurns / 4, Turns - _membersAtWork), crowd, time);
    }

    /// <summary>More guests ask than the node can serve.</summary>
    public bool HasCrowd => _guests.HasCrowd || _arrivingGuests.HasCrowd;

    /// <summary>True if the thread pool has a backlog.</summary>
    public Func<bool> IsBusy { get; init; } = () => ThreadPool.PendingWorkItemCount > Backlog;

    /// <summary>Completes when the work that is in the thread pool now has begun.</summary>
    public Func<Task> BacklogBegun { get; init; } = async () => await Task.Yield();

    /// <summary>The number of requests that wait for a turn.</summary>
    public int Waiting => _members.Waiting + _signingIn.Waiting + _guests.Waiting + _arrivingToSignIn.Waiting + _arrivingGuests.Waiting;

    /// <summary>A crowd would keep all its turns in use, and each of them makes the pages of members slower.</summary>
    private int Turns => HasCrowd ? GuestTurns / 2 : GuestTurns;

    /// <summary>The error for a refused request.</summary>
    public static NodeBusyException Refusal() => new(T["NodeTooManyRequests"]);

    /// <summary>Finds the rank of a request, and lets it wait while the thread pool has a backlog.</summary>
    /// <returns>False if it is turned away.</returns>
    /// <exception cref="TooManyRequestsException">Its own client has filled its part of the queue.</exception>
    public ValueTask<bool> ArriveAsync(HttpContext context, bool isStatic = false)
    {
        var rank = Ticket.Of(context).Rank = isStatic ? Rank.SigningIn : _ranking.Of(context);
        var room = rank switch
        {
            Rank.Member => _members,
            Rank.SigningIn => _arrivingToSignIn,
            _ => _arrivingGuests,
        };
        return (room.Waiting > 0 || IsBusy()) && context.Features.Get<Rehearsal>() is null ? AfterBacklogAsync(room, context) : new(true);
    }

    /// <summary>Refuses a request that <see cref="BeginWorkAsync"/> would refuse now, before it waits for anything else.</summary>
    public bool TurnsAway(HttpContext context)
    {
        var ticket = Ticket.Of(context);
        if (RoomOf(ticket, context) is not { Waiting: > 0 } room || !room.Refuses(ClientOf(context), GivesWay(context)))
            return false;
        TurnAway(context);
        return true;
    }

    /// <summary>Waits until a request may use processors and the database. Its turn lasts until the result is disposed.</summary>
    /// <param name="waited">How long it has waited for earlier requests of its client.</param>
    /// <returns>Null if it is turned away.</returns>
    public async ValueTask<IDisposable?> BeginWorkAsync(HttpContext context, TimeSpan waited = default)
    {
        var ticket = Ticket.Of(context);
        if (ticket.Rank == Rank.Member && HasCrowd)
            return new MemberAtWork(this);
        if (RoomOf(ticket, context) is not { } room)
            return Ticket.NoTurn;
        // Otherwise the queue of each address would grow, and only its first request would ever be refused.
        if (waited >= Room.MaxWaitInCrowd && room.IsCrowded)
        {
            TurnAway(context);
            return null;
        }
        if (await WaitAsync(room, context, GivesWay(context)) is not { } turn)
            return null;
        _meter.Admitted(ticket.Rank);
        return ticket.Hold(turn);
    }

    /// <summary>Waits for the turn to look up a token that may be valid.</summary>
    /// <exception cref="NodeBusyException">The queue is full, or the request has waited for <see cref="Room.MaxWait"/>.</exception>
    public async ValueTask<IDisposable> BeginLookUpAsync(HttpContext context) =>
        await WaitAsync(_signingIn, context, givesWay: false) ?? throw Refusal();

    /// <summary>Counts a refused request, and marks it for <see cref="BusyPage"/>.</summary>
    public void TurnAway(HttpContext context)
    {
        var ticket = Ticket.Of(context);
        ticket.IsTurnedAway = true;
        _meter.TurnedAway(ticket.Rank == Rank.SigningIn && GivesWay(context) ? Rank.Guest : ticket.Rank);
    }

    private static bool GivesWay(HttpContext context) =>
        Ticket.Of(context).Rank is var rank && (rank == Rank.Crawler || (rank == Rank.SigningIn && Ranking.IsLinked(context.Request)));

    private static string ClientOf(HttpContext context) =>
        context.User.FindFirstValue(ClaimTypes.NameIdentifier) ?? LimitedClient.AddressOf(context.Connection.RemoteIpAddress);

    /// <summary>Null if the work needs no turn. A download that has begun is finished.</summary>
    private Room? RoomOf(Ticket ticket, HttpContext context) =>
        ticket switch
        {
            { Rank: Rank.Member } or { HasTurn: true } => null,
            _ when context.Response.HasStarted => null,
            { Rank: Rank.SigningIn } => _signingIn,
            _ => _guests,
        };

    private async ValueTask<bool> AfterBacklogAsync(Room room, HttpContext context)
    {
        if (room.WaitingOf(ClientOf(context)) >= Room.MaxWaitingOfClient)
            throw new TooManyRequestsException(T["TooManyAtOnce"], Room.MaxWaitInCrowd);
        using var turn = await WaitAsync(room, context, givesWay: false);
        if (turn is not null)
            await BacklogBegun();
        return turn is not null;
    }

    private async ValueTask<IDisposable?> WaitAsync(Room room, HttpContext context, bool givesWay)
    {
        var (ticket, began) = (Ticket.Of(context), _time.GetTimestamp());
        // The time behind its own requests says nothing about the node.
        var isFirst = room.WaitingOf(ClientOf(context)) == 0;
        var turn = await room.EnterAsync(ClientOf(context), givesWay, context.RequestAborted);
        if (turn is null)
            TurnAway(context);
        else if (isFirst)
            _meter.Waited(ticket.Rank, _time.GetElapsedTime(began));
        return turn;
    }

    private sealed class MemberAtWork : IDisposable
    {
        private readonly RequestAdmission _admission;

        public MemberAtWork(RequestAdmission admission)
        {
            _admission = admission;
            Interlocked.Increment(ref admission._membersAtWork);
        }

        public void Dispose() => Interlocked.Decrement(ref _admission._membersAtWork);
    }
}
