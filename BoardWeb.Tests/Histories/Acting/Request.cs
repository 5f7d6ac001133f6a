using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Applications;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>An attempt with its values.</summary>
/// <param name="Route">As <see cref="Attempt.RouteOf"/>.</param>
internal sealed record Request(Attempt Attempt, string Route, Credential Sender, string Method, string Address, string Body)
{
    public const string Consent = "allowMoreReaders";

    /// <summary>The first thing that it names.</summary>
    public Row? Subject { get; init; }

    /// <summary>It has the field <see cref="Consent"/>.</summary>
    public bool Agrees { get; init; }

    /// <summary>The account whose password, code or link it has.</summary>
    public string? Proven { get; init; }

    /// <summary>The email that it answers.</summary>
    public KeptLetter? Answered { get; init; }

    public string Path => Address.Split('?')[0];

    public bool IsApi => Address.StartsWith("/api/", StringComparison.Ordinal);

    public bool IsMail => Method == "MAIL";

    public ILookup<string, string> Fields =>
        $"{Body}&{(Agrees ? $"{Consent}=true" : "")}"
            .Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Split('=', 2))
            .ToLookup(pair => pair[0], pair => Uri.UnescapeDataString(pair[^1]));

    public bool Is(string mark) => Attempt.Is(mark);

    public HttpRequestMessage ToHttp()
    {
        // A call without a body has its consent in the address.
        var address = Agrees && IsApi && Body == "" ? QueryHelpers.AddQueryString(Address, Consent, "true") : Address;
        var message = new HttpRequestMessage(new(Method), address) { Content = Content() };
        foreach (var ticket in Fields["Upload-Ticket"])
            message.Headers.Add("Upload-Ticket", ticket);
        return message;
    }

    public override string ToString() => $"{Method} {Address} {Body}{(Agrees ? $" with {Consent}" : "")}";

    private static JsonNode? JsonOf(string value) =>
        value is "true" or "false" or "null" or ['[' or '{', ..] || int.TryParse(value, out _) ? JsonNode.Parse(value) : value;

    private HttpContent? Content()
    {
        if (Body == "" && !Agrees && !(IsApi && Method == "POST"))
            return null;
        if (Body is ['{', ..])
            return new StringContent(
                Body,
                null,
                Path.Contains("/import", StringComparison.Ordinal) ? "application/jsonl" : "application/json"
            );
        if (Fields["bytes"].FirstOrDefault() is { } bytes)
            return new StringContent(bytes, null, "application/octet-stream");
        var fields = Fields.SelectMany(values => values, (values, value) => KeyValuePair.Create(values.Key, value)).ToList();
        if (fields.Exists(pair => pair.Value is "photo.png" or "texts.po"))
            return Multipart(fields);
        if (!IsApi || Fields.Contains("gallery"))
            return new FormUrlEncodedContent(fields);
        return JsonContent.Create(fields.ToDictionary(pair => pair.Key, pair => JsonOf(pair.Value)));
    }

    private static MultipartFormDataContent Multipart(List<KeyValuePair<string, string>> fields)
    {
        var form = new MultipartFormDataContent();
        foreach (var (name, value) in fields)
            if (value == "photo.png")
                form.Add(new ByteArrayContent(TestChannel.Photo()), name, value);
            else if (value == "texts.po")
                form.Add(new StringContent("msgctxt \"LanguageName\"\nmsgid \"English\"\nmsgstr \"Polski\"\n"), name, value);
            else
                form.Add(new StringContent(value), name);
        return form;
    }
}
