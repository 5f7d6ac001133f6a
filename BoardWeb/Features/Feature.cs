using System.Text.Json.Serialization.Metadata;

namespace Connect.BoardWeb.Features;

/// <summary>A part of the board that has its own folder and one line in <see cref="FeatureList"/>. Its pages, scripts and styles need no
/// registration.</summary>
internal abstract class Feature
{
    /// <summary>Adds its tables, its services, and its implementations of the core's hooks.</summary>
    public abstract void AddServices(IServiceCollection services);

    /// <summary>Adds middleware. It runs after authentication, before rate limits and authorization.</summary>
    public virtual void Use(WebApplication app) { }

    /// <param name="api">The group <c>/api/v1</c>. It checks the token and its scope, and refuses writes of read-only accounts.</param>
    /// <param name="write">The group <c>/write</c>, for scripts. It checks the session and the antiforgery token.</param>
    public virtual void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) { }

    /// <summary>Adds a field to an object of the core's API, and to its description.</summary>
    protected static void AddJsonField(IServiceCollection services, Action<JsonTypeInfo> add) =>
        services.ConfigureHttpJsonOptions(json =>
        {
            var resolvers = json.SerializerOptions.TypeInfoResolverChain;
            resolvers[^1] = resolvers[^1].WithAddedModifier(add);
        });
}
