using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Features.Rides;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;

namespace Connect.BoardWeb.Tests.Access;

/// <summary>A channel or conversation whose texts contain a word that is nowhere else.</summary>
/// <param name="Right">Who can read it, as in <c>routes.txt</c>.</param>
/// <param name="Slug">Null for a conversation.</param>
internal sealed record Place(string Right, string Word, string? Slug, Guid Topic, Guid Post);

/// <summary>Creates what the requests of <c>routes.txt</c> name. It belongs to the first administrator, except <c>$own*</c>. Values that
/// start with <c>new</c> are replaced after a request has changed them.</summary>
internal sealed partial class RouteValues(AccessBoard board, Person person, Person other)
{
    private static readonly string[] OfPlaces =
    [
        "slug",
        "topic",
        "post",
        "file",
        "newPost",
        "newDeleted",
        "newFile",
        "newDeletedFile",
        "event",
        "newEvent",
        "poll",
        "newPoll",
    ];

    private readonly Dictionary<(string Name, Place? Place), string> _known = [];

    public static bool NeedsPlace(RouteLine line) => NamesIn($"{line.Address} {line.Body}").Any(OfPlaces.Contains);

    /// <param name="audience">Of a channel; <c>group</c>; <c>subchannel</c> for an open one in a group's channel; or null for a
    /// conversation.</param>
    /// <param name="withPerson">The person is named in the channel, or takes part in the conversation.</param>
    public async Task<Place> PlaceAsync(string right, string? audience, bool withPerson = false)
    {
        var (word, reader) = ($"secret{PageTests.Unique()}", withPerson ? person : other);
        var slug = audience switch
        {
            null => null,
            "group" or "subchannel" => await ChannelOfGroupAsync(reader, word, isSubchannel: audience == "subchannel"),
            _ => await board.ChannelAsync(audience, audience == "people" ? [reader.Name] : null, title: word),
        };
        var body = $"findable {word} @\"{person.Name}\"";
        var (topic, post) = slug is null
            ? await board.ConversationAsync(reader, body, title: word)
            : await board.TopicAsync(slug, body, title: word);
        await board.CallAsync($"PUT posts/{post}", new { body = body + " again" });
        return new(right, word, slug, topic, post);
    }

    public Task IndexedAsync(Place place) =>
        Wait.UntilAsync(
            async () => (await board.TextAsync($"GET search?q=again&topic={place.Topic}")).Contains(place.Word),
            "the search finds it"
        );

    public async Task<string> FillAsync(string text, Place? place)
    {
        foreach (var name in NamesIn(text))
            text = Name().Replace(text, await ValueAsync(name, place), 1);
        return text;
    }

    /// <summary>Call this after a request that can have changed something.</summary>
    public void Used(RouteLine line, Place? place)
    {
        foreach (var name in NamesIn($"{line.Address} {line.Body}").Where(name => name is ['n', 'e', 'w', ..] or "unique"))
            _known.Remove(KeyOf(name, place));
        if (line.Address == "/ops/delete-pictures?handler=delete")
            foreach (var name in (string[])["picture", "image", "newPicture"])
                _known.Remove((name, null));
    }

    private static IEnumerable<string> NamesIn(string text) => Name().Matches(text).Select(match => match.Value[1..]);

    private static (string, Place?) KeyOf(string name, Place? place) => (name, OfPlaces.Contains(name) ? place : null);

    private async Task<string> ValueAsync(string name, Place? place = null) =>
        _known[KeyOf(name, place)] = _known.GetValueOrDefault(KeyOf(name, place)) ?? $"{await CreateAsync(name, place!)}";

    private async Task<object?> CreateAsync(string name, Place place) =>
        name switch
        {
            "slug" => place.Slug,
            "topic" => place.Topic,
            "post" => place.Post,
            "file" or "newFile" => await FileAsync(place),
            "newPost" => await ReplyAsync(place, place.Word),
            "newDeleted" => await DeletedAsync("posts", await ReplyAsync(place, place.Word)),
            "newDeletedFile" => await DeletedAsync("files", await FileAsync(place)),
            "event" or "newEvent" => await EventAsync(place),
            "poll" or "newPoll" => await PollAsync(place),
            "group" or "newGroup" => await GroupAsync("members", "members"),
            "joinGroup" => await IdAsync("POST groups", new { name = $"g{PageTests.Unique()}", joining = "open" }),
            "openGroup" => await GroupAsync("everybody", "moderators"),
            "hiddenGroup" => await GroupAsync("group", "everybody"),
            "administrator" => board.Administrator,
            "other" => other.Id,
            "password" => PlainBrowser.Password,
            "nothing" or "unique" => Guid.CreateVersion7(),
            "month" => $"{DateTime.UtcNow:yyyy-MM}",
            "own" => await OwnPostAsync(),
            "ownRide" => await OwnRideAsync(),
            "newConversation" => (await board.ConversationAsync(person, "Hello")).Topic,
            "newChannel" => await board.ChannelAsync("everybody"),
            "gallery" or "rides" => await board.ChannelAsync("members", kind: name),
            "picture" or "newPicture" => await PictureAsync(),
            "image" => await ImageAsync(),
            "newCollection" => await CollectionAsync(),
            "canvas" or "newCanvas" => await IdAsync(
                "POST channels/general/topics",
                new
                {
                    title = "A canvas",
                    body = "Draw",
                    audience = "members",
                    drawing = new
                    {
                        kind = "canvas",
                        width = 8,
                        height = 8,
                        waitSeconds = 0,
                    },
                }
            ),
            "newRide" => await IdAsync(
                $"POST channels/{await ValueAsync("rides")}/rides",
                new
                {
                    from = "Bonn",
                    to = "Ulm",
                    departure = $"{DateTime.UtcNow.AddDays(3):yyyy-MM-dd}T10:00",
                    seats = 3,
                }
            ),
            _ => throw new InvalidOperationException($"routes.txt has the unknown value ${name}."),
        };

