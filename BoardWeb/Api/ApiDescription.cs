using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.OpenApi;

namespace Connect.BoardWeb.Api;

/// <summary>
/// How the API reads and writes JSON, and its OpenAPI document, from which programs generate clients. Unknown fields are refused, numbers
/// are numbers, and all times have three decimals.
/// </summary>
internal static class ApiDescription
{
    private const string TokenScheme = "token";

    /// <summary>Generated clients name their classes after tags. These calls were released with the name of the program as their tag, and
    /// all others with the name of their class.</summary>
    public static RouteHandlerBuilder WithProgramTag(this RouteHandlerBuilder endpoint) => endpoint.WithTags("BoardWeb");

    public static void AddApiDescription(this IServiceCollection services)
    {
        services.ConfigureHttpJsonOptions(o =>
        {
            o.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
            o.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            o.SerializerOptions.Converters.Add(new TimeConverter());
        });
        services.AddOpenApi("v1", o =>
        {
            o.AddDocumentTransformer(
                (document, _, _) =>
                {
                    document.Info = new()
                    {
                        Title = "Connect",
                        Version = "1",
                        License = new() { Name = "MIT", Identifier = "MIT" },
                    };
                    document.Components ??= new();
                    document.Components.SecuritySchemes = new Dictionary<string, IOpenApiSecurityScheme>
                    {
                        [TokenScheme] = new OpenApiSecurityScheme
                        {
                            Type = SecuritySchemeType.Http,
                            Scheme = "bearer",
                            Description = "An API token. People create them at /account/tokens.",
                        },
                    };
                    document.Security = [new() { [new(TokenScheme, document)] = [] }];
                    return Task.CompletedTask;
                }
            );
            o.AddOperationTransformer(
                (operation, context, _) =>
                {
                    operation.OperationId = IdOf(context.Description.HttpMethod ?? "", context.Description.RelativePath ?? "");
                    return Task.CompletedTask;
                }
            );
            o.AddSchemaTransformer(
                (schema, context, _) =>
                {
                    var type = context.JsonTypeInfo.Type;
                    if ((Nullable.GetUnderlyingType(type) ?? type) == typeof(DateTimeOffset))
                        (schema.Type, schema.Format) = (
                            type == typeof(DateTimeOffset) ? JsonSchemaType.String : JsonSchemaType.String | JsonSchemaType.Null,
                            "date-time"
                        );
                    return Task.CompletedTask;
                }
            );
        });
    }

    /// <summary>The name of a call in generated clients: <c>GET /api/v1/topics/{id}/posts</c> is <c>getTopicsIdPosts</c>.</summary>
    internal static string IdOf(string method, string path) =>
        method.ToLowerInvariant()
        + string.Concat(
            path.Split(['/', '{', '}', '.', '-', ':'], StringSplitOptions.RemoveEmptyEntries)
                .Where(part => part is not ("api" or "v1" or "guid"))
                .Select(part => char.ToUpperInvariant(part[0]) + part[1..])
        );

    /// <summary>Some parsers accept only three or six decimals, so there are always three.</summary>
    private sealed class TimeConverter : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDateTimeOffset();

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString("yyyy-MM-dd'T'HH:mm:ss.fffzzz", CultureInfo.InvariantCulture));
    }
}
