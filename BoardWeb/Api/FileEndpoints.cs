using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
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
            .WithMetadata(new TakesFilesAttribute(), new FileBodyAttribute())
            .Creates<FileCreated>(400, 413, 415, 422)
            .WithSummary("Upload a file: as the only file in a form, or as the request body with its name in the URL (?name=)")
            .AddOpenApiOperationTransformer(
                (operation, _, _) =>
                {
                    var file = new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" };
                    operation.RequestBody = new OpenApiRequestBody
                    {
                        Required = true,
                        Content = new Dictionary<string, IOpenApiMediaType>
                        {
                            ["multipart/form-data"] = new OpenApiMediaType
                            {
                                Schema = new OpenApiSchema
                                {
                                    Type = JsonSchemaType.Object,
                                    Properties = new Dictionary<string, IOpenApiSchema> { ["file"] = file },
                                    Required = new HashSet<string> { "file" },
                                },
                            },
                            ["application/octet-stream"] = new OpenApiMediaType { Schema = file },
                        },
                    };
                    return Task.CompletedTask;
                }
            );
        api.MapUploads();
        api.MapGet("/files", ListAsync).Produces<Listing<FileItem>>().WithSummary("List your files, latest first");
        api.MapGet("/files/{id:guid}", GetAsync).Returns<FileItem>(404).WithSummary("Get a file's details; its content is at its address");
        api.MapDelete("/files/{id:guid}", SetDeletedAsync)
            .WithProgramTag()
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Delete a file (its owner and moderators)");
        api.MapPost("/files/{id:guid}/restore", SetDeletedAsync)
            .WithProgramTag()
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Restore a deleted file (moderators, and its owner unless another user deleted it)");
    }

    /// <summary>The response to an upload that has ended.</summary>
    internal static IResult Answer(UploadResult stored, ApiCall call) =>
        stored.File is { } file ? Created(file.Address, FileCreated.Of(file, call.Node, stored.Result!.Copies), stored.Result)
        : stored.Status == 422 ? Invalid(("file", stored.Fault))!
        : Problem(stored.Status, stored.Fault!);

    /// <summary>Saves the body of a request as a file. It waits on disk until it is complete.</summary>
    internal static async Task<UploadResult> StoreBodyAsync(string? name, ApiCall call, FileStorage storage)
    {
        await using var received = new FileBufferingReadStream(call.Http.Request.Body, RequestLimits.Bytes);
        await received.DrainAsync(call.Cancel);
        received.Position = 0;
        return await storage.StoreStreamAsync(name, received, call.User, call.Cancel);
    }

    private static async Task<IResult> CreateAsync(HttpRequest request, string? name, ApiCall call, FileStorage storage)
    {
        try
        {
            if (!request.HasFormContentType)
                return Answer(await StoreBodyAsync(name, call, storage), call);
            var form = await request.ReadFormAsync(call.Cancel);
            if (form.Files.Count != 1)
                return Invalid(("file", $"The form must contain exactly one file; this one has {form.Files.Count}."))!;
            await using var stream = form.Files[0].OpenReadStream();
            return Answer(await storage.StoreStreamAsync(form.Files[0].FileName, stream, call.User, call.Cancel), call);
        }
        catch (Exception e) when (e is InvalidDataException or IOException and not BadHttpRequestException)
        {
            return Problem(400, "The form is not valid or incomplete. Nothing was saved. Send it again.");
        }
    }

    private static async Task<IResult> ListAsync(string? after, int? limit, ApiCall call, FileReader files)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var found = await files.OfAsync(call.User, cursor, count + 1, call.Cancel);
        return Listed(found, count, f => f.Id, f => FileItem.Of(f, call.Names));
    }

    private static async Task<IResult> GetAsync(Guid id, ApiCall call, VisibleFiles files) =>
        await files.FindAsync(id, call.User, call.Cancel) is { } file && FilePermissions.MaySeeDetails(file, call.User)
            ? Results.Ok(FileItem.Of(file, call.Names))
            : NoFile();

    private static async Task<IResult> SetDeletedAsync(
        Guid id,
        string? reason,
        bool? allowMoreReaders,
        ApiCall call,
        VisibleFiles files,
        FileDeletion deletion
    )
    {
        if (await files.FindAsync(id, call.User, call.Cancel) is not { } file || !FilePermissions.MaySeeDetails(file, call.User))
            return NoFile();
        using var consent = ActorScope.AllowMoreReaders(allowMoreReaders == true);
        return call.Decided(await deletion.SetAsync(call.User, file, HttpMethods.IsDelete(call.Http.Request.Method), reason), file.Address);
    }

    /// <summary>Reads a stream, and cuts it one byte after the maximum size of a picture. Such a file is refused later.</summary>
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
