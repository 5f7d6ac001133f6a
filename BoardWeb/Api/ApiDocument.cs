using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Connect.BoardWeb.Api;

/// <summary><c>GET /openapi/v1.json</c>. Generating it takes about a second, so that is done once. Only its server differs by
/// request.</summary>
public static class ApiDocument
{
    private const string Name = "v1",
        ServerGap = "https://server.invalid/";

    public static void MapApiDocument(this WebApplication app)
    {
        var parts = new Lazy<Task<byte[][]>>(() => Task.Run(() => GenerateAsync(app.Services)));
        app.MapGet("/openapi/{documentName}.json", SendAsync).ExcludeFromDescription();

        async Task<IResult> SendAsync(string documentName, HttpRequest request, CancellationToken cancel)
        {
            if (!documentName.Equals(Name, StringComparison.OrdinalIgnoreCase))
                return Results.Text($"The only OpenAPI document is /openapi/{Name}.json.", statusCode: StatusCodes.Status404NotFound);
            var around = await parts.Value.WaitAsync(cancel);
            var server = JsonEncodedText.Encode(UriHelper.BuildAbsolute(request.Scheme, request.Host, request.PathBase).TrimEnd('/'));
            return PageTag.Document([.. around[0], .. server.EncodedUtf8Bytes, .. around[1]], "application/json;charset=utf-8");
        }
    }

    /// <returns>The text before and after the address of the server.</returns>
    private static async Task<byte[][]> GenerateAsync(IServiceProvider services)
    {
        var document = await services.GetRequiredKeyedService<IOpenApiDocumentProvider>(Name).GetOpenApiDocumentAsync();
        document.Servers = [new() { Url = ServerGap }];
        var text = await document.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1);
        return Array.ConvertAll(text.Split(ServerGap), Encoding.UTF8.GetBytes);
    }
}
