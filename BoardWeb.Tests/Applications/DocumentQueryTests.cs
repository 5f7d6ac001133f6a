using System.Globalization;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications;

/// <summary>The conditions of queries, and the texts that are documents.</summary>
public sealed class DocumentQueryTests(MariaDbStage ring, MySqlStage mysql)
{
    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task All_conditions_apply_with_and_without_indexes(string engine)
    {
        await using var people = await TestDocuments.CreateAsync(StageOn.Of(engine, ring, mysql));
        var url = new string('u', 300);
        await people.PutAsync("ann", $$"""{"city":"Bonn","age":20.0,"tags":["x","y"],"day":"2027-01-02","url":"{{url}}a"}""");
        await people.PutAsync("bob", $$"""{"city":"Bonn","age":9,"tags":[1,9],"day":"2027-02-01","url":"{{url}}b"}""");
        await people.PutAsync("cy", """{"city":"Köln 😀","age":"20","tags":[5,6],"car":{"ok":true}}""");
        await people.PutAsync("cy 2", """{"city":"a=b","age":-1.5,"tags":[{"x":1}],"car":{"ok":"true"}}""");
        await people.PutAsync("ö", """{"city":"","age":2e1,"car":{"ok":null}}""");
        (string Query, string Keys)[] cases =
        [
            ("field=city&value=Bonn&field=age&value=20", "ann"),
            ("field=city&field=age&value=Bonn&value=9.00", "bob"),
            ("field=tags&value=x&field=tags&value=y", "ann"),
            ("field=city&value=Bonn&field=city&value=Kiel", ""),
            ("field=age&value=20&limit=1", "ann cy ö"),
            ("field=age&value=20.0", "ann ö"),
            ("field=city&value=", "ö"),
            ("field=city&value=Köln 😀", "cy"),
            ("where=age=\"20\"", "cy"),
            ("where=city=\"a=b\"", "cy 2"),
            ("where=car.ok=true", "cy cy 2"),
            ("where=car.ok == null", "ö"),
            ("where=age>9", "ann ö"),
            ("where=age>=9&where=age<20", "bob"),
            ("where=age<=9&limit=1", "bob cy 2"),
            ("where=age<=20&prefix=c", "cy 2"),
            ("where=age>=\"1\"", "cy"),
            ("where=age>0&where=city!=Bonn", "ö"),
            ("where=tags>2&where=tags<8", "cy"),
            ("where=day>=2027-01-15&field=city&value=Bonn", "bob"),
            ($"where=url={url}b", "bob"),
            ($"where=url>{url}a", "bob"),
            ($"where=url<{url}b", "ann"),
        ];
        foreach (var (query, keys) in cases)
            Assert.Equal((query, (keys, false)), (query, await people.FindAsync(people.B, query)));
        await people.IndexAsync("city", "age", "tags", "car.ok", "url");
        foreach (var (query, keys) in cases)
            await people.ExpectIndexedAsync(people.B, query, keys);
    }

    [Fact]
    public async Task Numbers_sort_by_their_exact_values()
    {
        await using var numbers = await TestDocuments.CreateAsync(ring);
        var rising = "-1e400 -10 -1.25 -1.2 -0.01 0 1e-400 0.09 0.1 1.2 1.25 10 9007199254740992 9007199254740993 1e400".Split(' ');
        var keys = rising.Select((_, i) => i.ToString("00", CultureInfo.InvariantCulture)).ToArray();
        await Task.WhenAll(rising.Select((number, i) => numbers.PutAsync(keys[i], $$"""{"n":{{number}}}""")));
        foreach (var (i, number) in rising.Index())
            Assert.Equal(string.Join(' ', keys[..i]), (await numbers.FindAsync(numbers.A, $"where=n<{number}")).Keys);
    }

    [Theory]
    [InlineData("20.0", "20", true)]
    [InlineData("20", "0.2E+2", true)]
    [InlineData("0.05", "5e-2", true)]
    [InlineData("-0.0", "0", true)]
    [InlineData("200", "20", false)]
    [InlineData("-20", "20", false)]
    [InlineData("7", "007", false)]
    [InlineData("\"20.0\"", "20", false)]
    [InlineData("9007199254740993", "9007199254740992", false)]
    public void Numbers_match_by_value(string stored, string asked, bool matches) =>
        Assert.Equal(matches, new DocumentQuery(1, Field: "n", Value: asked).Matches(JsonElement.Parse($$"""{"n":{{stored}}}""")));

