using System.ComponentModel;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Files;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.OpenApi;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>The next piece of an upload.</summary>
/// <param name="Ticket">For the header Upload-Ticket of that piece. Keep it until the upload ends.</param>
/// <param name="Offset">The number of bytes before the piece.</param>
/// <param name="Length">The number of its bytes.</param>
public sealed record UploadPiece(string Ticket, long Offset, int Length);

/// <summary>Uploads in pieces, for programs and for <c>wwwroot/js/upload.js</c>.</summary>
internal static class UploadEndpoints
{
    private const string Ticket = "Upload-Ticket";

    public static void MapUploads(this RouteGroupBuilder group)
    {
        group
            .MapPost("/uploads", BeginAsync)
            .Returns<UploadPiece>(403, 409, 413, 415, 422)
            .WithSummary("Begin to upload a file in pieces; 409 if it must be sent in one request, as pictures must");
        group
            .MapPost("/uploads/piece", WriteAsync)
            .WithMetadata(new UsesAttribute(SharedResource.Pieces), new FileBodyAttribute())
            .Produces<UploadPiece>()
            .Creates<FileCreated>(400, 403, 409, 410, 413, 415, 422)
            .WithSummary("Send the piece that a ticket asks for; the last one creates the file. It can be repeated, on any node")
            .AddOpenApiOperationTransformer(
                (operation, _, _) =>
                {
                    var bytes = new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" };
                    operation.RequestBody = new OpenApiRequestBody
                    {
                        Required = true,
                        Content = new Dictionary<string, IOpenApiMediaType>
                        {
                            ["application/octet-stream"] = new OpenApiMediaType { Schema = bytes },
                        },
                    };
                    return Task.CompletedTask;
                }
            );
        group
            .MapPost("/uploads/cancel", CancelAsync)
            .Produces(StatusCodes.Status204NoContent)
            .ProducesProblem(StatusCodes.Status410Gone)
            .WithSummary("Give an upload up, so that it no longer counts against your quotas");
    }

    private static async Task<IResult> BeginAsync(
        string? name,
        [Description("The size of the whole file in bytes")] long? size,
        ApiCall call,
        PieceUploads uploads
    ) =>
        size is null or < 0
            ? Invalid(("size", "Give the size of the file in bytes, as in ?size=1000."))!
            : Answer(await uploads.BeginAsync(call.User, name, size.Value, call.Cancel), call);

    private static async Task<IResult> WriteAsync([FromHeader(Name = Ticket)] string? ticket, ApiCall call, PieceUploads uploads)
    {
        var request = call.Http.Request;
        Uploads.Allow(call.Http, Bucket.PieceBytes);
        try
        {
            var step = await uploads.WriteAsync(call.User, ticket, request.Body, request.ContentLength, call.Cancel);
            // A client that is still sending could lose the answer.
            if (request.ContentLength <= Bucket.PieceBytes)
                await request.Body.DrainAsync(call.Cancel);
            return Answer(step, call);
        }
        catch (IOException e) when (e is not BadHttpRequestException)
        {
            return Problem(400, "The piece is incomplete. Send it again.");
        }
    }

    private static async Task<IResult> CancelAsync([FromHeader(Name = Ticket)] string? ticket, ApiCall call, PieceUploads uploads) =>
        await uploads.CancelAsync(call.User, ticket) is null ? Problem(410, T["Upload.Ended"]) : Results.NoContent();

    private static IResult Answer(UploadStep step, ApiCall call) =>
        step switch
        {
            UploadStep.NextPiece next => Results.Ok(new UploadPiece(next.Ticket, next.Offset, next.Length)),
            UploadStep.MissingPiece missing => Results.Problem(
                T["Upload.Missing", missing.Offset],
                statusCode: StatusCodes.Status409Conflict,
                extensions: new Dictionary<string, object?> { ["missing"] = missing.Offset }
            ),
            _ => FileEndpoints.Answer(((UploadStep.Ended)step).Result, call),
        };
}
