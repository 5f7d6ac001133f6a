using System.Globalization;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Languages;

/// <summary>
/// Chooses the language of a response: the one chosen on <c>/language</c> (in the account or a cookie), else the first supported language
/// of the browser, else the default. Programs always get English.
/// </summary>
public static class LanguageChoice
{
    /// <summary>Contains the name of a language; other values are ignored.</summary>
    public const string Cookie = "connect-language";

    /// <summary>With this query parameter, a page has the texts of the release. It is the way back from unreadable texts.</summary>
    public const string OriginalQuery = "original";

    /// <summary>The maximum number of accepted languages that are checked.</summary>
    private const int MaxAccepted = 10;

    /// <summary>How long the cookie is valid. One year.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(365);

    /// <exception cref="SettingsException">The default language in the settings is not supported.</exception>
    public static void AddLanguages(this IServiceCollection services, NodeSettings settings)
    {
        if (Language.Named(settings.Web.Language) is null)
            throw new SettingsException(
                $"web:language is '{settings.Web.Language}'. It must be one of {string.Join(", ", Language.All.Select(l => l.Tag))}."
            );
        // Messages for form fields that the framework cannot parse.
        services.Configure<MvcOptions>(mvc =>
        {
            var messages = mvc.ModelBindingMessageProvider;
            messages.SetAttemptedValueIsInvalidAccessor((value, _) => T["ValueInvalid", value]);
            messages.SetNonPropertyAttemptedValueIsInvalidAccessor(value => T["ValueInvalid", value]);
            messages.SetValueIsInvalidAccessor(value => T["ValueInvalid", value]);
            messages.SetUnknownValueIsInvalidAccessor(_ => T["ValueUnknown"]);
            messages.SetNonPropertyUnknownValueIsInvalidAccessor(() => T["ValueUnknown"]);
            messages.SetValueMustBeANumberAccessor(_ => T["NumberNeeded"]);
            messages.SetNonPropertyValueMustBeANumberAccessor(() => T["NumberNeeded"]);
            messages.SetValueMustNotBeNullAccessor(_ => T["ValueNeeded"]);
            messages.SetMissingBindRequiredValueAccessor(_ => T["ValueNeeded"]);
            messages.SetMissingKeyOrValueAccessor(() => T["ValueNeeded"]);
            messages.SetMissingRequestBodyRequiredValueAccessor(() => T["ValueNeeded"]);
        });
    }

    /// <summary>Must run before all code that creates texts, including error handling.</summary>
    public static void UseLanguages(this WebApplication app)
    {
        var languages = app.Services.GetRequiredService<IBoardLanguages>();
        app.Use(
            async (context, next) =>
            {
                if (!IsForPrograms(context.Request.Path))
                {
                    context.Response.OnStarting(() =>
                    {
                        if (DependsOnLanguage(context))
                            AddHeaders(context);
                        return Task.CompletedTask;
                    });
                    Apply(context, languages, context.Request.Cookies[Cookie]);
                }
                await next(context);
            }
        );
    }

    /// <summary>False for the requests of programs.</summary>
    public static bool AppliesTo(HttpContext context) => context.Features.Get<Wording>() is not null;

    /// <summary>Sets the language of the response, and the culture until the end of the calling async method.</summary>
    /// <param name="chosen">What the reader has chosen. It is ignored unless the board has such a language.</param>
    public static void Apply(HttpContext context, IBoardLanguages languages, string? chosen)
    {
        var language = languages.Named(chosen) ?? Requested(context, languages.All) ?? languages.Fallback;
        var isOriginal = context.Request.QueryString.HasValue && context.Request.Query.ContainsKey(OriginalQuery);
        context.Features.Set(isOriginal ? OriginalOf(language) : language);
        Resume(context);
    }

    /// <summary>Sets the culture again, for code that runs after the method that has called <see cref="Apply"/>.</summary>
    public static void Resume(HttpContext context)
    {
        if (context.Features.Get<Wording>() is { } language)
            (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (language, language);
    }

    /// <summary>The language of the release that is closest to one of a board.</summary>
    public static Wording OriginalOf(Wording language) => Language.Named(LanguageTag.LanguageOf(language.Tag)) ?? Language.English;

    /// <summary>The offered language that the browser prefers. For <c>de-AT</c> it uses <c>de</c>.</summary>
    private static Wording? Requested(HttpContext context, IReadOnlyList<Wording> offered) =>
        context
            .Request.GetTypedHeaders()
            .AcceptLanguage.Take(MaxAccepted)
            .Where(l => l.Quality is null or > 0)
            .OrderByDescending(l => l.Quality ?? 1)
            .Select(l => LanguageTag.Of(l.Value.ToString()) ?? LanguageTag.Of(l.Value.ToString().Split('-')[0]))
            .OfType<string>()
            .Select(wanted => offered.Where(l => LanguageTag.Fit(wanted, l.Tag) > 0).MaxBy(l => Rank(wanted, l)))
            .FirstOrDefault(language => language is not null);

    /// <summary>An added <c>fr-FR</c> comes before the <c>fr</c> of a language model, unless the board has its own texts there too.
    /// </summary>
    private static (bool IsByPeople, int Fit) Rank(string wanted, Wording offered) =>
        (!offered.IsModelTranslated || offered.OwnCount > 0, LanguageTag.Fit(wanted, offered.Tag));

    /// <summary>Stores the choice in a cookie; null deletes it.</summary>
    public static void Choose(HttpContext context, string? name)
    {
        var options = new CookieOptions
        {
            HttpOnly = true,
            SameSite = SameSiteMode.Lax,
            Secure = context.Request.IsHttps,
            MaxAge = Lifetime,
            IsEssential = true,
        };
        if (name is null)
            context.Response.Cookies.Delete(Cookie, options);
        else
            context.Response.Cookies.Append(Cookie, name, options);
    }

    /// <summary>True if a path or a route is that of a feed, in any format.</summary>
    public static bool IsFeed(string path) =>
        path.EndsWith("/feed", StringComparison.Ordinal) || path.EndsWith("/feed.json", StringComparison.Ordinal);

    private static bool IsForPrograms(PathString path) =>
        path.StartsWithSegments("/api")
        || path.StartsWithSegments("/health")
        || path.StartsWithSegments("/openapi")
        || path.StartsWithSegments("/metrics");

    /// <summary>True for pages, feeds and live streams. Styles, scripts and files are the same in all languages.</summary>
    private static bool DependsOnLanguage(HttpContext context) =>
        context.Response is { StatusCode: StatusCodes.Status304NotModified, ContentType: null }
            ? IsFeed(context.Request.Path.Value!)
            : context.Response.ContentType is { } type
                && (
                    type.StartsWith("text/html", StringComparison.Ordinal)
                    || type.StartsWith("application/atom+xml", StringComparison.Ordinal)
                    || type.StartsWith("application/feed+json", StringComparison.Ordinal)
                    || type.StartsWith("text/event-stream", StringComparison.Ordinal)
                );

    /// <summary>Caches must not serve a copy in another language.</summary>
    private static void AddHeaders(HttpContext context)
    {
        context.Response.Headers.ContentLanguage = context.Features.Get<Wording>()?.Tag;
        context.Response.Headers.AppendCommaSeparatedValues("Vary", "Accept-Language", "Cookie");
    }
}
