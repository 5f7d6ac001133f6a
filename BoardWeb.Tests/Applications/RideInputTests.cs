using System.Globalization;
using Connect.BoardWeb.Features.Rides;
using Connect.BoardWeb.Forum.Channels;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>Days, times, zones and places as people type them.</summary>
public sealed class RideInputTests
{
    /// <summary>In Berlin it is Tuesday, 29 December already.</summary>
    private static readonly DateTimeOffset Now = new(2026, 12, 28, 23, 30, 0, TimeSpan.Zero);

    private static readonly RideClock Berlin = new("Europe/Berlin", Now);

    [Theory]
    [InlineData("2027-01-02", "2027-01-02|2027/1/2|20270102|02.01.2027|2.1.27|2. 1. 2027|2.1.|2.1| 2.1.2027\u00a0|\u200e02.01.2027")]
    [InlineData("2027-01-02", "2. Januar 2027|2 Jan 2027|2-Jan-2027|2. Jänner|2nd of January|January 2nd, 2027|JAN. 2|Sa, 02.01.2027")]
    [InlineData("2027-01-02", "Samstag, den 2. Januar|Saturday, January 2, 2027|Sat 01/02/2027|2027-01-01T23:30:00Z|2.1.2027 14:30")]
    [InlineData("2027-03-13", "13/03/2027|3/13/2027|3/13/27|13-03-2027|13. März|13. Ma\u0308rz|13 Maerz 2027|13. Mrz. 2027|Mar 13")]
    [InlineData("2027-05-05", "5/5/2027|5. Mai|May 5")]
    [InlineData("2026-12-29", "today|Heute|29.12.")]
    [InlineData("2026-12-30", "tomorrow|morgen")]
    [InlineData("2026-12-31", "Übermorgen|uebermorgen")]
    [InlineData("2026-12-27", "27.12.|Dec 27")]
    public void A_day_is_read_in_English_and_German(string day, string forms) =>
        Assert.All(forms.Split('|'), form => Assert.Equal((DateOnly.Parse(day, CultureInfo.InvariantCulture), null), Berlin.ReadDay(form)));

    [Theory]
    [InlineData("two days. Enter 2027-02-01 or 2027-01-02", "01/02/2027|1/2/27|01-02-2027|1/2")]
    [InlineData("weekday", "Mo, 2.1.2027|Friday, January 2, 2027")]
    [InlineData(
        "not a valid date",
        "30.02.2027|02.13.2027|27-01-02|2027|0001-01-01|9999-12-31|2 Ju 2027|Monday|soon|٢.١.٢٠٢٧|\ud83d\ude97"
    )]
    public void A_day_is_never_guessed(string fault, string forms) =>
        Assert.All(forms.Split('|'), form => Assert.Contains(fault, Berlin.ReadDay(form).Fault, StringComparison.Ordinal));

    [Theory]
    [InlineData(
        "2027-01-02T14:30",
        "2027-01-02T14:30|2027-01-02 14:30:59|2027-01-02T13:30Z|2027-01-02T13:30:00.000Z|2027-01-02t14:30+01:00"
    )]
    [InlineData("2027-01-02T14:30", "2027-01-02T08:30-0500|2027-01-02T19:00:00+05:30|2.1.2027 13:30 UTC|2.1.2027 15:30 GMT+2")]
    [InlineData("2027-01-02T14:30", "02.01.2027, 14:30|2.1. um 14.30 Uhr|Jan 2, 2027 at 2:30\u202fPM|Saturday, 2 Jan 2027, 14:30")]
    [InlineData("2027-01-02T00:00", "2.1.2027 0 Uhr|Jan 2 12 a.m.|2027-01-01T23:00Z")]
    [InlineData("2027-07-02T14:30", "2027-07-02T12:30Z|2027-07-02T13:30+01:00")]
    [InlineData("2026-12-30T12:00", "morgen 12 Uhr|tomorrow at 12pm")]
    public void A_departure_is_converted_to_the_zone_of_the_channel(string local, string forms) =>
        Assert.All(forms.Split('|'), form =>
            Assert.Equal((DateTime.Parse(local, CultureInfo.InvariantCulture), false, null), Berlin.ReadDeparture(form))
        );

