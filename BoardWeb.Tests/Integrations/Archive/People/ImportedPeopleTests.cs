using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Security;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.People.OldPeople;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

[Trait("Run", "slow")]
public sealed class ImportedPeopleTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private readonly string _unique = PageTests.Unique();

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_old_password_is_replaced_at_the_first_sign_in_and_no_import_brings_one_back(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var (people, id, name, address) = (new OldPeople(stage.A, stage.Token), Id(), $"O'Marsh{_unique}", $"Om{_unique}@example.org");
        Assert.Equal((3, 0, 0), await people.ImportAsync(Account(id, name), Password(id, "first"), Address(id, address)));
        Assert.Equal((1, 0, 0), await people.ImportAsync(Password(id, "tea", Id(2011))));
        Assert.Null(await people.SignInAsync(name, "first"));
        Assert.Equal(["imported-sign-in"], await DecidedAsync(stage, id));

        using var browser = new PlainBrowser(stage.B.Url);
        await browser.SignInAsync(name.ToUpperInvariant(), "tea");
        Assert.False(OldPasswordHash.IsOld((await stage.A.Service<AccountReader>().FindAsync(id, default))!.PasswordHash!));
        Assert.Equal((0, 2, 0), await people.ImportAsync(Password(id, "stolen", Id(2012)), Address(id, "thief@example.org")));
        await stage.StepAsync();
        Assert.Equal(name, (await browser.GoAsync("/")).QuerySelector(".me")?.TextContent);
        Assert.Equal(name, await people.SignInAsync(address.ToLowerInvariant(), "tea"));

        // An import and a first sign-in on the other side of a partition lose against a password that was chosen.
        await stage.A.Service<Registration>().SetPasswordAsync(id, PlainBrowser.Password, Ending.OnlySessions, default);
        var later = $"{Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(1)):N}"[..24];
        await stage.SqlAsync(c =>
            c.Execute(
                $"INSERT INTO login_key SELECT UNHEX(CONCAT('{later}', RIGHT(HEX(id), 8))), IF(node = 0, 0, 4931), account_id, "
                    + $"password_hash FROM login_key WHERE account_id = 0x{id:N} AND (node = 0 OR password_hash LIKE ' %')"
            )
        );
        Assert.Equal((null, name), (await people.SignInAsync(name, "tea"), await people.SignInAsync(name, PlainBrowser.Password)));
    }

    [Fact]
    public async Task An_import_opens_no_account_of_this_board_and_takes_no_name()
    {
        var people = new OldPeople(mariaDb.A, mariaDb.Token);
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        Assert.Equal((0, 0, 3), await people.ImportAsync(Password(ann.Id, "x"), Address(ann.Id, "a@example.org"), Password(Id(), "x")));
        var (later, old) = ($"Later{_unique}", $"Old{_unique}");
        await ann.ChangeAsync(new { name = later });
        var first = await people.AddAsync(old, "first");
        var reader = mariaDb.B.Service<AccountReader>();
        foreach (var (name, owner) in new[] { (ann.Name, ann.Id), (later, ann.Id), (old, first) })
        {
            var twin = await people.AddAsync(name, "twin", 2001);
            Assert.Equal(
                [(owner, name == old ? old : later), (twin, $"{name}~{Ids.SuffixOf(twin)}")],
                (await reader.NamedAsync(name, default)).Select(a => (a.Id, a.Name))
            );
        }

        // This one was imported on the other side of a partition.
        using var ben = await SignedUp.OnAsync(mariaDb.A);
        var unseen = Id();
        await mariaDb.SqlAsync(c =>
            c.Execute($"INSERT INTO account SELECT 0x{unseen:N}, 0, name, name_key FROM account WHERE id = 0x{ben.Id:N}")
        );
        Assert.Equal([ben.Name, $"{ben.Name}~{Ids.SuffixOf(unseen)}"], (await reader.NamedAsync(ben.Name, default)).Select(a => a.Name));
    }

    [Fact]
    public async Task An_imported_person_does_not_get_the_name_of_a_group_and_cannot_take_it_later()
    {
        var group = await mariaDb.GroupAsync();
        var id = await new OldPeople(mariaDb.A, mariaDb.Token).AddAsync(group.Name, "tea");
        Assert.Equal($"{group.Name}~{Ids.SuffixOf(id)}", (await mariaDb.A.Service<AccountReader>().FindAsync(id, default))!.Name);

        using var admin = mariaDb.Admin(mariaDb.A);
        await admin.ExpectAsync(409, $"PATCH accounts/{id}", $"{{'name':'{group.Name}'}}");
    }

    [Fact]
    [Trait("Run", "all")]
    public async Task Everybody_signs_in_under_their_old_name_and_can_be_mentioned_and_written_to()
    {
        var people = new OldPeople(mariaDb.A, mariaDb.Token);
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        foreach (var name in "Ada Quill|ada_quill|ada.quill|Ada-Quill|ADA_QUILL".Split('|').Select(name => name + _unique))
        {
            await people.AddAsync(name, name);
            Assert.StartsWith(name, await people.SignInAsync(name, name), StringComparison.Ordinal);
        }
        foreach (var name in "#dot_|[Crew]Dot#|Björn & Co#|Lee, Ann#|аnn#|~#~|@#".Split('|').Select(name => name.Replace("#", _unique)))
        {
            var id = await people.AddAsync(name, "tea");
            Assert.Equal(name, await people.SignInAsync(name, "tea"));
            Assert.Equal(name, (await ann.Browser.GoAsync($"/u/{Uri.EscapeDataString(name)}")).QuerySelector("h1")!.TextContent);
            var entry = (await ann.Browser.GoAsync($"/new-message?person={id}")).QuerySelector("#to")!.GetAttribute("value");
            var body = $"Hello @\"{name}\" and @\"No, body!\"";
            var topic = (
                await ann.PostAsync(
                    "conversations",
                    new
                    {
                        to = new[] { entry },
                        title = "Hello",
                        body,
                    }
                )
            )["id"];
            var post = (await ann.Browser.GoAsync($"/t/{topic}")).QuerySelector("#posts article")!;
            Assert.Equal(name[0] is '~' or '@' ? null : $"/u/{id}", post.QuerySelector("a.mention")?.GetAttribute("href"));
        }
    }

    [Fact]
    public async Task Authors_that_an_earlier_release_imported_sign_in_after_a_code()
    {
        var (people, dot, mailer) = (new OldPeople(mariaDb.A, mariaDb.Token), Id(), $"Ann{_unique} (mail)");
        await mariaDb.SqlAsync(c => c.Execute($"INSERT INTO account VALUES (0x{dot:N}, 0, '{_unique}dot_', 'id:{dot:N}')"));
        for (var i = 0; i < 4; i++)
            await people.AddMailAuthorAsync(mailer, $"{i}{_unique}@example.org");
        foreach (
            var (id, name) in new[] { (dot, $"{_unique}dot_"), (await people.AddMailAuthorAsync(mailer, $"{_unique}@example.org"), mailer) }
        )
        {
            await people.RedeemAsync(await people.CodeAsync(id));
            Assert.Equal(name, await people.SignInAsync(name, PlainBrowser.Password));
        }
    }

    private static Task<List<string>> DecidedAsync(StageOn stage, Guid account) =>
        stage.SqlAsync(c => c.Query<string>($"SELECT property FROM decision WHERE subject_id = 0x{account:N} ORDER BY id").ToList());
}
