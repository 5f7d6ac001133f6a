using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

/// <summary>A web server whose answers a test sets.</summary>
public sealed class ScriptedBoard : IAsyncLifetime
{
    private WebApplication _app = null!;

    public string Url => _app.Urls.Single();

    /// <summary>Answers all requests.</summary>
    public Func<HttpContext, Task<IResult>> Answer { get; set; } = _ => Task.FromResult(Results.Ok());

    /// <summary>The paths with their queries.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(async context =>
        {
            Requests.Enqueue(context.Request.Path.Value + context.Request.QueryString);
            context.Response.Headers["X-Connect-Node"] = "n1";
            await (await Answer(context)).ExecuteAsync(context);
        });
        await _app.StartAsync();
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
