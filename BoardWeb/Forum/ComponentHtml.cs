using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;

namespace Connect.BoardWeb.Forum;

/// <summary>Renders Razor components without a request. The tag helper <c>component</c> needs much longer, because it prepares navigation
/// and forms for each page.</summary>
public sealed class ComponentHtml(IServiceProvider services, ILoggerFactory log)
{
    /// <summary>The HTML of a component, in the current language.</summary>
    public Task<string> RenderAsync<TComponent>(params (string Name, object? Value)[] parameters)
        where TComponent : IComponent => RenderAsync(typeof(TComponent), parameters);

    public async Task<string> RenderAsync(Type component, params (string Name, object? Value)[] parameters)
    {
        var values = ParameterView.FromDictionary(parameters.ToDictionary(p => p.Name, p => p.Value));
        await using var renderer = new HtmlRenderer(services, log);
        return await renderer.Dispatcher.InvokeAsync(async () => (await renderer.RenderComponentAsync(component, values)).ToHtmlString());
    }
}
