using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Histories.Acting.Rules;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>Answers to writes do not depend on hidden rows. This board has only the rows that the actor may know, and gets the same
/// request.</summary>
internal sealed partial class Twin(ActingBoard first, Replica replica) : IAsyncDisposable
{
    private HistoryBoard? _board;
    private (BoardState State, string Account, string? MailedPost)? _filledFor;

    /// <summary>Its rows, by their contents.</summary>
    private Dictionary<string, Row> _rows = [];

    /// <summary>The model of visible rows knows no scopes and no merged accounts. A secret is meant to open what is hidden.</summary>
    public static bool CanAnswer(Request request, BoardState state) =>
        !(request.Is("proves") || request.Is("secret") || request.Is("order"))
        && (request.Sender.Row is null || new Actor(state, request.Sender.Row).IsWhole)
        && !state.IsInMerge(request.Sender.Account)
        && !IsImportIntoConversation(request, state);

    /// <summary>Null if the answers are equal, apart from new ids, times and secrets.</summary>
    public static string? Difference(Step step, Answer ofTwin)
    {
        var known = step.Before.Written.Select(row => row["id"]).ToHashSet();
        var (all, visible) = (Comparable(step.Answer), Comparable(ofTwin));
        // The maker of a token is told whether its account is a person's, which follows from private sign-in methods.
        if (step.Actor.Administers && step.Request.Path == "/api/v1/tokens" && all.Contains("\"delegated\":true", StringComparison.Ordinal))
            visible = visible.Replace("\"delegated\":false", "\"delegated\":true", StringComparison.Ordinal);
        var at = all.AsSpan().CommonPrefixLength(visible);
        return all == visible ? null : $"hidden rows change the answer:\n  with: {Shown(all)}\n  without: {Shown(visible)}";

        string Shown(string text) => at < 4 ? $"{text[..3]} {Answer.ErrorIn(text)}" : Answer.Around(text, at);

        string Comparable(Answer answer) =>
            Fresh()
                .Replace(WithoutLoggedAddresses(step, answer.Comparable), id => known.Contains(id.Value.Replace("-", "")) ? id.Value : "…");
    }

    /// <summary>Call it before the first board gets the request.</summary>
    public async Task<Answer> AnswerAsync(Request request)
    {
        if (_filledFor != (first.State, request.Sender.Account, request.Answered?.Post))
            await FillAsync(first.State, request.Sender.Account, request.Answered?.Post);
        _board!.Node.Service<Node.Database.Uuid7>().Observe(first.Board.Node.Service<Node.Database.Uuid7>().Next());
        await Task.WhenAll(first.Board.CountHeldGrantsAsync(), _board.CountHeldGrantsAsync());
        // Pages count posts in the search index, and leave out the numbers of the menu unless the feed has just made a step.
        await Task.WhenAll(first.Board.IndexAsync(), _board.IndexAsync());
        await _board.CatchUpAsync();
        var answer = await first.SendAsync(_board, request);
        foreach (var row in await replica.TakeAsync())
        {
            _rows[row.Contents] = row;
            _filledFor = null;
        }
        await first.Board.CatchUpAsync();
        return answer;
    }

    public ValueTask DisposeAsync() => _board?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static Person PersonOf(BoardState state, string account) =>
        account == ""
            ? Person.Guest
            : new(state.NameOf(account))
            {
                Id = account,
                Role = state.RoleOf(account),
                IsApproved = state.IsMember(account),
                IsBanned = state.IsExcluded(account),
                IsReadOnly = state.StandingOf(account) == "read-only",
            };

    /// <summary>Its refusal tells an administrator that the id is that of a conversation, which is not secret.</summary>
    private static bool IsImportIntoConversation(Request request, BoardState state) =>
        request.Path == "/api/v1/import"
        && new Actor(state, request.Sender.Row).Administers
        && state.IsConversation(state.TopicOf(request.Subject));

    /// <summary>An administrator gets the whole address of an account if the same request puts that into the log.</summary>
    private static string WithoutLoggedAddresses(Step step, string text) =>
        step
            .Before.Rows.Of("mail_address")
            .Where(row => step.Actor.Administers && row["address"] != "")
            .Where(row => (step.Decision("address-shown", row["account_id"]) ?? step.Decision("addresses-exported")) is not null)
            .Aggregate(text, (rest, row) => rest.Replace(row["address"], VisibleRows.Masked(row)["address"], StringComparison.Ordinal));

    /// <summary>A refusal names a listed word.</summary>
    private static bool IsNoSecret(Row row) => row["property"] == "word";

    [GeneratedRegex(
        """
            [0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12,}    # an id or a hash
            | \d{12}-[0-9a-f]{12}                           # the id of a ride
            | \d{4}-\d\d-\d\dT[\d:.]+                       # a time
            | (connect\w*|whsec)_([\w+/=\\-]|&\#x2B;){30,}  # a token or a secret
            | /invite/\w{16}                                # the code of an invitation
            | "version":\d+                                 # the time of a draft
            | "(code|ticket)":"[^"]*
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Fresh();

    private async Task FillAsync(BoardState state, string account, string? mailedPost)
    {
        var visible = new VisibleRows(state.Written, PersonOf(state, account), mailedPost);
        var current = state.Written.Reverse().DistinctBy(row => (row.Table, row["id"]));
        var wanted = current.Select(row => IsNoSecret(row) ? row : visible.Of(row)).OfType<Row>().ToDictionary(row => row.Contents);
        await (_board is null ? replica.ClearAsync() : replica.RemoveAsync(_rows.Values.Where(row => !wanted.ContainsKey(row.Contents))));
        await replica.ApplyAsync(wanted.Values.Where(row => !_rows.ContainsKey(row.Contents)));
        _rows = wanted;
        _filledFor = (state, account, mailedPost);
        if (_board is null)
            _board = await first.StartOnAsync(replica);
        else
            await _board.ForgetAsync();
    }
}