    private async Task<string> IdAsync(string call, object body) => (string)(await board.CallAsync(call, body))["id"]!;

    private Task<string> ReplyAsync(Place place, string body) => IdAsync($"POST topics/{place.Topic}/posts", new { body });

    private async Task<string> DeletedAsync(string kind, string id)
    {
        await board.CallAsync($"DELETE {kind}/{id}");
        return id;
    }

    /// <summary>Written directly, because a reply gets an event only by a move.</summary>
    private async Task<Guid> EventAsync(Place place)
    {
        var post = Guid.Parse(await ReplyAsync(place, place.Word));
        var plan = new EventPlan(EventPlan.Planned, DateTimeOffset.UtcNow.AddDays(9), null, false, "", place.Word);
        await board.WriteAsync(id => plan.ToRow(id, post, board.Administrator));
        return post;
    }

    private async Task<string> PollAsync(Place place)
    {
        var post = await ReplyAsync(place, place.Word);
        await board.CallAsync($"PUT posts/{post}/poll", new { question = "Which?", choices = new[] { "This", place.Word } });
        return post;
    }

    private async Task<string> ChannelOfGroupAsync(Person member, string title, bool isSubchannel)
    {
        var (group, slug) = (await GroupAsync("group", "group"), await board.ChannelAsync("moderators", title: title));
        await board.CallAsync($"PATCH groups/{group}/members", new { add = new[] { member.Id } });
        await board.CallAsync(
            $"PATCH channels/{slug}",
            new
            {
                audience = "people",
                groups = new[] { group },
                allowMoreReaders = true,
            }
        );
        if (!isSubchannel)
            return slug;
        var below = await board.ChannelAsync("everybody", title: title);
        await board.CallAsync($"PATCH channels/{below}", new { parent = slug });
        return below;
    }

    private Task<string> GroupAsync(string visibility, string memberList) =>
        IdAsync(
            "POST groups",
            new
            {
                name = $"g{PageTests.Unique()}",
                visibility,
                memberList,
            }
        );

    private async Task<string> FileAsync(Place place)
    {
        var file = await board.CallAsync("POST files?name=a.txt", new StringContent($"{place.Word} {PageTests.Unique()}"));
        await ReplyAsync(place, (string)file["markdown"]!);
        return (string)file["id"]!;
    }

    /// <summary>Written directly, because the person cannot write yet.</summary>
    private async Task<Guid> OwnPostAsync()
    {
        var (topic, post) = await board.TopicAsync("general", "Hello");
        await board.WriteAsync(id => new NewRow(post = id, Node.Tables.CoreTables.Post, [topic, person.Id, null, "Mine", null]));
        return post;
    }

    private async Task<string> OwnRideAsync()
    {
        const string Offer = """{"from":"Bonn","to":"Ulm","seats":3}""";
        var (slug, id) = (await ValueAsync("rides"), $"{Ride.KeyOf(DateTime.UtcNow.AddDays(3))}-0123456789ab");
        var channel = (await board.CallAsync("GET channels"))["items"]!.AsArray().Single(c => (string?)c!["slug"] == slug)!;
        await board.WriteAsync(row => new NewDocument(row, Ride.CollectionOf((Guid)channel["id"]!), id, person.Id, Offer));
        return id;
    }

    private async Task<string> PictureAsync()
    {
        var key = PageTests.Unique();
        await board.CallAsync(
            "POST ../upload",
            new MultipartFormDataContent
            {
                { new StringContent(key), "key" },
                { new StringContent(await ValueAsync("gallery")), "gallery" },
                { new ByteArrayContent(TestChannel.Photo()), "file", "photo.png" },
            }
        );
        return key;
    }

    private async Task<string> ImageAsync()
    {
        var browser = board.Browser();
        await browser.SignInAsync("administrator", board.Token);
        var page = await browser.GoAsync(await FillAsync("/c/$gallery/pictures/$picture", null));
        return page.QuerySelector("main img[src*='/pictures/']")!.GetAttribute("src")!.Split('/')[^1];
    }

    private async Task<string> CollectionAsync()
    {
        var name = PageTests.Unique();
        await board.CallAsync($"PUT collections/{name}", new { readers = "members", writers = "members" });
        await board.CallAsync($"PUT collections/{name}/documents/key", new { });
        return name;
    }

    [GeneratedRegex(@"\$[a-zA-Z]+")]
    private static partial Regex Name();
}
