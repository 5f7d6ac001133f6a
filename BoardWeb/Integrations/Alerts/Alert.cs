using System.Text;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>A change of the ring's health. Its texts are English, like the output of <c>status</c>.</summary>
/// <param name="Begun">The problems that are new.</param>
/// <param name="Continuing">The problems of earlier alerts that are not resolved.</param>
/// <param name="Resolved">The problems of earlier alerts that have ended.</param>
public sealed record Alert(IReadOnlyList<RingProblem> Begun, IReadOnlyList<RingProblem> Continuing, IReadOnlyList<RingProblem> Resolved)
{
    /// <summary>The lists have warnings instead of problems.</summary>
    public bool IsWarning { get; init; }

    /// <summary><see cref="Begun"/> was sent before, and still lasts. So a program that knows no reminders takes it as news.</summary>
    public bool IsReminder { get; init; }

    /// <summary>Its event for webhooks.</summary>
    public string Event => IsWarning ? WebhookEvent.RingWarning : WebhookEvent.RingHealth;

    private string Word => IsWarning ? "Warning" : "Problem";

    /// <summary>This alert with the news of an earlier one that nobody has got.</summary>
    public Alert Including(Alert unread)
    {
        var named = Begun.Concat(Continuing).Select(Title);
        return this with { Begun = [.. Begun, .. unread.Begun.ExceptBy(named, Title)], IsReminder = IsReminder && unread.IsReminder };
    }

    /// <summary>The subject of the email.</summary>
    /// <param name="cluster">The name of the ring.</param>
    public string Subject(string cluster)
    {
        var ofBegun = IsReminder ? "Reminder" : Word;
        var (word, news) = Begun.Count > 0 ? (ofBegun, Begun) : ("Resolved", Resolved);
        return $"[{cluster}] {word}: {Title(news[0])}{(news.Count > 1 ? $" (and {news.Count - 1} more)" : "")}";
    }

    /// <summary>The text of the email.</summary>
    /// <param name="node">The node that sends it.</param>
    /// <param name="board">The public address of the board.</param>
    public string Text(string node, string board) =>
        $"{Problems()}The current state: {board}/ops\n{node} sent this email to the administrators of the board.\n";

    /// <summary>A paragraph for each problem.</summary>
    public string Problems()
    {
        var text = new StringBuilder();
        foreach (var problem in Begun)
            Describe(IsReminder ? "Not resolved yet" : Word, problem);
        foreach (var problem in Continuing)
            Describe("Not resolved yet", problem);
        foreach (var problem in Resolved)
            text.Append($"Resolved: {Title(problem)}\n\n");
        return text.ToString();

        void Describe(string word, RingProblem problem)
        {
            text.Append($"{word}: {Title(problem)}\n");
            foreach (var (name, value) in new[] { ("Reason", problem.Reason), ("Fix", problem.Fix), ("Help", problem.Runbook) })
                text.Append(string.IsNullOrEmpty(value) ? "" : $"  {name}: {value}\n");
            text.Append('\n');
        }
    }

    /// <summary>The <c>data</c> of the event for webhooks.</summary>
    /// <inheritdoc cref="Text" path="/param"/>
    public object Data(string node, string board) =>
        new
        {
            board,
            node,
            begun = Begun,
            continuing = Continuing,
            resolved = Resolved,
            reminder = IsReminder,
        };

    private static string Title(RingProblem problem) => problem.Node.Length > 0 ? $"{problem.Node}: {problem.Problem}" : problem.Problem;
}
