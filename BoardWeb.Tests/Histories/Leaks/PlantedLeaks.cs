using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Dapper;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories.Leaks;

/// <summary>Changes three lists of the API with queries that ignore the reader. None of them shows a hidden word or id.</summary>
internal sealed class PlantedLeaks : IStartupFilter
{
    /// <summary>The routes with the wrong count, the wrong order and the wrong cursor.</summary>
    public static IReadOnlyList<string> Routes { get; } = ["/api/v1/channels", "/api/v1/topics", "/api/v1/topics/$topic/posts?limit=1"];

    private delegate Task Leak(JsonNode list, List<JsonNode> items, Func<string, Task<string>> query);

    public static void Add(IServiceCollection services) => services.AddSingleton<IStartupFilter, PlantedLeaks>();

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(ChangeAsync));

    private static async Task CountAllPosts(JsonNode list, List<JsonNode> items, Func<string, Task<string>> query)
    {
        foreach (var channel in items)
            channel["posts"] = await query(
                $"SELECT COUNT(*) FROM topic t JOIN post p ON p.topic_id = t.id WHERE t.channel_id = {IdOf(channel)}"
            );
    }

    private static async Task SortByAnyPost(JsonNode list, List<JsonNode> items, Func<string, Task<string>> query)
    {
        var latest = await Task.WhenAll(items.Select(topic => query($"SELECT HEX(MAX(id)) FROM post WHERE topic_id = {IdOf(topic)}")));
        var sorted = items.Zip(latest).OrderByDescending(topic => topic.Second, StringComparer.Ordinal);
        list["items"] = new JsonArray([.. sorted.Select(topic => topic.First.DeepClone())]);
    }

    /// <summary>Only the last page differs.</summary>
    private static async Task ContinueBeforeAnyPost(JsonNode list, List<JsonNode> items, Func<string, Task<string>> query)
    {
        if (items is not [.., var last])
            return;
        if (await query($"SELECT COUNT(*) FROM post WHERE topic_id = {IdOf(last, "topic")} AND id > {IdOf(last)}") != "0")
            list["next"] ??= $"{last["id"]}";
    }

    private static string IdOf(JsonNode item, string field = "id") => $"0x{(Guid)item[field]!:N}";

    private static Leak? LeakOf(HttpRequest request) =>
        request.Path.Value!.Split('/') switch
        {
            ["", "api", "v1", "channels"] => CountAllPosts,
            ["", "api", "v1", "topics"] => SortByAnyPost,
            ["", "api", "v1", "topics", _, "posts"] when request.Query["limit"] == "1" => ContinueBeforeAnyPost,
            _ => null,
        };

    private static async Task ChangeAsync(HttpContext context, RequestDelegate next)
    {
        if (LeakOf(context.Request) is not { } leak)
        {
            await next(context);
            return;
        }
        context.Request.Headers.AcceptEncoding = default; // this filter runs outside the compression
        using var body = new MemoryStream();
        var (client, memory) = (context.Features.GetRequiredFeature<IHttpResponseBodyFeature>(), new StreamResponseBodyFeature(body));
        context.Features.Set<IHttpResponseBodyFeature>(memory);
        await next(context);
        await memory.CompleteAsync();
        context.Features.Set(client);

        var (list, database) = (JsonNode.Parse(body.ToArray())!, context.RequestServices.GetRequiredService<BoardDatabase>());
        if (list["items"] is JsonArray items)
            await leak(list, [.. items.OfType<JsonNode>()], sql => database.ReadAsync(c => $"{c.ExecuteScalar(sql)}"));
        context.Response.ContentLength = null;
        await context.Response.WriteAsync(list.ToJsonString());
    }
}
