using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The images of galleries for browsers, and the three calls for existing gallery clients (docs/use/gallery.md).</summary>
internal static class GalleryEndpoints
{
    /// <summary>The gallery of calls that name none. The first upload creates it.</summary>
    private const string DefaultSlug = "gallery";

    /// <summary>The maximum number of keys in an answer. These clients know no pages.</summary>
    private const int MaxKeys = 10_000;

    public static void MapGallery(this WebApplication app)
    {
        var downloads = new UsesAttribute(SharedResource.Downloads);
        app.MapMethods("/c/{slug}/pictures/{key}/{id:guid}", [HttpMethods.Get, HttpMethods.Head], ImageAsync)
            .WithMetadata(downloads)
            .ExcludeFromDescription();
        var calls = app.MapGroup("/api")
            .ExcludeFromDescription()
            .AddEndpointFilter(async (context, next) => await WhyNotAsync(context.HttpContext) ?? await next(context));
        calls.MapPost("/upload", UploadAsync).WithMetadata(new ForeignCallAttribute { Writes = true }, new TakesFilesAttribute());
        calls.MapPost("/list_keys", ListAsync).WithMetadata(new ForeignCallAttribute(), new UsesAttribute(SharedResource.Searches));
        calls.MapPost("/key/{key}", GetAsync).WithMetadata(new ForeignCallAttribute(), downloads);
    }

    /// <summary>An error as these clients expect it.</summary>
    public static IResult Failure(int status, string message) =>
        Results.Json(new { success = "false", error = new { code = status, message } }, statusCode: status);

    private static async Task<IResult> ImageAsync(
        string slug,
        string key,
        Guid id,
        HttpContext context,
        ChannelReader channels,
        GalleryReader pictures,
        FileServing serving
    )
    {
        var picture = await serving.InTurnAsync(context, async () =>
            await channels.FindAsync(GalleriesFeature.Kind, slug, context.User, context.RequestAborted) is { } gallery
                ? await pictures.FindAsync(gallery, key, context.RequestAborted)
                : null
        );
        return picture?.VersionOf(id) is var (content, type)
            ? await serving.SendAsync(context, picture.File with { IsForEverybody = picture.Gallery.IsOpenTo(Viewer.Guest) }, content, type)
            : Results.NotFound();
    }

    /// <summary>Also reads the form, so that the calls find it in memory.</summary>
    private static async Task<IResult?> WhyNotAsync(HttpContext context)
    {
        var (request, writes) = (context.Request, ForeignCallAttribute.Of(context)!.Writes);
        if (request.QueryString.HasValue)
            return Failure(400, "Parameters in the address are not allowed. Send them as fields of a form.");
        if (Identity.AccountOf(context.User) is null && (writes || Identity.TokenOf(request) is not null))
        {
            context.Response.Headers.WWWAuthenticate = Identity.Bearer;
            return Failure(401, "This request needs a valid API token: as a bearer token, or as the password of basic authentication.");
        }
        var readOnly = writes ? context.User.WhyBarred(Right.Upload) : null;
        if ((TokenScopes.WhyLacking(context.User, writes ? TokenScopes.Writing : TokenScopes.Reading) ?? readOnly) is { } why)
            return Failure(403, why);
        try
        {
            request.Form = request.HasFormContentType ? await request.ReadFormAsync(context.RequestAborted) : FormCollection.Empty;
            return null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            return Failure(400, "The form is not valid or incomplete. Nothing was saved. Send it again.");
        }
    }

