using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Connect.Node.Settings;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.OpenApi;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>API endpoints for files.</summary>
internal static class FileEndpoints
{
    public static void MapFiles(this RouteGroupBuilder api)
    {
        api.MapPost("/files", CreateAsync)
            .WithMetadata(new TakesFilesAttribute())
            .Produces<FileCreated>(201)
            .Produces<FileCreated>(202)
            .ProducesProblem(400)
            .ProducesProblem(413)
            .ProducesProblem(415)
            .ProducesValidationProblem(422)
            .WithSummary("Upload a file: as the only file in a form, or as the request body with its name in the URL (?name=)")
            .AddOpenApiOperationTransformer(
                (operation, _, _) =>
                {
                    var file = new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" };
                    operation.RequestBody = new OpenApiRequestBody
                    {
                        Required = true,
                        Content = new Dictionary<string, OpenApiMediaType>
                        {
                            ["multipart/form-data"] = new()
                            {
                                Schema = new OpenApiSchema
                                {
                                    Type = JsonSchemaType.Object,
                                    Properties = new Dictionary<string, IOpenApiSchema> { ["file"] = file },
                                    Required = new HashSet<string> { "file" },
                                },
                            },
                            ["application/octet-stream"] = new() { Schema = file },
                        },
                    };
                    return Task.CompletedTask;
                }
            );
        api.MapGet("/files", ListAsync).Produces<Listing<FileItem>>().WithSummary("List your files, latest first");
        api.MapGet("/files/{id:guid}", GetAsync)
            .Produces<FileItem>()
            .ProducesProblem(404)
            .WithSummary("Get a file's details; its content is at its address");
        api.MapDelete(
                "/files/{id:guid}",
                (
                    Guid id,
                    string? reason,
                    ClaimsPrincipal user,
                    VisibleFiles files,
                    DecisionWriter decisionWriter,
                    NodeSettings settings,
                    CancellationToken cancel
                ) => HideAsync(id, true, reason, user, files, decisionWriter, settings, cancel)
            )
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesValidationProblem(422)
            .WithSummary("Delete a file (its owner and moderators)");
        api.MapPost(
                "/files/{id:guid}/restore",
                (
                    Guid id,
                    string? reason,
                    ClaimsPrincipal user,
                    VisibleFiles files,
                    DecisionWriter decisionWriter,
                    NodeSettings settings,
                    CancellationToken cancel
                ) => HideAsync(id, false, reason, user, files, decisionWriter, settings, cancel)
            )
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .ProducesProblem(403)
            .ProducesProblem(404)
            .ProducesValidationProblem(422)
            .WithSummary("Restore a deleted file (moderators, and its owner unless another user deleted it)");
    }

    private static async Task<IResult> CreateAsync(
        HttpRequest request,
        string? name,
        ClaimsPrincipal user,
        FileStorage storage,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        byte[] bytes;
        try
        {
            if (request.HasFormContentType)
            {
                var form = await request.ReadFormAsync(cancel);
                if (form.Files.Count != 1)
                    return Invalid(("file", $"The form must contain exactly one file; this one has {form.Files.Count}."))!;
                name = form.Files[0].FileName;
                await using var stream = form.Files[0].OpenReadStream();
                bytes = await ReadAsync(stream, cancel);
            }
            else
                bytes = await ReadAsync(request.Body, cancel);
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            return Problem(400, "The form is not valid or incomplete. Nothing was saved. Send it again.");
        }
        var stored = await storage.StoreAsync(name, bytes, user, cancel);
        return stored.File is { } file ? Created(file.Address, FileCreated.Of(file, settings.Name, stored.Result!.Copies), stored.Result)
            : stored.Status == 422 ? Invalid(("file", stored.Fault))!
            : Problem(stored.Status, stored.Fault!);
    }

    private static async Task<IResult> ListAsync(
        string? after,
        int? limit,
        ClaimsPrincipal user,
        FileReader files,
        NodeNames names,
        CancellationToken cancel
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var found = await files.OfAsync(user, cursor, count + 1, cancel);
        return Results.Ok(
            new Listing<FileItem>(
                [.. found.Take(count).Select(f => FileItem.Of(f, names))],
                found.Count > count ? found[count - 1].Id.ToString() : null
            )
        );
    }

    private static async Task<IResult> GetAsync(
        Guid id,
        ClaimsPrincipal user,
        VisibleFiles files,
        NodeNames names,
        CancellationToken cancel
    ) =>
        await files.FindAsync(id, user, cancel) is { } file && FilePermissions.MaySeeDetails(file, user)
            ? Results.Ok(FileItem.Of(file, names))
            : NoFile();

    private static async Task<IResult> HideAsync(
        Guid id,
        bool hidden,
        string? reason,
        ClaimsPrincipal user,
        VisibleFiles files,
        DecisionWriter decisionWriter,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (Invalid(("reason", PostRules.Reason(reason))) is { } invalid)
            return invalid;
        if (await files.FindAsync(id, user, cancel) is not { } file || !FilePermissions.MaySeeDetails(file, user))
            return NoFile();
        if (file.IsHidden == hidden)
            return Results.Ok(new DecisionsMade([], settings.Name, 0));
        if (!(hidden ? FilePermissions.MayDelete(file, user) : FilePermissions.MayRestore(file, user)))
            return NotTheirs("Only the file's owner and moderators can do this.");
        var result = await decisionWriter.DecideAsync(user, reason, [FilePermissions.Hide(file, hidden)]);
        return Done(file.Address, new DecisionsMade([DecisionProperty.Hidden], settings.Name, result.Copies), result);
    }

    /// <summary>Reads a stream, and cuts it one byte after the maximum file size. Such a file is refused later.</summary>
    internal static async Task<byte[]> ReadAsync(Stream stream, CancellationToken cancel)
    {
        // A slow upload waits on disk, and needs its size in memory only once.
        await using var received = new FileBufferingReadStream(stream, RequestLimits.Bytes);
        await received.DrainAsync(cancel);
        var bytes = new byte[Math.Min(received.Length, FileRules.MaxPictureBytes + 1)];
        received.Position = 0;
        await received.ReadExactlyAsync(bytes, cancel);
        return bytes;
    }

    private static IResult NoFile() => Problem(404, "File not found. If it was uploaded just now, try again in a few seconds.");
}