    [Theory]
    [InlineData("has passed", "2026-12-28T20:00|2026-12-29T00:29|2026-12-28T23:29Z|28.12. 20:00")]
    [InlineData("does not exist in Europe/Berlin", "2027-03-28T02:30")]
    [InlineData("two days", "01/02/2027 14:30")]
    [InlineData("Enter a date and a time", "|2.1.2027|2.1.27|14:30|2.1.2027 24:00|Jan 2 13 pm|2.1.2027 8:00-10:00|2028-01-02T08:00")]
    public void A_wrong_departure_is_refused_with_its_cause(string fault, string forms) =>
        Assert.All(forms.Split('|'), form => Assert.Contains(fault, Berlin.ReadDeparture(form).Fault, StringComparison.Ordinal));

    [Fact]
    public void A_time_that_occurs_twice_is_the_first_one_unless_an_offset_says_otherwise()
    {
        var local = new DateTime(2027, 10, 31, 2, 30, 0);
        Assert.Equal((local, false, null), Berlin.ReadDeparture("2027-10-31T02:30"));
        Assert.Equal((local, false, null), Berlin.ReadDeparture("2027-10-31T02:30+02:00"));
        Assert.Equal((local, true, null), Berlin.ReadDeparture("2027-10-31T01:30Z"));
        var between = new RideClock("Europe/Berlin", new(2027, 10, 31, 0, 45, 0, TimeSpan.Zero));
        Assert.NotNull(between.ReadDeparture("2027-10-31T02:30").Fault);
        Assert.Null(between.ReadDeparture("2027-10-31T02:30+01:00").Fault);
    }

    [Fact]
    public void Without_a_zone_a_time_counts_as_written_and_missing_data_is_named()
    {
        var (none, missing) = (new RideClock(null, Now), new RideClock("Europe/Atlantis", Now));
        Assert.Equal((new DateTime(2026, 12, 28, 12, 0, 0), false, null), none.ReadDeparture("2026-12-28T12:00-12:00"));
        Assert.NotNull(none.ReadDay("tomorrow").Fault);
        Assert.Null(none.Fault);
        Assert.Matches("Europe/Atlantis.*tzdata", missing.Fault);
        Assert.Equal(missing.Fault, missing.ReadDeparture("2027-01-02T08:00Z").Fault);
        Assert.Null(missing.ReadDeparture("2027-01-02T08:00").Fault);
    }

    [Theory]
    [InlineData(" europe/berlin", "Europe/Berlin")]
    [InlineData("New York", "America/New_York")]
    [InlineData("utc", "UTC")]
    [InlineData("Etc/GMT+5", "Etc/GMT+5")]
    [InlineData("Europe/Atlantis", null)]
    [InlineData("America/Argentina", null)]
    [InlineData("localtime", null)]
    [InlineData("Europe/../UTC", null)]
    public void A_zone_is_stored_with_its_standard_name(string typed, string? name) =>
        Assert.Equal(name, TimeZones.Read(typed) is (var found, null) ? found : null);

    [Theory]
    [InlineData("München Hbf", "Muenchen|munchen|MÜNCHEN|Mu\u0308nchen|hbf münchen", "chen|München Ost")]
    [InlineData("Muenchen", "München|Munchen", "Essen")]
    [InlineData("Ko\u0308ln-Deutz", "Koeln|Köln|deutz", "Ulm")]
    [InlineData("Koeln", "Köln|Ko\u0308ln", "Kiel")]
    [InlineData("Gießen", "Giessen|GIESSEN", "Essen")]
    [InlineData("Århus", "Aarhus|arhus", "hus")]
    [InlineData("東京駅", "東京", "大阪")]
    public void Places_match_by_word_in_any_spelling(string place, string found, string missed)
    {
        Assert.All(found.Split('|'), typed => Assert.True(new TypedPlace(typed).IsIn(place, wholeWords: true)));
        Assert.All(missed.Split('|'), typed => Assert.False(new TypedPlace(typed).IsIn(place, wholeWords: false)));
    }
}
