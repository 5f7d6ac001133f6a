using System.Net.Http.Json;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Drawings, galleries, rides and documents.</summary>
internal static class ApplicationActions
{
    [Action(4)]
    public static async Task WriteOnWhiteboard(Scene s)
    {
        var (topic, word) = (await DrawingOf(s, "whiteboard"), s.Model.NewWord());
        var (who, picture) = (s.Writer(topic.IsOpenTo), $"/t/{topic.Id}/drawing/picture");
        var shape = new Item("shape", $"shape{s.Model.Subjects.Count:000}", who, picture) { Place = topic.Id };
        int[] points = [s.Number(50), s.Number(50)];
        await Draw(
            s,
            who,
            topic.Id,
            new
            {
                op = "text",
                key = shape.Id,
                points,
                color = "#d7263d",
                width = 12,
                text = word,
            }
        );
        s.Add(shape);
        s.Model.Allow(word, p => topic.IsOpenTo(p) && !shape.IsErased);
        s.Model.Expect(word, picture, p => topic.IsOpenTo(p) && !shape.IsRemoved);
    }

    [Action(2, After = nameof(WriteOnWhiteboard))]
    public static async Task RemoveShapes(Scene s)
    {
        var (shape, all) = (s.AnyItem("shape"), s.Chance(30));
        await Draw(s, s.Moderator(), shape.Place, new { op = all ? "clear" : "remove", key = shape.Id });
        s.All<Item>(item => item == shape || (all && (item.Kind, item.Place) == ("shape", shape.Place))).ForEach(i => i.IsRemoved = true);
    }

    [Action(1)]
    public static Task OpenCanvas(Scene s) => DrawingOf(s, "canvas");

    [Action(8, Needs.Nothing, After = nameof(OpenCanvas))]
    public static Task PlacePixel(Scene s)
    {
        var id = s.AnyItem("canvas").Id;
        var call = s.Either($"POST /api/v1/topics/{id}/drawing/pixels", $"POST /write/t/{id}/drawing/pixels");
        return s.SendAsync(
            s.Writer(),
            call,
            (
                "pixel",
                JsonContent.Create(
                    new
                    {
                        x = s.Number(2),
                        y = 0,
                        color = s.Number(16),
                    }
                )
            )
        );
    }

    [Action(2, After = nameof(OpenCanvas))]
    public static async Task EraseDrawing(Scene s)
    {
        var id = s.AnyItem(s.OneOf("whiteboard", "canvas")).Id;
        var call = s.Either($"POST /api/v1/topics/{id}/drawing/erase", $"POST /t/{id}/drawing/erase");
        await s.SendAsync(s.Administrator, call, ("reason", "private"));
        s.All<Item>(item => item.Place == id && item.Kind != "file").ForEach(item => item.IsRemoved = item.IsErased = true);
    }

    [Action(1)]
    public static async Task AddPicture(Scene s)
    {
        var (channel, word) = (await ChannelOf(s, "gallery"), s.Model.NewWord());
        var (who, list) = (s.Writer(channel.IsOpenTo), $"/c/{channel.Slug}/pictures");
        var picture = s.Touch(new Item("picture", word, who, list, $"{list}/{word}") { Place = channel.Slug });
        var call = s.Either($"POST /api/upload", $"POST /c/{channel.Slug}/pictures");
        await s.SendAsync(who, call, ("key", word), ("gallery", channel.Slug), ("file", TestChannel.Photo()));
        s.Add(picture);
        s.Model.Allow(word, p => p == who || p.Moderates || (channel.IsOpenTo(p) && !picture.IsRemoved));
        s.Model.Expect(word, list, p => channel.IsOpenTo(p) && !picture.IsRemoved);
    }

    [Action(3, After = nameof(AddPicture))]
    public static async Task RemovePicture(Scene s)
    {
        var picture = s.AnyItem("picture");
        var (slug, key) = (picture.Place, picture.Id);
        var call = s.Either($"POST /c/{slug}/pictures/{key}", $"POST /c/{slug}/pictures/{key}?handler=erase");
        var file = (await s.GetAsync(s.Administrator, $"/c/{slug}/pictures/{key}")).Find(@"\?file=([0-9a-f-]{36})");
        await s.SendAsync(s.Administrator, call, ("file", file), ("reason", "private"));
        picture.IsRemoved = true;
    }

    [Action(2)]
    public static async Task OfferRide(Scene s)
    {
        var (channel, word) = (await ChannelOf(s, "rides"), s.Model.NewWord());
        var (who, list, day) = (s.Writer(channel.IsOpenTo), $"/c/{channel.Slug}/rides", $"{DateTime.UtcNow.AddDays(3):yyyy-MM-dd}");
        s.Changes(list);
        var call = s.Either($"POST /api/v1/channels/{channel.Slug}/rides", $"POST /c/{channel.Slug}/new-ride");
        var answer = await s.SendAsync(
            who,
            call,
            ("from", "Bonn"),
            ("to", "Ulm"),
            ("departure", $"{day}T10:00"),
            ("seats", 1),
            ("note", word)
        );
        var id = answer.Status == 302 ? answer.Location.Split('/')[^1] : answer.Id;
        var ride = s.Add(
            new Item("ride", id, who, list, $"{list}/{id}", $"/api/v1/channels/{channel.Slug}/rides") { Place = channel.Slug }
        );
        s.Model.Allow(word, p => channel.IsOpenTo(p) && !ride.IsErased);
        s.Model.Expect(word, $"{list}/{id}", p => channel.IsOpenTo(p) && !ride.IsRemoved);
    }

