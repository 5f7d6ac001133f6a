using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>The report of a first post keeps the words on its whiteboard. Shapes and pixels stay in the history of the drawing, also when
/// an account is closed.</summary>
internal sealed class ReportedDrawing(OpenDrawings drawings) : IReportedPart
{
    public async ValueTask<string> TextAsync(PostView post, TopicView? opened, CancellationToken cancel)
    {
        if (opened is null || DrawingFormat.Of(opened) is not { IsCanvas: false } format)
            return "";
        var shapes = (await drawings.OpenAsync(opened.Id, format, cancel)).Read(drawing => ((Whiteboard)drawing).Shapes());
        return string.Join('\n', shapes.Select(shape => shape.Edit.Text ?? shape.Edit.Label).Where(text => !string.IsNullOrEmpty(text)));
    }
}
