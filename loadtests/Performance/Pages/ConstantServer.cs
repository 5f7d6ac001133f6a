using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Answers requests with constant bytes. This shows the highest rate of Kestrel on this machine for a page of that
/// size.</summary>
public static class ConstantServer
{
    /// <summary>Runs until the process is asked to end.</summary>
    /// <param name="folder">Its files are the pages, and their names the paths.</param>
    public static async Task RunAsync(string url, string folder, CancellationToken cancel)
    {
        var pages = Directory.GetFiles(folder).ToDictionary(file => "/" + Path.GetFileName(file), File.ReadAllBytes);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(url);
        await using var app = builder.Build();
        app.Run(context =>
        {
            var page = pages[context.Request.Path.Value!];
            context.Response.ContentType = "text/html; charset=utf-8";
            context.Response.ContentLength = page.Length;
            return context.Response.Body.WriteAsync(page, context.RequestAborted).AsTask();
        });
        await app.StartAsync(cancel);
        await app.WaitForShutdownAsync(cancel);
    }
}
