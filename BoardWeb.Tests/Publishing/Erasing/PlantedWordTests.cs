using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Drafts;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Publishing.Erasing;

/// <summary>Ann closes her account, and an administrator erases what Ben has written. A new text field of the API needs a word here, or a
/// line in <c>unplanted.txt</c>. A new column with words needs one too.</summary>
[Trait("Run", "slow")]
public sealed class PlantedWordTests(MariaDbStage mariaDb, MySqlStage mysql) : IDisposable
{
    private static readonly object Because = new { reason = "A court's order" };

    private readonly PlantedWords _words = new();
    private readonly List<string> _pages = [],
        _openReports = [],
        _faults = [];
    private TestChannel _rides = null!,
        _gallery = null!;
    private PlainBrowser _moderator = null!;

    private StageOn Stage => _rides.Stage;

    private HttpClient Admin => _rides.Admin;

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task No_word_of_any_field_stays_after_erasing_or_closing(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        (_rides, _gallery, _moderator) = (await CreateAsync(stage, "rides"), await CreateAsync(stage, "gallery"), new(stage.A.Url));
        await _moderator.SignInAsync("administrator", stage.Token);
        using var ann = await SignedUp.OnAsync(stage.A);
        using var ben = await SignedUp.OnAsync(stage.A);
        var erasures = await WriteAsync(ben);
        erasures.Add(await DrawAsync(ben));
        await WriteAsync(ann);
        var name = await FillAccountAsync(ann, ben);

        var stored = new StoredWords(stage);
        var before = await stored.FindAsync(_words.Mark, ann.Name);
        Report(_words.Fields.Except(before.SelectMany(found => _words.In(found.Value))), "were not stored");
        Report(PlantedWords.WantedIn(await JsonAsync(Admin.GetAsync("/openapi/v1.json"))).Except(_words.Fields), "need a word");
        var columns = stage
            .A.Service<IEnumerable<Table>>()
            .SelectMany(t => t.Columns.Where(c => c.Holds == ColumnContent.Words), (t, c) => $"{t}.{c.Name}");
        Report(columns.Except(before.Select(found => found.Column)), "need a word");
        Assert.NotEmpty(_words.In(await IndexAsync()));

        foreach (var erase in erasures)
            await erase();
        await SendAsync(Admin, $"POST accounts/{ann.Id}/close", new { name, posts = "erased" });
        // The one exception: an open report keeps its copy of Ann's post until it is decided.
        await SendAsync(Admin, $"POST reports/{_openReports[^1]}/handled", new { });

        await SearchPagesAsync(ben);
        var left = await stored.EraseAndFindAsync(_words.Mark, ann.Name);
        Report(left.Select(found => $"{found.Column}: {string.Join(' ', _words.In(found.Value))}"), "stay");
        await SearchPagesAsync(ben);
        var index = await IndexAsync();
        Report(index.Contains(_words.Mark, StringComparison.Ordinal) ? _words.In(index).DefaultIfEmpty("a word") : [], "stay in the index");
        Assert.True(_faults.Count == 0, string.Join('\n', _faults));
    }

    public void Dispose()
    {
        _rides?.Dispose();
        _gallery?.Dispose();
        _moderator?.Dispose();
    }

    private void Report(IEnumerable<string> found, string fault) => _faults.AddRange(found.Distinct().Select(field => $"{fault}: {field}"));

    /// <param name="call">A method, and a path in the API.</param>
    private static async Task<JsonNode> SendAsync(HttpClient who, string call, object? body = null)
    {
        using var request = new HttpRequestMessage(new(call.Split(' ')[0]), $"/api/v1/{call.Split(' ')[1]}");
        request.Content = body as HttpContent ?? (body is null ? null : JsonContent.Create(body));
        using var answer = await who.SendAsync(request);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{call}: {text}");
        return JsonNode.Parse(text)!;
    }