    private static async Task<IResult> UploadAsync(
        HttpContext context,
        ChannelReader channels,
        ChannelCreation creation,
        GalleryWriter writer
    )
    {
        var (form, cancel) = (context.Request.Form, context.RequestAborted);
        if (form["key"].Count != 1 || form.Files is not [{ Name: "file" } file])
            return Failure(400, "Send a multipart form with one field 'key' and one file 'file'.");
        var gallery = await GalleryAsync(context, channels);
        if (gallery is null && !form.ContainsKey("gallery"))
        {
            await creation.CreateAsync(context.User, DefaultSlug, "Gallery", new(), GalleriesFeature.Kind, cancel);
            gallery = await GalleryAsync(context, channels);
        }
        if (gallery is null)
            return NoGallery();
        await using var stream = file.OpenReadStream();
        var upload = new PictureUpload(form["key"], file.FileName, await FileEndpoints.ReadAsync(stream, cancel), KeepsOriginal: true);
        var (result, refusal) = await writer.SaveAsync(context.User, gallery, upload, cancel);
        refusal?.SetRetryAfter(context.Response);
        return refusal is null
            ? Results.Json(
                new { success = "true" },
                statusCode: result!.Satisfied ? StatusCodes.Status200OK : StatusCodes.Status202Accepted
            )
            : Failure(refusal.Status, refusal.Reason);
    }

    private static async Task<IResult> ListAsync(HttpContext context, ChannelReader channels, GalleryReader pictures)
    {
        var gallery = await GalleryAsync(context, channels);
        if (gallery is null && context.Request.Form.ContainsKey("gallery"))
            return NoGallery();
        var keys = new List<string>();
        for (var after = ""; gallery is not null && after is not null; )
        {
            (var page, after) = await pictures.ListAsync(gallery, after, int.MaxValue, context.RequestAborted);
            keys.AddRange(page.Select(picture => picture.Key));
            if (keys.Count > MaxKeys)
                return Failure(413, $"This gallery has more than {MaxKeys} pictures, which is too many for one answer.");
        }
        return Results.Json(new { success = "true", keys });
    }

    private static async Task<IResult> GetAsync(
        string key,
        HttpContext context,
        ChannelReader channels,
        GalleryReader pictures,
        FileServing serving
    )
    {
        var picture = await serving.InTurnAsync(context, async () =>
            await GalleryAsync(context, channels) is { } gallery ? await pictures.FindAsync(gallery, key, context.RequestAborted) : null
        );
        if (picture is null)
            return Failure(404, "There is no picture with this key.");
        // An import merges the earlier administrator without a proof. What it has brought is no secret from those who import.
        var owner =
            picture.File.Origin == ImportedRow.Origin && context.User.May(Right.Import) ? picture.File.OwnerId : picture.File.AuthorId;
        var original = Identity.AccountOf(context.User) == owner ? picture.Entry.Original : null;
        // The writer is created with the first part, so that an earlier error can still be the answer.
        Utf8JsonWriter? json = null;
        await serving.CopyAsync(context, original ?? picture.File.Whole, async (bytes, cancel) =>
        {
            (json ??= Begin(context.Response)).WriteBase64StringSegment(bytes.Span, isFinalSegment: false);
            json.Flush();
            await context.Response.BodyWriter.FlushAsync(cancel);
        });
        if (json is null || context.RequestAborted.IsCancellationRequested)
            return json is null ? Failure(404, "There is no picture with this key.") : Results.Empty;
        json.WriteBase64StringSegment([], isFinalSegment: true);
        json.WriteEndObject();
        json.Flush();
        return Results.Empty;
    }

    private static Utf8JsonWriter Begin(HttpResponse response)
    {
        response.ContentType = "application/json; charset=utf-8";
        response.HttpContext.Request.Headers.AcceptEncoding = default; // compressing a picture again costs more than it saves
        var json = new Utf8JsonWriter(response.BodyWriter);
        json.WriteStartObject();
        json.WriteString("success", "true");
        json.WritePropertyName("content");
        return json;
    }

    /// <summary>The gallery that the form names, else the default one.</summary>
    private static Task<ChannelView?> GalleryAsync(HttpContext context, ChannelReader channels) =>
        channels.FindAsync(
            GalleriesFeature.Kind,
            (string?)context.Request.Form["gallery"] ?? DefaultSlug,
            context.User,
            context.RequestAborted
        );

    private static IResult NoGallery() => Failure(404, "There is no such gallery. Create a channel of the kind 'gallery' at /new-channel.");
}
