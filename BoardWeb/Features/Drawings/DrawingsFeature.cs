using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Whiteboards and pixel canvases (docs/use/drawings.md).</summary>
internal sealed class DrawingsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddProjection<OpenDrawings>().AddSingleton<DrawingErasure>();
        services.AddSingleton<CursorWatch>().AddHostedService(p => p.GetRequiredService<CursorWatch>());
        services.AddSingleton<DrawingWriter>().AddSingleton<DrawingPictures>().AddSingleton<LiveDrawings>().AddSingleton<VisibleDrawings>();
        services.AddSingleton<ITopicKind, DrawingTopics>().AddSingleton<IFileDisplay, VisibleDrawings>();
        services.AddSingleton<ITopicField, DrawingTopics>().AddSingleton<IReportedPart, ReportedDrawing>();
        AddTopicField<DrawingFormat>(services, DrawingFormat.Property);
        services.AddSingleton(new PagePart(PageSlot.NewTopic, "/Features/Drawings/_NewDrawing.cshtml"));
        services.AddSingleton(
            new PagePart(PageSlot.AboveThePosts, "/Features/Drawings/_Drawing.cshtml")
            {
                Applies = (page, _) =>
                    page is TopicPage { Topic: var topic } && (DrawingFormat.IsErased(topic) || DrawingFormat.Of(topic) is not null),
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapDrawingCalls();
        app.MapDrawingPages(write);
    }
}