    /// <returns>What erases it all, if the account stays.</returns>
    private async Task<List<Func<Task>>> WriteAsync(SignedUp person)
    {
        var content = new ByteArrayContent(Encoding.UTF8.GetBytes(_words["file_part.bytes"]));
        var file = await SendAsync(person.Api, $"POST files?name={_words["postFiles?name"]}.txt", content);
        await SendAsync(Admin, $"DELETE files/{file["id"]}?reason={_words["deleteFilesId?reason"]}");
        await SendAsync(Admin, $"POST files/{file["id"]}/restore?reason={_words["postFilesIdRestore?reason"]}");
        var poll = new { question = _words["PollBody.question"], choices = new[] { _words["PollBody.choices"], "No" } };
        var startsAt = DateTimeOffset.UtcNow.AddDays(9);
        var opened = await SendAsync(
            person.Api,
            "POST channels/general/topics",
            new
            {
                title = _words["NewTopicBody.title"],
                body = $"{_words["NewTopicBody.body"]} {file["markdown"]}",
                tags = new[] { _words["NewTopicBody.tags"] },
                poll,
                @event = new
                {
                    startsAt,
                    repeats = "weekly",
                    place = _words["EventBody.place"],
                },
            }
        );
        var (topic, first) = (opened["id"], (Guid)opened["postId"]!);
        var elsewhere = new { date = $"{startsAt:yyyy-MM-dd}", place = _words["EventDateBody.place"] };
        await SendAsync(person.Api, $"PUT posts/{first}/event/date", elsewhere);
        await SendAsync(person.Api, $"PUT topics/{topic}/tags", new { tags = new[] { _words["TopicTagsBody.tags"] } });
        await SendAsync(
            person.Api,
            $"PATCH topics/{topic}",
            new { title = $"{_words["TopicChangesBody.title"]}!", reason = _words["TopicChangesBody.reason"] }
        );
        await ModerateAsync(person, first);
        await SendAsync(Admin, $"PUT topics/{topic}/slow-mode", new { seconds = 60, reason = _words["SlowModeBody.reason"] });
        await SendAsync(Admin, $"PATCH topics/{topic}", new { locked = true, reason = _words["TopicChangesBody.reason"] });

        var other = await Stage.TopicAsync();
        var reply = (await SendAsync(person.Api, $"POST topics/{other}/posts", new { body = _words["NewPostBody.body"] }))["id"]!;
        var move = new
        {
            posts = new[] { (Guid)reply },
            channel = "general",
            title = _words["MoveBody.title"],
            reason = _words["MoveBody.reason"],
        };
        var split = (await SendAsync(Admin, $"POST topics/{other}/move", move))["topic"];
        var held = await HoldAsync(person, _words["NewTopicBody.title"]);

        var note = (await SendAsync(Admin, $"POST topics/{other}/notes", new { body = _words["NewNoteBody.body"] }))["id"];
        await SendAsync(Admin, $"POST posts/{note}/erase", Because);

        var offer = new
        {
            from = _words["NewRide.from"],
            to = _words["NewRide.to"],
            note = _words["NewRide.note"],
            departure = Departure,
            seats = 2,
        };
        var ride = $"channels/{_rides.Slug}/rides/{(await SendAsync(person.Api, $"POST channels/{_rides.Slug}/rides", offer))["id"]}";
        await SendAsync(
            person.Api,
            $"PATCH {ride}",
            new
            {
                from = _words["RideChanges.from"],
                to = _words["RideChanges.to"],
                note = _words["RideChanges.note"],
            }
        );
        var (deleted, kept) = (await PictureAsync(person), await PictureAsync(person));
        await _moderator.GoAsync(deleted);
        await _moderator.SendAsync("#delete");

        _pages.AddRange([$"/t/{topic}", $"/t/{other}", $"/t/{split}", $"/t/{held["id"]}", $"/p/{first}", $"/f/{file["id"]}"]);
        return
        [
            () => SendAsync(Admin, $"POST posts/{first}/erase", Because),
            () => SendAsync(Admin, $"POST posts/{reply}/erase", Because),
            () => SendAsync(Admin, $"POST posts/{held["postId"]}/erase", Because),
            () => SendAsync(Admin, $"POST {ride}/erase", Because),
            async () =>
            {
                await _moderator.GoAsync(kept);
                await _moderator.SendAsync("#erase", ("reason", "A court's order"));
            },
        ];
    }

    private static string Departure => $"{DateTime.UtcNow.AddDays(2):yyyy-MM-dd}T08:00";

