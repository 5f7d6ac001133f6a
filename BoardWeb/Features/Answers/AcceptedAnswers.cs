using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>The number of accepted answers among the posts of a person, for their profile.</summary>
internal sealed class AcceptedAnswers(AnswerReader answers) : IContributionPart
{
    public string Title => T["Contributed.Answers"];

    public async Task<int> CountAsync(IReadOnlyList<(Guid Topic, Guid Post)> posts, CancellationToken cancel)
    {
        var found = await ((ITopicPart)answers).ReadAsync([.. posts.Select(each => each.Topic).Distinct()], cancel);
        return found.Select(each => each.Detail).OfType<Answered>().IntersectBy(posts, answer => (answer.Topic, answer.Post)).Count();
    }
}
