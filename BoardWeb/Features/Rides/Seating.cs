namespace Connect.BoardWeb.Features.Rides;

/// <summary>Computes who has a seat from the events of a ride, in the order of their ids. Each request meets the number of seats of its
/// time, so an edit does not decide earlier requests again.</summary>
internal sealed class Seating(int seats)
{
    private int _seats = seats;

    public List<SeatRequest> Passengers { get; } = [];

    public List<SeatRequest> Refused { get; } = [];

    public List<SeatRequest> Taken { get; } = [];

    public List<SeatRequest> Freed { get; } = [];

    public Dictionary<Guid, int> Requests { get; } = [];

    public void Apply(SeatRequest by, RideEvent what)
    {
        switch (what)
        {
            case { Action: RideEvent.Edit, Seats: { } number }:
                Resize(number);
                break;
            case { Action: RideEvent.Leave }:
                Refused.RemoveAll(r => r.Account == by.Account);
                if (Passengers.RemoveAll(p => p.Account == by.Account) > 0)
                    Freed.Add(by);
                break;
            case { Action: RideEvent.Join } when !Passengers.Exists(p => p.Account == by.Account):
                Join(by);
                break;
        }
    }

    /// <summary>The last passengers lose their seats if there are too few. Only an edit that did not know of them does that.</summary>
    public void Resize(int number)
    {
        _seats = Math.Max(0, number);
        var tooMany = Passengers.Skip(_seats).ToList();
        Refused.AddRange(tooMany);
        Passengers.RemoveRange(Passengers.Count - tooMany.Count, tooMany.Count);
    }

    private void Join(SeatRequest request)
    {
        Requests[request.Account] = Requests.GetValueOrDefault(request.Account) + 1;
        Refused.RemoveAll(r => r.Account == request.Account);
        if (Passengers.Count >= _seats)
        {
            Refused.Add(request);
            return;
        }
        Passengers.Add(request);
        Taken.Add(request);
    }
}
