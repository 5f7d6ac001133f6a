using System.Text.Json;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Rides;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>What a ride is when the rows of two nodes have met. Each test adds rows in the order of their ids.</summary>
public sealed class RideMergeTests
{
    private const string Id = "202701020800-0123456789ab";
    private static readonly string[] People = ["driver", "ann", "bob", "cy"];

    private readonly Dictionary<string, Document> _documents = [];
    private int _rows;

    [Fact]
    public void Fewer_seats_do_not_decide_earlier_requests_again()
    {
        var first = Offer(3);
        Array.ForEach(People[1..], person => Act(person, new(RideEvent.Join) { Seen = first }));
        Act("ann", new(RideEvent.Leave));
        Edit(3, 2);
        Assert.Equal("bob cy", Passengers());
        Assert.Equal("bob:ride-edit cy:ride-edit", ToPassengers());
    }

    [Fact]
    public void More_seats_do_not_bring_back_somebody_who_has_lost_theirs()
    {
        var first = Offer(1);
        Act("ann", new(RideEvent.Join) { Seen = first });
        Act("bob", new(RideEvent.Join) { Seen = first });
        var second = Edit(1, 3);
        Act("cy", new(RideEvent.Join) { Seen = second });
        Assert.Equal("ann cy", Passengers());
        Assert.Equal("ann:ride-edit bob:seat-lost", ToPassengers());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_booking_that_an_edit_left_no_seat_for_is_lost_and_both_are_told(bool bookingIsEarlier)
    {
        var first = Offer(2);
        Act("ann", new(RideEvent.Join) { Seen = first });
        if (!bookingIsEarlier)
            Edit(2, 1);
        Act("bob", new(RideEvent.Join) { Seen = first });
        if (bookingIsEarlier)
            Edit(2, 1);
        Assert.Equal("ann", Passengers());
        Assert.Equal("ann:ride-edit bob:seat-lost", ToPassengers());
        Assert.Contains(RideNotice.Of(Merged()), n => n.Kind == RideNotice.SeatRefused && n.By == AccountOf("bob"));
    }

    [Fact]
    public void A_later_booking_on_a_node_that_lacked_the_edit_is_told_of_it()
    {
        var first = Offer(2);
        Edit(2, 2);
        Act("ann", new(RideEvent.Join) { Seen = first });
        Assert.Equal("ann:ride-edit", ToPassengers());
    }

    [Fact]
    public void A_cancellation_wins_over_a_later_edit()
    {
        Offer(2);
        Act("ann", new(RideEvent.Join));
        Act("driver", new(RideEvent.Cancel));
        Edit(2, 3);
        Assert.True(Merged().IsCancelled);
        Assert.Equal("ann:ride-off", ToPassengers());
    }

    private static Guid AccountOf(string person) => new(Array.IndexOf(People, person), 0, 0, new byte[8]);

    private static string NameOf(Guid account) => People.Single(person => AccountOf(person) == account);

    private Ride Merged() => Ride.Of(Id, [.. _documents.Values.Reverse()])!;

    private string Passengers() => string.Join(' ', Merged().Passengers.Select(p => NameOf(p.Account)));

    private string ToPassengers()
    {
        var due = RideNotice.Of(Merged());
        Assert.Distinct(due.Select(n => n.Cause));
        var told = due.Where(n => n.To != AccountOf("driver")).Select(n => $"{NameOf(n.To)}:{n.Kind.Name}");
        return string.Join(' ', told.Order(StringComparer.Ordinal));
    }

    private Guid Offer(int seats) => Add(Id, "driver", new RideOffer("A", "B", seats));

    private Guid Edit(int before, int seats)
    {
        var version = Offer(seats);
        Act("driver", new(RideEvent.Edit) { SeatsBefore = before, Seats = seats });
        return version;
    }

    private void Act(string person, RideEvent what) => Add($"{Id}:{_rows}", person, what);

    private Guid Add(string key, string person, object body)
    {
        var revision = Guid.CreateVersion7(DateTimeOffset.UnixEpoch.AddSeconds(++_rows));
        _documents[key] = new(key, revision, AccountOf(person), JsonSerializer.SerializeToElement(body, DocumentRules.Json));
        return revision;
    }
}
