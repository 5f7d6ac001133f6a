using Microsoft.Extensions.DependencyInjection;
using Razor.Templating.Core;

namespace Connect.LoadTests.Scenarios;

/// <summary>Writes a Razor view as a file.</summary>
internal static class ReportPage
{
    /// <returns>The path of the page.</returns>
    public static async Task<string> SaveAsync(string folder, string name, string view, object model)
    {
        // The static engine would use the services of a board that runs in the same process, as in tests.
        var services = new ServiceCollection();
        services.AddRazorTemplating();
        await using var provider = services.BuildServiceProvider();
        var engine = provider.GetRequiredService<IRazorTemplateEngine>();
        var page = Path.Combine(folder, name + ".html");
        await File.WriteAllTextAsync(page, await engine.RenderAsync(view, model));
        return page;
    }
}
