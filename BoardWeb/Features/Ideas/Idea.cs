using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The person who takes care of a topic.</summary>
public sealed record Assignee(Guid Id, string Name);

/// <summary>The detail of a topic in a channel for ideas or for support.</summary>
/// <param name="Votes">Null in a channel for support.</param>
/// <param name="Status">One of <see cref="IdeaKinds.Statuses"/>.</param>
public sealed record Idea(int? Votes, string Status, Assignee? Assignee) : TopicDetail
{
    /// <inheritdoc cref="SupportRequest.IsSolved"/>
    public bool IsSolved { get; init; }

    /// <param name="topic">With its details.</param>
    public static Idea? Of(TopicView topic) => Array.Find(topic.Details.Items, detail => detail is Idea) as Idea;

    public static string NameOf(string status) => T[IdeaKinds.TermOf(status).Key];

    public static bool IsFinished(string status) => status is IdeaKinds.Done or IdeaKinds.Declined;

    public override void AddTo(HtmlBuilder html)
    {
        if (Votes is > 0 and var votes)
            html.Add($"<span class=\"badge\">{T.Count("Ideas.Votes", votes)}</span>");
        // The answer has a badge of its own.
        if (Status != IdeaKinds.Open && !IsSolved)
            html.Add($"<span class=\"badge\">{NameOf(Status)}</span>");
    }
}

/// <summary>What one reader can do with the votes of an idea.</summary>
public sealed record Ballot(bool HasVoted, bool CanChange);

/// <summary>What one reader can do on the page of an idea or a request.</summary>
/// <param name="Ballot">Null in a channel for support.</param>
/// <param name="IsAssignee">They can set the status for that reason.</param>
public sealed record OwnIdea(Ballot? Ballot, bool IsAssignee) : OwnDetail;
