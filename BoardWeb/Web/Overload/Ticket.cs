namespace Connect.BoardWeb.Web.Overload;

/// <summary>What <see cref="RequestAdmission"/> knows about one request.</summary>
public sealed class Ticket
{
    /// <summary>For work that needs no turn.</summary>
    internal static readonly IDisposable NoTurn = new Held(null, null);

    /// <summary>Everybody is a guest until authentication has ended.</summary>
    public Rank Rank { get; internal set; } = Rank.Guest;

    public bool IsTurnedAway { get; internal set; }

    internal bool HasTurn { get; private set; }

    public static Ticket Of(HttpContext context)
    {
        if (context.Features.Get<Ticket>() is not { } ticket)
            context.Features.Set(ticket = new());
        return ticket;
    }

    internal IDisposable Hold(IDisposable turn)
    {
        HasTurn = true;
        return new Held(this, turn);
    }

    private sealed class Held(Ticket? ticket, IDisposable? turn) : IDisposable
    {
        public void Dispose()
        {
            ticket?.HasTurn = false;
            turn?.Dispose();
        }
    }
}
