using Connect.BoardWeb.Web;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

public sealed class WorkBudgetTests
{
    private const int Tick = 5,
        Run = 60_000;

    /// <summary>90 pages a minute, in ms.</summary>
    private const int ReadEvery = 665;

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(10, 10)]
    [InlineData(100, 100)]
    [InlineData(250, 250)]
    [InlineData(50, 3000)]
    public void Fast_readers_are_never_paused_on_a_slow_or_newly_started_node_while_an_attacker_is(int page, int firstPage)
    {
        var (people, attacker) = (People(13, page, firstPage), new Client(0, 0, _ => 1000));
        Play([.. people, attacker]);
        Assert.All(people, person => Assert.Equal(0, person.Paused));
        Assert.InRange(attacker.Paused, Run / 3, Run);
    }

    /// <summary>The shares include the first burst.</summary>
    [Theory]
    [InlineData(10, 10, 0.17)]
    [InlineData(10, 200, 0.17)]
    [InlineData(100, 100, 0.42)]
    [InlineData(100, 400, 0.42)]
    [InlineData(60, 400, 0.23)]
    public void An_attacker_gets_an_eighth_of_the_time_or_as_much_as_three_usual_pages_a_second(int page, int attack, double share)
    {
        var attacker = new Client(0, 0, _ => attack);
        Play([.. People(13, page, page), attacker]);
        Assert.InRange(attacker.Ran, Run / WorkBudget.OneSecondIn, (int)(Run * share));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(40)]
    public void Further_addresses_of_an_attacker_do_not_raise_its_budget_while_one_person_gets_fast_pages(int addresses)
    {
        var attacker = new Client(0, 0, _ => 200);
        Play([.. People(1, 10, 10), .. Enumerable.Range(0, addresses).Select(_ => new Client(0, 5000, _ => 400)), attacker]);
        Assert.InRange(attacker.Ran, 0, Run / 5);
    }

    [Fact]
    public void An_attacker_that_is_alone_with_many_addresses_raises_its_budget_only_to_half_of_the_time()
    {
        var attacker = new Client(0, 0, _ => 200);
        Play([.. Enumerable.Range(0, 20).Select(_ => new Client(0, 5000, _ => 1000)), attacker]);
        Assert.InRange(attacker.Ran, 0, Run * 2 / 3);
    }

    [Fact]
    public void A_flood_of_fast_requests_does_not_make_slow_readers_look_like_attackers()
    {
        var people = People(4, 150, 150);
        Play([.. people, new(0, 50, _ => Tick)]);
        Assert.All(people, person => Assert.Equal(0, person.Paused));
    }

    /// <summary>Every 20th request is a search, which takes three times as long.</summary>
    private static Client[] People(int count, int page, int firstPage)
    {
        return [.. Enumerable.Range(0, count).Select(i => new Client(i * 50, ReadEvery, Duration))];

        int Duration(int number) =>
            number switch
            {
                0 => firstPage,
                _ when number % 20 == 0 => 3 * page,
                _ => page,
            };
    }

    private void Play(Client[] clients)
    {
        var budget = new WorkBudget(_time);
        for (var now = 0; now < Run; now += Tick)
        {
            foreach (var client in clients)
                client.Step(budget, now);
            _time.Advance(TimeSpan.FromMilliseconds(Tick));
        }
    }

    /// <summary>An address whose requests take their turns as in <see cref="ClientShares"/>. All times are in ms.</summary>
    private sealed class Client(int first, int every, Func<int, int> durationOf)
    {
        private readonly string _address = $"{Guid.NewGuid()}";
        private IDisposable? _running;
        private int? _begin;
        private int _end,
            _sent;

        public int Paused { get; private set; }

        public int Ran { get; private set; }

        public void Step(WorkBudget budget, int now)
        {
            if (_running is not null && now >= _end)
            {
                _running.Dispose();
                (_running, _begin) = (null, null);
            }
            if (_begin is null && now >= first + (_sent * every))
                _begin = now + (budget.MustRunAlone(_address) ? (int)budget.PauseOf(_address).TotalMilliseconds : 0);
            if (_running is null && now >= _begin)
                (_running, _end) = (budget.Measure(_address), now + durationOf(_sent++));
            if (_running is not null)
                Ran += Tick;
            else if (_begin is not null)
                Paused += Tick;
        }
    }
}
