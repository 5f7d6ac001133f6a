using System.Net;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

public sealed class ApiDocumentTests
{
    [Fact]
    public async Task The_document_is_generated_once_and_equals_that_of_the_framework_for_each_host()
    {
        var (builder, url, generated) = (WebApplication.CreateSlimBuilder(), $"http://127.0.0.1:{Server.FreePort()}", 0);
        builder.WebHost.UseUrls(url);
        builder.Logging.ClearProviders();
        builder.Services.AddOpenApi(o =>
        {
            o.OpenApiVersion = Microsoft.OpenApi.OpenApiSpecVersion.OpenApi3_1;
            o.AddDocumentTransformer((_, _, _) => Task.FromResult(++generated));
        });
        await using var app = builder.Build();
        app.MapGet("/count", (int? after) => after);
        app.MapOpenApi("/framework/{documentName}.json");
        app.MapApiDocument();
        await app.StartAsync();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors()) { BaseAddress = new(url) };
        string[] hosts = ["localhost", "board.example:8080"];
        foreach (var host in hosts)
        {
            http.DefaultRequestHeaders.Host = host;
            Assert.Equal(await http.GetStringAsync("/framework/v1.json"), await http.GetStringAsync("/openapi/v1.json"));
        }
        Assert.Equal(hosts.Length + 1, generated);
        http.DefaultRequestHeaders.IfNoneMatch.Add((await http.GetAsync("/openapi/v1.json")).Headers.ETag!);
        Assert.Equal(HttpStatusCode.NotModified, (await http.GetAsync("/openapi/v1.json")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await http.GetAsync("/openapi/v2.json")).StatusCode);
    }
}
