using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

[Trait("Run", "slow")]
public sealed class ImportGuardTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Fact]
    public async Task An_imported_row_invites_nobody_into_a_conversation()
    {
        var (people, old, talk) = (new OldPeople(mariaDb.A, mariaDb.Token), OldPeople.Id(), OldPeople.Id());
        using var outsider = await SignedUp.OnAsync(mariaDb.A);
        await people.ImportAsync(
            OldPeople.Account(old, $"Old{PageTests.Unique()}"),
            Participant(old, present: true),
            new
            {
                type = "topic",
                id = talk,
                channel = Conversations.Channel,
                author = old,
                title = "Private",
            },
            new
            {
                type = "post",
                id = OldPeople.Id(2011),
                topic = talk,
                author = old,
                body = "Whispered",
            }
        );
        Assert.Equal(1, (await people.ImportAsync(Participant(outsider.Id, present: false))).Written);
        await outsider.PostAsync($"conversations/{talk}/rejoin", new { }, 404);
        await JsonAsync(outsider.Api.GetAsync($"/api/v1/topics/{talk}/posts"), 404);

        object Participant(Guid account, bool present) =>
            new
            {
                type = "participant",
                id = OldPeople.Id(),
                topic = talk,
                account,
                present,
                author = old,
            };
    }

    [Theory, MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_address_is_found_in_every_spelling_through_its_index(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var (people, accounts) = (new OldPeople(stage.A, stage.Token), stage.A.Service<AccountReader>());
        string[] forms =
        [
            "ann.z{0}@example.org",
            "Bob_{0}@Example.ORG",
            "ZOE%{0}@EXAMPLE.ORG",
            "1z{0}@example.biZ",
            "{0}.mcDuck@example.org",
        ];
        var owners = forms.Select(form => (Id: OldPeople.Id(), Address: form.Replace("{0}", $"{Guid.NewGuid():N}"))).ToList();
        var others = Enumerable.Range(0, 100).Select(_ => OldPeople.Id()).Select(id => (Id: id, Address: $"ann.{id:N}@example.org"));
        await people.ImportAsync([
            .. owners.Concat(others).SelectMany(o => new[] { OldPeople.Account(o.Id, $"P{o.Id:N}"), OldPeople.Address(o.Id, o.Address) }),
        ]);
        foreach (var (id, address) in owners)
        {
            foreach (var typed in new[] { address, address.ToUpperInvariant(), address.ToLowerInvariant() })
                Assert.Equal(id, Assert.Single(await accounts.WithAddressAsync(typed, default)).Id);
            Assert.Empty(await accounts.WithAddressAsync(address[..^1], default));
        }

        var values = new DynamicParameters();
        var sql = $"SELECT id FROM mail_address FORCE INDEX (by_address) WHERE {AnyCase.Is("address", owners[0].Address, values)}";
        var read = await stage.SqlAsync(c =>
        {
            var before = RowsRead();
            Assert.Single(c.Query<byte[]>(sql, values));
            return RowsRead() - before;

            long RowsRead() => c.QuerySingle<(string, long)>("SHOW SESSION STATUS LIKE 'Handler_read_next'").Item2;
        });
        Assert.InRange(read, 0, 10);
    }

    [Fact]
    public async Task Wrong_passwords_show_neither_that_an_account_has_an_address_nor_which()
    {
        var (people, name) = (new OldPeople(mariaDb.A, mariaDb.Token), $"Old{PageTests.Unique()}");
        var (known, unknown) = ($"{Guid.NewGuid():N}@example.org", $"{Guid.NewGuid():N}@example.org");
        await people.ImportAsync(OldPeople.Address(await people.AddAsync(name, "tea"), known));
        await mariaDb.A.ReadyAsync();
        var wrong = mariaDb.A.Service<WrongPasswords>();
        foreach (var address in new[] { known, unknown })
        {
            var subject = WrongPasswords.SubjectOf(address, 0);
            Assert.Equal(HttpStatusCode.UnprocessableEntity, await StatusAsync(address.ToUpperInvariant(), "coffee"));
            var sql = $"SELECT COUNT(*) FROM wrong_password WHERE subject = 0x{subject:N}";
            Assert.Equal(1, await mariaDb.SqlAsync(c => c.ExecuteScalar<int>(sql)));
            // Real attempts would have to wait for minutes.
            for (var i = 0; i < 3 * WrongPasswords.MaxFree; i++)
                await wrong.AddAsync(subject);
            Assert.Equal(HttpStatusCode.TooManyRequests, await StatusAsync(address, "tea"));
        }
        Assert.Equal(name, await people.SignInAsync(name, "tea"));

        async Task<HttpStatusCode> StatusAsync(string address, string password)
        {
            using var stranger = new PlainBrowser(mariaDb.A.Url);
            await stranger.SignInAsync(address, password);
            return stranger.Status;
        }
    }

    [Fact]
    public async Task A_code_that_has_claimed_an_account_sets_no_password()
    {
        var people = new OldPeople(mariaDb.A, mariaDb.Token);
        var old = await people.AddAsync($"Old{PageTests.Unique()}", "tea");
        using var ann = await SignedUp.OnAsync(mariaDb.A);
        var (code, resets) = (await people.CodeAsync(old), mariaDb.B.Service<PasswordResets>());
        await ann.PostAsync("account/merge", new { code }, 200);
        Assert.Null(await resets.AccountOfAsync(code, default));
        Assert.Contains("already used", (await ann.Browser.GoAsync($"/account/merge?code={code}")).QuerySelector(".fault")!.TextContent);
        Assert.Equal(old, (await resets.AccountOfAsync(await people.CodeAsync(old), default))?.Id);
    }

    [Fact]
    public async Task No_typed_reason_makes_a_deleted_channel_a_replaced_one()
    {
        using var admin = mariaDb.Admin(mariaDb.A);
        var slug = $"gone-{PageTests.Unique()}".ToLowerInvariant();
        await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels", new { slug, title = "Gone" }), 201);
        await JsonAsync(
            admin.PatchAsJsonAsync($"/api/v1/channels/{slug}", new { deleted = true, reason = DecisionProperty.ReplacedByImport })
        );
        var channel = await mariaDb.A.Service<Connect.BoardWeb.Forum.Channels.ChannelReader>().FindAsync(slug, Identity.Staff, default);
        Assert.Equal((true, false), (channel!.IsDeleted, channel.IsReplaced));
    }
}
