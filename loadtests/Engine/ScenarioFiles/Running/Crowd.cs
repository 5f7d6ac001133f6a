using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles.Steps;
using Connect.LoadTests.Scenarios;
using Connect.Node;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>The people of a scenario file, and who runs which iteration.</summary>
/// <param name="from">The first of the addresses from which they connect; null for any.</param>
internal sealed class Crowd(ScenarioFile file, LoadTarget target, IPAddress? from) : IDisposable
{
    /// <summary>The people of an open load, if they are prepared and the file does not say how many there are.</summary>
    private const int UsualPeople = 10;

    /// <summary>So that the addresses after one that ends in .1 are in its network.</summary>
    private const int MaxAddresses = 250;

    /// <summary>Less than the 15 s after which the load balancer closes a connection, perhaps while a request is on its way.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromSeconds(10);

    /// <summary>Answers are kept in memory. A board's files are smaller.</summary>
    private const int MaxAnswerBytes = 256 << 20;

    private readonly ConcurrentDictionary<int, Lazy<HttpClient>> _clients = new();
    private readonly Values _setup = new(null) { Token = target.Token ?? "" };
    private readonly ConcurrentDictionary<long, string> _firstErrors = new();
    private Person[] _people = [];
    private volatile SampleLog? _samples;

    public int Count => _people.Length;

    public int OpenPages => _people.Count(person => person.HasOpenPage);

    /// <summary>Of the people who have opened a stream, the share whose last one is open; 1 if nobody has.</summary>
    public double OpenShare => _people.Count(person => person.HasListened) is > 0 and var all ? (double)OpenPages / all : 1;

    /// <summary>Of the iteration that has ended last.</summary>
    public Answer? LastAnswer { get; private set; }

    public AcknowledgedPosts Posts { get; } = new(readsPrivate: target.Ring is not null);

    /// <summary>Runs <c>setup</c> and <c>each-person</c>.</summary>
    /// <exception cref="MeasurementException">A step failed.</exception>
    public async Task PrepareAsync(Scenario load, CancellationToken cancel)
    {
        if (file.Setup is { } setup)
        {
            var first = new Person(Client(0), _setup, Posts, Record);
            await new Visit(first, _setup).PrepareAsync(setup, "The set-up", cancel);
            first.ClosePage();
        }
        var copies = load.Simulations.Max(part => part.MostCopies);
        var count = file.People ?? Math.Max(copies, load.IsOpen && file.EachPerson is not null ? UsualPeople : 0);
        _people = [.. Enumerable.Range(0, count).Select(number => NewPerson(number))];
        if (file.EachPerson is { } steps)
            await EachAsync((one, token) => new Visit(one, one.Values).PrepareAsync(steps, $"Person {one.Values.Person}", token), cancel);
    }

    /// <summary>For each step that has failed since the last call, its line and the board's reason. That can have values, so it is not
    /// for the report.</summary>
    public List<string> TakeFirstErrors()
    {
        List<string> errors = [.. _firstErrors.OrderBy(error => error.Key).Select(error => error.Value)];
        _firstErrors.Clear();
        return errors;
    }

    public void ClosePages() => Array.ForEach(_people, person => person.ClosePage());

    public Task ReopenPagesAsync(CancellationToken cancel) => EachAsync((person, _) => person.ReopenPageAsync(), cancel);

    /// <summary>A copy is always the same person. In an open load, the people take turns, or each iteration is a new visitor.</summary>
    public async Task<Response> RunAsync(ScenarioContext context)
    {
        _samples = context.Samples;
        var isNew = context.Copy is null && file.People is null && file.EachPerson is null;
        var person = isNew ? NewPerson(_people.Length + context.Number) : _people[(context.Copy ?? context.Number) % _people.Length];
        var visit = new Visit(person, new(person.Values) { Iteration = context.Number + 1 });
        var response = await visit.MeasureAsync(file.Steps, context, _firstErrors);
        LastAnswer = visit.Page;
        if (isNew)
            person.ClosePage();
        return response;
    }

    public void Dispose()
    {
        ClosePages();
        foreach (var client in _clients.Values)
            client.Value.Dispose();
    }

    /// <summary>A board hashes two passwords of one address at the same time. Those of other addresses wait for up to 3 s.</summary>
    private Task EachAsync(Func<Person, CancellationToken, Task> work, CancellationToken cancel) =>
        Parallel.ForEachAsync(
            _people,
            new ParallelOptions { MaxDegreeOfParallelism = from is null ? 2 : 8, CancellationToken = cancel },
            async (person, token) => await work(person, token)
        );

    /// <param name="number">From 0.</param>
    private Person NewPerson(long number) => new(Client(number), new(_setup) { Person = number + 1 }, Posts, Record);

    /// <summary>A page can stay open for longer than one load. Its requests count for the latest one.</summary>
    private void Record(Sample sample) => _samples?.Add(sample);

    private HttpClient Client(long person) =>
        _clients.GetOrAdd(from is null ? 0 : (int)(person % MaxAddresses), place => new(() => NewClient(place))).Value;

    private HttpClient NewClient(int place) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                UseCookies = false,
                AllowAutoRedirect = false,
                PooledConnectionIdleTimeout = MaxIdle,
                AutomaticDecompression = DecompressionMethods.All,
                RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
            }
                .From(from is null ? null : SourceAddress.After(from, place))
                .WrapSocketErrors()
        )
        {
            BaseAddress = new(target.Url),
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = MaxAnswerBytes,
        };
}
