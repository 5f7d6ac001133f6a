using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Moving;
using Connect.Node.Security;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

/// <summary>Imports people as objects, and signs them in.</summary>
internal sealed class OldPeople(BoardNode node, string token)
{
    /// <summary>A new id from long ago.</summary>
    public static Guid Id(int year = 2010) => Guid.CreateVersion7(new DateTimeOffset(year, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public static object Account(Guid id, string name) =>
        new
        {
            type = "account",
            id,
            name,
        };

    public static object Password(Guid account, string password, Guid? id = null)
    {
        var hash = Convert.ToHexString(
            Rfc2898DeriveBytes.Pbkdf2(password, Encoding.UTF8.GetBytes($"{account}"), 1, HashAlgorithmName.SHA256, 32)
        );
        return new
        {
            type = "password",
            id = id ?? Id(),
            account,
            passwordHash = password.Length == 0 ? "" : OldPasswordHash.OfPbkdf2(1, $"{account}", hash),
        };
    }

    public static object Address(Guid account, string address, bool confirmed = true) =>
        new
        {
            type = "mail-address",
            id = Id(),
            account,
            address,
            confirmed,
        };

    public static object GitHub(Guid account, string subject, bool linked = true, int year = 2010) =>
        new
        {
            type = "sign-in",
            id = Id(year),
            account,
            provider = OldProvider.GitHub.Name,
            subjectHash = SubjectHash.Of(OldProvider.GitHub.Site, subject),
            linked,
        };

    public static object Level(Guid account, Guid topic, string level) =>
        new
        {
            type = "attention",
            id = Id(),
            account,
            topic,
            level,
        };

    public async Task<Guid> AddAsync(string name, string password, int year = 2010)
    {
        var id = Id(year);
        await ImportAsync(Account(id, name), Password(id, password));
        return id;
    }

    public async Task<Guid> AddMailAuthorAsync(string name, string address)
    {
        await ImportAsync(Account(NamedId.OfMailAuthor(address), name));
        return NamedId.OfMailAuthor(address);
    }

    public async Task<(int Written, int Known, int Refused)> ImportAsync(params object[] objects)
    {
        using var admin = node.Client(token);
        using var lines = new StringContent(string.Join('\n', objects.Select(o => JsonSerializer.Serialize(o))), null, "application/jsonl");
        using var response = (await admin.PostAsync("/api/v1/import", lines)).EnsureSuccessStatusCode();
        var answer = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        await node.StepAsync();
        return ((int)answer["written"]!, (int)answer["known"]!, answer["refused"]!.AsArray().Count);
    }

    /// <summary>The name that the board shows after a sign-in; null if it fails.</summary>
    public async Task<string?> SignInAsync(string name, string password)
    {
        using var browser = new PlainBrowser(node.Url);
        return (await browser.SignInAsync(name, password)).QuerySelector(".me")?.TextContent;
    }

    /// <summary>A reset code from the administrator.</summary>
    public async Task<string> CodeAsync(Guid account)
    {
        using var admin = new PlainBrowser(node.Url);
        await admin.SignInAsync("administrator", token);
        await admin.GoAsync($"/u/{account}");
        return (await admin.SendAsync("#reset")).QuerySelector(".secret")!.TextContent;
    }

    public async Task RedeemAsync(string code)
    {
        using var browser = new PlainBrowser(node.Url);
        await browser.GoAsync($"/reset?code={code}");
        await browser.SendAsync("#reset", ("Password", PlainBrowser.Password));
    }
}
