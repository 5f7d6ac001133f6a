using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Polls in posts (docs/use/polls.md).</summary>
internal sealed class PollsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<PollWriter>().AddSingleton<VoteWriter>();
        services.AddSingleton<PollReader>().AddSingleton<IPostPart>(p => p.GetRequiredService<PollReader>());
        services.AddSingleton<ITopicField, PollField>().AddSingleton<IExportPart, SecretTotals>();
        services.AddSingleton<IReportedPart, ReportedPoll>().AddSingleton<IUndoRule, PollUndoing>();
        services.AddSingleton(new TypedFields("PollQuestion", "PollChoices"));
        services.AddSingleton(new PagePart(PageSlot.NewTopic, "/Features/Polls/_NewPoll.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Polls/_PollLink.cshtml"));
        foreach (var (type, table) in new[] { ("poll", CoreTables.Poll), ("answer-round", CoreTables.AnswerRound) })
            services.AddSingleton<IImportRule>(p => new ClosedSecretPolls(type, table, p.GetRequiredService<TimeProvider>()));
        AddTopicField<PollBody>(services, PollField.Field);
        AddJsonField(services, PollEndpoints.AddField);
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => PollEndpoints.Map(api);
}
