using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Activity;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>The accepted answer of a topic (docs/use/answers.md).</summary>
internal sealed class AnswersFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton(AnswerTable.Declaration);
        services.AddProjection<AnswerReader>().AddSingleton<ITopicPart>(p => p.GetRequiredService<AnswerReader>());
        services.AddSingleton<IDependentPosts>(p => p.GetRequiredService<AnswerReader>());
        services.AddSingleton<IAnsweredTopics>(p => p.GetRequiredService<AnswerReader>());
        services.AddSingleton<AnswerWriter>().AddSingleton(AnswerWriter.Notice).AddSingleton<IPostPart, AnswerMarks>();
        services.AddSingleton<IContributionPart, AcceptedAnswers>().AddSingleton<ISearchFilter, SolvedFilter>();
        services.AddSingleton<ISearchFilter, UnansweredFilter>();
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Answers/_Accept.cshtml"));
        AddTopicDetail(services, "answer", details => details.OfType<Answered>().FirstOrDefault()?.Post);
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => AnswerEndpoints.Map(api);
}