    private async Task ModerateAsync(SignedUp author, Guid post)
    {
        foreach (var who in new[] { author.Api, Admin })
            await SendAsync(who, $"PUT posts/{post}", new { body = _words["EditBody.body"], reason = _words["EditBody.reason"] });
        await SendAsync(Admin, $"DELETE posts/{post}?reason={_words["deletePostsId?reason"]}");
        await SendAsync(Admin, $"POST posts/{post}/restore");
        var done = await SendAsync(
            Admin,
            "POST decisions",
            new
            {
                action = "delete",
                ids = new[] { post },
                reason = _words["SelectionBody.reason"],
            }
        );
        await SendAsync(Admin, "POST decisions/undo", new { decisions = done["decisions"], reason = _words["UndoBody.reason"] });
        var report = await SendAsync(_rides.Member, $"POST posts/{post}/reports", new { reason = _words["ReasonBody.reason"] });
        await SendAsync(Admin, $"POST reports/{report["id"]}/handled", new { reason = _words["ReasonBody.reason"] });
        var open = await SendAsync(_gallery.Member, $"POST posts/{post}/reports", new { reason = _words["ReasonBody.reason"] });
        _openReports.Add($"{open["id"]}");
        await DraftAsync(Guid.CreateVersion7(), FormPlace.OfEdit(post));
    }

    /// <summary>A topic that is held for review, and rejected.</summary>
    private async Task<JsonNode> HoldAsync(SignedUp author, string title)
    {
        var listed = $"listed{PageTests.Unique().ToLowerInvariant()}";
        await SendAsync(Admin, "PUT words", new { word = listed, effect = "wait" });
        await Stage.StepAsync();
        var held = await SendAsync(author.Api, "POST channels/general/topics", new { title, body = listed });
        await SendAsync(Admin, $"POST waiting/{held["id"]}/reject", new { reason = _words["ReasonBody.reason"] });
        await SendAsync(Admin, $"DELETE words?word={listed}");
        return held;
    }

    private async Task<string> PictureAsync(SignedUp owner)
    {
        var key = _words["document.doc_key"];
        await JsonAsync(_gallery.UploadAsync(owner.Api, key, Photo()));
        return $"/c/{_gallery.Slug}/pictures/{key}";
    }

    /// <summary>Strokes stay when an account is closed.</summary>
    private async Task<Func<Task>> DrawAsync(SignedUp person)
    {
        var topic = (
            await SendAsync(
                person.Api,
                "POST channels/general/topics",
                new
                {
                    title = "Plan",
                    body = "See",
                    drawing = new { kind = "whiteboard" },
                }
            )
        )["id"];
        var edits = JsonNode.Parse(
            $$"""
            [{"op":"text","key":"shapeone","points":[40,130],"color":"#1e2427","width":42,"text":"{{_words["DrawingEdit.text"]}}"},
             {"op":"rectangle","key":"shapetwo","points":[0,0,300,100],"color":"#1e2427","width":6,"label":"{{_words[
                "DrawingEdit.label"
            ]}}"}]
            """
        );
        await SendAsync(person.Api, $"POST topics/{topic}/drawing/edits", new { edits });
        return () => SendAsync(Admin, $"POST topics/{topic}/drawing/erase", Because);
    }