    [Action(6, Needs.Nothing, After = nameof(OfferRide))]
    public static Task TakeOrLeaveSeat(Scene s)
    {
        var ride = s.AnyItem("ride");
        var call = s.Either(
            $"PUT /api/v1/channels/{ride.Place}/rides/{ride.Id}/seat",
            $"DELETE /api/v1/channels/{ride.Place}/rides/{ride.Id}/seat",
            $"POST /c/{ride.Place}/rides/{ride.Id}?act=join"
        );
        var channel = s.All<Channel>(c => c.Slug == ride.Place)[0];
        return s.SendAsync(s.Writer(p => p != ride.Owner && channel.IsOpenTo(p)), call);
    }

    [Action(2, After = nameof(OfferRide))]
    public static async Task CancelRide(Scene s)
    {
        var ride = s.AnyItem("ride");
        await s.SendAsync(s.OneOf(ride.Owner, s.Moderator()), $"DELETE /api/v1/channels/{ride.Place}/rides/{ride.Id}");
        ride.IsRemoved = true;
    }

    [Action(2, After = nameof(OfferRide))]
    public static async Task EraseRide(Scene s)
    {
        var ride = s.AnyItem("ride");
        var (slug, id) = (ride.Place, ride.Id);
        var call = s.Either($"POST /api/v1/channels/{slug}/rides/{id}/erase", $"POST /c/{slug}/rides/{id}?handler=erase");
        await s.SendAsync(s.Administrator, call, ("reason", "private"));
        ride.IsRemoved = ride.IsErased = true;
    }

    [Action(2)]
    public static async Task ChangeCollection(Scene s)
    {
        var name = $"notes-{s.Model.Subjects.Count}";
        var known = s.All<Item>(item => item is { Kind: "collection", IsRemoved: false }).FirstOrDefault();
        var collection = s.Touch(known ?? s.Add(new Item("collection", name, s.Administrator, $"/api/v1/collections/{name}/documents")));
        var readers = s.OneOf("everybody", "members", "moderators");
        await s.SendAsync(s.Administrator, $"PUT /api/v1/collections/{collection.Id}", ("readers", readers), ("writers", "moderators"));
        collection.Audience = readers;
    }

    [Action(6, After = nameof(ChangeCollection))]
    public static async Task SaveDocument(Scene s)
    {
        var (collection, key, word) = (s.AnyItem("collection"), s.OneOf("a", "b"), s.Model.NewWord());
        var list = collection.Addresses.Single();
        var document = s.Touch(new Item("document", key, s.Moderator(), list, $"{list}/{key}") { Place = collection.Id });
        await s.SendAsync(document.Owner, $"PUT /api/v1/collections/{collection.Id}/documents/{key}", ("text", word));
        RemoveDocuments(s, collection.Id, key);
        s.Add(document);
        s.Model.Allow(word, p => p.IsIn(collection.Audience) && !document.IsRemoved);
        s.Model.Expect(word, list, p => p.IsIn(collection.Audience) && !document.IsRemoved);
    }

    [Action(2, After = nameof(SaveDocument))]
    public static async Task DeleteDocument(Scene s)
    {
        var document = s.AnyItem("document");
        await s.SendAsync(s.Moderator(), $"DELETE /api/v1/collections/{document.Place}/documents/{document.Id}");
        document.IsRemoved = true;
    }

    [Action(1, After = nameof(ChangeCollection))]
    public static async Task ClearOrDeleteCollection(Scene s)
    {
        var collection = s.AnyItem("collection");
        var call = s.Either($"DELETE /api/v1/collections/{collection.Id}/documents", $"DELETE /api/v1/collections/{collection.Id}");
        await s.SendAsync(s.Administrator, call);
        RemoveDocuments(s, collection.Id);
        collection.IsRemoved = !call.Format.Contains("documents");
    }

    [Action(1, After = nameof(ChangeCollection))]
    public static async Task TryCollectionToken(Scene s)
    {
        var name = s.AnyItem("collection").Id;
        var token = await s.SendAsync(s.Administrator, $"POST /api/v1/collections/{name}/tokens", ("label", "A program"));
        await s.SendAsync(s.Administrator, $"DELETE /api/v1/collections/{name}/tokens/{token.Id}");
    }

    private static void RemoveDocuments(Scene s, string collection, string? key = null) =>
        s.All<Item>(item => item.Place == collection && item.Id == (key ?? item.Id)).ForEach(item => item.IsRemoved = true);

    private static Task<Answer> Draw(Scene s, Person who, string topic, object edit) =>
        s.SendAsync(
            who,
            s.Either($"POST /api/v1/topics/{topic}/drawing/edits", $"POST /write/t/{topic}/drawing/edits"),
            ("edits", JsonContent.Create(new { edits = new[] { edit } }))
        );

    private static async Task<Channel> ChannelOf(Scene s, string kind) =>
        s.All<Channel>(c => c.Kind == kind && !c.IsDeleted).FirstOrDefault() ?? await BoardActions.Create(s, kind);

    private static async Task<Topic> DrawingOf(Scene s, string kind)
    {
        if (s.All<Item>(item => item.Kind == kind && !item.IsRemoved).Count > 0 && s.Chance(80) && s.AnyItem(kind) is var known)
            return s.All<Topic>(t => t.Id == known.Id)[0];
        var format = new
        {
            kind,
            width = 8,
            height = 8,
            waitSeconds = 0,
        };
        var topic = await PostActions.Open(s, s.Any<Channel>(c => !c.IsDeleted), s.Moderator(), "everybody", format);
        s.Add(
            new Item(kind, topic.Id, topic.Author, $"/t/{topic.Id}/drawing/picture", $"/t/{topic.Id}/drawing/state") { Place = topic.Id }
        );
        return topic;
    }
}
