using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Histories.Model;
using RouteTable = Connect.BoardWeb.Tests.Access.RouteTable;

namespace Connect.BoardWeb.Tests.Histories;

/// <summary>Ends an action that the board has refused, or that has nothing to act on.</summary>
internal sealed class NotPossibleException(string why) : Exception(why);

/// <summary>What actions work with: random choices, requests and the model.</summary>
internal sealed class Scene(Random random, List<string> log)
{
    public BoardModel Model { get; } = new();

    public Person Administrator { get; } = new("administrator") { Role = "administrator" };

    /// <summary>The board that gets the requests.</summary>
    public HistoryBoard Board { get; set; } = null!;

    /// <summary>What the current action has chosen or created.</summary>
    public List<ISubject> Touched { get; } = [];

    /// <summary>The routes of all accepted requests.</summary>
    public HashSet<string> Routes { get; } = [];

    /// <summary>The routes that the current action has tried, or could have chosen.</summary>
    public HashSet<string> Offered { get; } = [];

    public List<Login> EndedLogins { get; } = [];

    public Func<Task> BeforeRequest { get; set; } = () => Task.CompletedTask;

    /// <summary>Sends further requests of this action to a board that has not got the earlier ones.</summary>
    public Action ChangeSides { get; set; } = () => { };

    /// <summary>Inserts a row by SQL with an id ahead of the clock. Gets the table and the further values, and returns the id.</summary>
    public Func<string, string, Task<Guid>> InsertStray { get; set; } = null!;

    public int Number(int below) => random.Next(below);

    public bool Chance(int percent = 50) => Number(100) < percent;

    public T OneOf<T>(params IReadOnlyList<T> choices) =>
        choices.Count > 0 ? choices[Number(choices.Count)] : throw new NotPossibleException($"no {typeof(T).Name}");

    /// <summary>One of several requests with the same effect; one that was not sent yet, if there is one.</summary>
    public FormattableString Either(params FormattableString[] calls)
    {
        Offered.UnionWith(calls.Select(RouteOf));
        return OneOf<FormattableString>(calls.Where(call => !Routes.Contains(RouteOf(call))).ToArray() is [_, ..] unused ? unused : calls);
    }

    public List<T> All<T>(Func<T, bool>? where = null) => [.. Model.Subjects.OfType<T>().Where(where ?? (_ => true))];

    public T Any<T>(Func<T, bool>? where = null)
        where T : ISubject => Touch(OneOf<T>(All(where)));

    public Item AnyItem(string kind) => Any<Item>(item => item.Kind == kind && !item.IsRemoved);

    public Person Writer(Func<Person, bool>? where = null) => Any<Person>(p => p.Writes && where?.Invoke(p) != false);

    public Person Moderator() => Writer(p => p.Moderates);

    /// <summary>Anybody but the first administrator, who must keep access.</summary>
    public Person User(Func<Person, bool>? where = null) => Any<Person>(p => p != Administrator && where?.Invoke(p) != false);

    public T Touch<T>(T subject)
        where T : ISubject
    {
        Touched.Add(subject);
        return subject;
    }

    public T Add<T>(T subject)
        where T : ISubject
    {
        Model.Subjects.Add(subject);
        return Touch(subject);
    }

    /// <summary>Names further addresses whose answers the action changes.</summary>
    public void Changes(params string[] addresses) => Touch(new Item("", "", Administrator, addresses));

    public Task<Answer> GetAsync(Person who, string address) => Board.GetAsync(who.LoginFor(address), address);

    /// <summary>Sends JSON to the API, and a form to other addresses.</summary>
    /// <param name="call">A method and an address, with a hole for each parameter of the route.</param>
    /// <param name="fields">Null is left out, bytes are a file, and an <see cref="HttpContent"/> is the whole body.</param>
    /// <exception cref="NotPossibleException">The board has refused it.</exception>
    public async Task<Answer> SendAsync(Person who, FormattableString call, params (string Name, object? Value)[] fields)
    {
        await BeforeRequest();
        Offered.Add(RouteOf(call));
        var parts = call.ToString().Split(' ', 2);
        var (login, request) = (who.LoginFor(parts[1]), new HttpRequestMessage(new(parts[0]), parts[1]));
        var values = fields.Where(field => field.Value is not null).ToDictionary(field => field.Name, field => field.Value!);
        var shown = values.Select(field => $" {field.Key}={(field.Value is string[] list ? string.Join(',', list) : field.Value)}");
        log.Add($"     {who.Name}: {call}{string.Concat(shown)}");
        if (values.Remove("Idempotency-Key", out var key))
            request.Headers.Add("Idempotency-Key", $"{key}");
        if (login == who.Browser)
            request.Headers.Add("RequestVerificationToken", await Board.FormTokenAsync(login));
        request.Content = ContentOf(values, isForm: login == who.Browser);
        var answer = await Board.SendAsync(login, request);
        log[^1] += $" -> {answer.Status} {answer.Location}";
        if (answer.Status >= 500)
            throw new InvalidOperationException($"{call} failed: {answer.Body}");
        if (answer.IsRefusal)
            throw new NotPossibleException(answer.Body is ['{', ..] ? $"{answer["detail"]}{answer["errors"]}".ReplaceLineEndings("") : "");
        Routes.Add(RouteOf(call));
        return answer;
    }

    private static string RouteOf(FormattableString call) => RouteTable.KeyOf(call.Format.Split(' ')[0], call.Format.Split(' ')[1]);

    private static HttpContent ContentOf(Dictionary<string, object> values, bool isForm)
    {
        if (values.Values.FirstOrDefault() is HttpContent whole)
            return whole;
        if (!values.Values.Any(value => value is byte[]))
            return isForm ? new FormUrlEncodedContent(values.SelectMany(TextsOf)) : JsonContent.Create(values);
        var form = new MultipartFormDataContent();
        foreach (var (name, value) in values)
            if (value is byte[] bytes)
                form.Add(new ByteArrayContent(bytes), name, "photo.png");
            else
                form.Add(new StringContent($"{value}"), name);
        return form;

        static IEnumerable<KeyValuePair<string, string>> TextsOf(KeyValuePair<string, object> field) =>
            (field.Value as string[] ?? [$"{field.Value}"]).Select(text => KeyValuePair.Create(field.Key, text));
    }
}