    /// <returns>The name of the account.</returns>
    private async Task<string> FillAccountAsync(SignedUp ann, SignedUp ben)
    {
        var (account, name, until) = ($"accounts/{ann.Id}", _words["ProfileChange.name"], DateTimeOffset.UtcNow.AddDays(1));
        var letter = new
        {
            to = new[] { ben.Name },
            title = _words["NewConversationBody.title"],
            body = _words["NewConversationBody.body"],
        };
        await SendAsync(ann.Api, "POST conversations", letter);
        var offered = await SendAsync(
            ben.Api,
            $"POST channels/{_rides.Slug}/rides",
            new
            {
                from = "Ulm",
                to = "Bonn",
                departure = Departure,
                seats = 1,
            }
        );
        await SendAsync(ann.Api, $"PUT channels/{_rides.Slug}/rides/{offered["id"]}/seat");
        await SendAsync(
            ann.Api,
            $"POST channels/{_rides.Slug}/rides/{offered["id"]}/messages",
            new { body = _words["RideMessageBody.body"] }
        );
        await SendAsync(ann.Api, "POST tokens", new { label = _words["NewTokenBody.label"], scopes = (string[])["read"] });
        await DraftAsync(ann.Id, FormPlace.OfMessage(null));
        var (link, label) = (Guid.CreateVersion7(), _words["invitation.label"]);
        // An address needs a mail server, a passkey a device, and an application another setting of the shared board.
        await Stage
            .A.Service<WriteBatcher>()
            .WriteAsync(
                new(next =>
                    [
                        new NewRow(next(), CoreTables.MailAddress, [ann.Id, $"{_words["MailAddressBody.address"]}@example.org", false]),
                        new NewRow(next(), CoreTables.AddressRequest, [ann.Id, $"{_words["MailAddressBody.address"]}@example.net", link]),
                        new NewRow(next(), CoreTables.SignUpAnswer, [ann.Id, "Which boat?", _words["sign_up_answer.answer"]]),
                        new NewRow(link, CoreTables.Invitation, [ben.Id, new byte[32], "", label, 1L, 1, null, Guid.Empty]),
                        new NewRow(next(), CoreTables.InvitationMail, [link, _words["invitation_mail.address"], "en", "due"]),
                        new NewRow(next(), CoreTables.InvitationText, [link, next(), _words["invitation_text.body"]]),
                        new NewDecision(next(), link, BoardWeb.Data.InvitationTable.Used, "", ann.Id, ""),
                        new NewPasskey(next(), ann.Id, new byte[32], [1], [1], _words["passkey.label"], false),
                        new NewRow(next(), CoreTables.PersonNote, [ann.Id, next(), ben.Id, _words["person_note.body"]]),
                        new NewDecision(next(), ann.Id, DecisionProperty.Role, Roles.Reader, ann.Id, ""),
                    ]
                )
            );
        await SendAsync(Admin, $"PUT {account}/admission", new { approved = true, reason = _words["AdmissionBody.reason"] });
        await SendAsync(
            Admin,
            $"PATCH {account}",
            new
            {
                name,
                about = _words["ProfileChange.about"],
                reason = _words["ProfileChange.reason"],
            }
        );
        var group = (await SendAsync(Admin, "POST groups", new { name = $"crew{PageTests.Unique()}" }))["id"];
        await SendAsync(Admin, $"PATCH groups/{group}/members", new { add = new[] { ann.Id }, reason = _words["GroupMembersBody.reason"] });
        await SendAsync(Admin, $"PUT {account}/merge", new { into = ben.Id, reason = _words["AccountMergeBody.reason"] });
        await SendAsync(Admin, $"DELETE {account}/merge");
        await SendAsync(Admin, $"PUT {account}/role", new { role = "reader", reason = _words["RoleBody.reason"] });
        await SendAsync(Admin, $"PUT {account}/read-only", new { until, reason = _words["ReadOnlyBody.reason"] });
        await SendAsync(Admin, $"PUT {account}/ban", new { until, reason = _words["BanBody.reason"] });
        await SendAsync(Admin, $"PUT {account}/removal", new { reason = _words["RemovalBody.reason"] });
        await SendAsync(Admin, $"DELETE {account}/removal?reason={_words["deleteAccountsIdRemoval?reason"]}");
        await SendAsync(Admin, $"PUT {account}/removal", new { reason = _words["RemovalBody.reason"] });
        _pages.AddRange([$"/u/{ann.Id}", $"/u/{ann.Id}/removal"]);
        return name;
    }

    private Task<bool> DraftAsync(Guid account, FormPlace place)
    {
        var draft = new FormText(
            place,
            _words["draft.title"],
            _words["draft.about"],
            _words["draft.body"],
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()
        );
        return Stage.SqlAsync(c =>
        {
            DraftTable.Write(c, 4903, account, draft);
            return true;
        });
    }

    private async Task SearchPagesAsync(SignedUp ben)
    {
        await Stage.StepAsync();
        var found = new List<string>();
        void Search(string where, string text) => found.AddRange(_words.In(text).Select(field => $"{where}: {field}"));
        string[] lists =
        [
            "/",
            "/notifications",
            "/messages",
            "/files",
            "/moderation",
            $"/c/{_rides.Slug}/rides",
            $"/c/{_gallery.Slug}/pictures",
        ];
        foreach (var page in _pages.Concat(lists))
        foreach (var browser in new[] { _moderator, ben.Browser })
            Search(page, (await browser.GoAsync(page)).DocumentElement.OuterHtml);
        foreach (var path in new[] { "export", "decisions?limit=200", "reports" })
            Search(path, await Admin.GetStringAsync($"/api/v1/{path}"));
        Search("own export", await ben.Api.GetStringAsync("/api/v1/account/export"));
        Report(found, "are shown");
    }

    /// <summary>The content of the board's local files.</summary>
    private async Task<string> IndexAsync()
    {
        await Stage.A.Service<SearchIndexer>().CatchUpAsync(default);
        var text = new StringBuilder();
        foreach (var file in Directory.GetFiles(Stage.Server.Folder, $"{Path.GetFileName(Stage.A.Settings.Web.SearchFile)}*"))
        {
            await using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var reader = new StreamReader(stream, Encoding.Latin1);
            text.Append(await reader.ReadToEndAsync());
        }
        return text.ToString();
    }
}