    [Fact]
    public async Task Unknown_parameters_are_named_and_wrong_ones_are_refused()
    {
        await using var people = await TestDocuments.CreateAsync(ring);
        await people.PutAsync("ann", """{"city":"Kiel"}""");
        var page = await JsonAsync(people.A.GetAsync($"{people.Api}/documents?city=Bonn&sort=age&Limit=5"));
        Assert.Single(page["items"]!.AsArray());
        Assert.Equal(["city", "sort"], page["warnings"]!.AsArray().Select(warning => ((string)warning!).Split('\'')[1]));
        Assert.False((await JsonAsync(people.A.GetAsync($"{people.Api}/documents"))).AsObject().ContainsKey("warnings"));
        string[] wrong =
        [
            "field=a&value=1&field=b",
            "field=a&value=1&value=2",
            "prefix=a&prefix=b",
            "where=age",
            "where=>1",
            "where=age>",
            "where=age=>1",
            "where=age>1 and age<9",
            "where=a=\"open",
            "where=a=\"\\ud800\"",
            string.Join('&', Enumerable.Repeat("where=a=1", 31)),
        ];
        foreach (var query in wrong)
            await JsonAsync(people.A.GetAsync($"{people.Api}/documents?{query}"), 422);
    }

    [Fact]
    public async Task Byte_order_marks_are_accepted_and_escapes_do_not_count()
    {
        await using var notes = await TestDocuments.CreateAsync(ring);
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32 })
            await JsonAsync(
                notes.SendAsync($"{encoding.CodePage}", [.. encoding.GetPreamble(), .. encoding.GetBytes("{\"a\":\"ö\"}\r\n")]),
                201
            );
        Assert.Equal("1200 12000 1201 65001", (await notes.FindAsync(notes.B, "field=a&value=ö")).Keys);

        const string Start = """{"tag":"😀","path":"\\u00e9","text":" """;
        var text = string.Concat(Enumerable.Repeat("😀\u00a0\u2028", 3000));
        text += new string('x', DocumentRules.MaxBytes - Encoding.UTF8.GetByteCount(Start + text) - 2);
        await notes.PutAsync("full", $"{Start}{text}\"}}");
        var read = (await JsonAsync(notes.B.GetAsync($"{notes.Api}/documents/full")))["document"]!;
        Assert.Equal(($" {text}", "\\u00e9"), ((string?)read["text"], (string?)read["path"]));
        Assert.Equal("full", (await notes.FindAsync(notes.B, "field=tag&value=😀")).Keys);
        var refused = await JsonAsync(notes.SendAsync("more", Encoding.UTF8.GetBytes($"{Start}{text}x\"}}")), 413);
        Assert.EndsWith($"this one has {DocumentRules.MaxBytes + 1}.", (string?)refused["detail"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_in_a_document_names_its_line_and_column()
    {
        await using var notes = await TestDocuments.CreateAsync(ring);
        (byte[] Sent, string Fault)[] cases =
        [
            ([.. "{\r\n \"ö😀\": x}"u8], "line 2, column 8: This is not valid JSON. 'x'"),
            ([.. "\ufeff{\"a\":1,}"u8], "line 1, column 8: This is not valid JSON. The JSON object contains a trailing comma at the end."),
            ([.. "{\"a\":1}\n{}"u8], "line 2, column 1: This is not valid JSON."),
            ([.. "{\"a\":\n"u8], "The text ends too early."),
            ([], "line 1, column 1"),
            ([.. " [1]"u8], "line 1, column 2: A document must be a JSON object"),
            ([.. "{\"a\":{\"a\":1},\n\"a\":2}"u8], "line 2, column 1: The object already has"),
            ([.. "{\"a\":\"\\ud800\"}"u8], "line 1, column 6: This string has an escape"),
            (Encoding.UTF8.GetBytes("{\"a\":" + new string('[', 40)), "line 1, column 37: A document can have at most 32 levels."),
            (Encoding.Latin1.GetBytes("{\n\"a\":\"Köln\"}"), "line 2, column 7: This is not valid UTF-8."),
        ];
        foreach (var (sent, fault) in cases)
            Assert.Contains(fault, (string?)(await JsonAsync(notes.SendAsync("key", sent), 422))["detail"], StringComparison.Ordinal);
    }
}
