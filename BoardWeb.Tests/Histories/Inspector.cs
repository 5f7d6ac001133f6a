using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories;

/// <summary>An answer differs from that of another board, or from the model.</summary>
internal class WrongAnswerException(string message) : Exception(message);

internal sealed record Question(Login Login, string Address);

/// <summary>Chooses what is read on the running board, and checks its answers.</summary>
internal sealed class Inspector(Scene scene, HistoryBoard running, Random random)
{
    /// <summary>How many addresses of an action's subjects are read before and after its rows arrive.</summary>
    private const int AddressesOfAction = 6;

    private static readonly string[] Overviews =
    [
        "/",
        "/top",
        "/channels",
        "/unread",
        "/assigned",
        "/notifications",
        "/messages",
        "/bookmarks",
        "/api/v1/bookmarks",
        "/rides",
        "/api/v1/rides",
        "/events",
        "/people",
        "/groups",
        "/people?q=re",
        "/moderation",
        "/moderation/log",
        "/moderation/select",
        "/api/v1/settings/entry",
        "/api/v1/push",
        "/account/blocks",
        "/feed",
        $"/sitemap/{DateTime.UtcNow:yyyy-MM}.xml",
        "/api/v1/topics",
        "/api/v1/notifications",
        "/api/v1/conversations",
    ];

    private static readonly string[] Searches = [BoardModel.Search, $"{BoardModel.Search}&channel=messages", "/search?q=zq0*+in:general"];

    private readonly HashSet<Question> _asked = [];

    public int Compared { get; private set; }

    /// <summary>Some answers that the current action can change, for the people in it, a guest and anybody else.</summary>
    public List<Question> AboutAction()
    {
        Person[] involved = [.. scene.Touched.OfType<Person>().Distinct()];
        Person[] readers = [.. involved, Person.Guest, .. random.GetItems<Person>([.. scene.All<Person>(), Person.Guest], 1)];
        var subjects = scene.Touched.Where(subject => subject is not Person).ToList() is [_, ..] things ? things : scene.Touched;
        string[] addresses = [.. subjects.SelectMany(subject => subject.Addresses).Where(a => !UsesIndex(a)).Distinct()];
        random.Shuffle(addresses);
        return
        [
            .. addresses.Take(AddressesOfAction).Select(address => Ask(readers[random.Next(readers.Length)], address)),
            .. involved.Select(person => Ask(person, Overviews[random.Next(Overviews.Length)])),
        ];
    }

    /// <summary>Everything that was read before, and what shows each text to a guest, a moderator and members.</summary>
    public List<Question> AboutEverything()
    {
        var people = scene.All<Person>();
        Person[] readers = [Person.Guest, .. people.Skip(1).Take(3), people[^1]];
        var addresses = Overviews.Concat(Searches).Concat(scene.Model.Addresses);
        return
        [
            .. _asked
                .Union(readers.SelectMany(reader => addresses.Select(address => Ask(reader, address))))
                .Union(scene.Model.Subjects.Select(subject => Ask(readers[random.Next(readers.Length)], subject.Addresses.First())))
                .Union(scene.EndedLogins.Select(login => new Question(login, login.Token is null ? "/" : "/api/v1/topics"))),
        ];
    }

    /// <summary>Fills the caches of the running board.</summary>
    public Task ReadAsync(List<Question> questions)
    {
        _asked.UnionWith(questions);
        return Parallel.ForEachAsync(questions, async (question, _) => await running.GetAsync(question.Login, question.Address));
    }

    /// <param name="hasAllRows">Only then does the model apply.</param>
    public async Task CompareAsync(List<Question> questions, HistoryBoard other, string otherName, bool hasAllRows)
    {
        _asked.UnionWith(questions);
        foreach (var (login, address) in questions)
        {
            var answers = await Task.WhenAll(running.GetAsync(login, address), other.GetAsync(login, address));
            var (found, wanted) = (answers[0].Comparable, answers[1].Comparable);
            Compared++;
            if (answers[0].Status >= 500)
                throw new InvalidOperationException($"{address} fails for {login}: {found}");
            if (found != wanted && found.AsSpan().CommonPrefixLength(wanted) is var at)
                throw new WrongAnswerException(
                    $"{address} differs for {login}.\nrunning: {Answer.Around(found, at)}\n{otherName}: {Answer.Around(wanted, at)}"
                );
            if (hasAllRows && scene.Model.FaultOf(login.Reader, address, found) is { } fault)
                throw new WrongAnswerException($"{address} is wrong for {login}. {fault}");
        }
    }

    /// <summary>The posts of a person come from the search index, which follows later. It is compared at the end.</summary>
    private static bool UsesIndex(string address) =>
        address is ['/', 'u', '/', ..] || address.EndsWith("/removal", StringComparison.Ordinal);

    /// <summary>Guests have no token, so they read the front page instead of the API.</summary>
    private static Question Ask(Person who, string address) =>
        who.LoginFor(address) == Person.Guest.Program ? new(who.Browser, "/") : new(who.LoginFor(address), address);
}
