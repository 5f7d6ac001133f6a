using System.Net;
using Connect.BoardWeb.Features.Drawings;
using Connect.BoardWeb.Tests.Stage;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.Drawings.TestDrawing;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

[Trait("Run", "slow")]
public sealed class PictureCopyTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_picture_of_somebody_else_can_be_copied_only_within_its_whiteboard()
    {
        using var board = await WhiteboardAsync(ring);
        using var other = await WhiteboardAsync(ring);
        using var member = ring.A.Client(await ring.MemberAsync("Picture copier"));
        var file = await JsonAsync(board.Admin.PostAsync("/api/v1/files?name=a.png", new ByteArrayContent(Photo())), 201);
        var address = (string)file["address"]!;
        DrawingEdit Copy() => Line() with { Op = EditOp.Picture, Text = address };
        var first = Copy();
        await JsonAsync(board.EditAsync(member, Copy()), 422);
        await JsonAsync(board.EditAsync(board.Admin, first, new(EditOp.Remove, first.Key)), 201);

        await JsonAsync(board.EditAsync(member, Copy()), 201); // cut and paste
        Assert.Equal(HttpStatusCode.OK, (await member.GetAsync(address)).StatusCode);
        await JsonAsync(other.EditAsync(member, Copy()), 422);

        await JsonAsync(board.EditAsync(board.Admin, new DrawingEdit(EditOp.Clear)), 201);
        await JsonAsync(board.EditAsync(member, Copy()), 422);
        Assert.Equal(HttpStatusCode.NotFound, (await member.GetAsync(address)).StatusCode);
    }
}
