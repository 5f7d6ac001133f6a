using Connect.BoardWeb.Tests.Histories.Acting.Rules;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>The rules read only rows. So this asks the board whether it gives people more for these rows than the rules assume.</summary>
internal sealed class ModelCheck(ActingBoard board, NewReaders readers, Random random)
{
    private BoardState State => board.State;

    public async Task<List<string>> FaultsAsync(Step step)
    {
        var faults = new List<string>();
        var decided = step.Rows.Where(row => row["property"] is "role" or "refused" or "banned" or "read-only" or "account-merged");
        foreach (var account in decided.Select(row => row["subject_id"]).Distinct())
        {
            var shown = await board.Board.GetAsync(board.Credentials[1].Login, $"/api/v1/accounts/{Guid.Parse(account)}");
            if (shown.Status == 200 && shown["standing"].Replace("newcomer", "member") != State.StandingOf(account))
                faults.Add($"the standing is {shown["standing"]} and not {State.StandingOf(account)}: {State.NameOf(account)}");
        }
        if (step.Rows.FindLast(row => row.Table is "decision" or "post_revision" && State.TopicOf(row) != "") is { } change)
            faults.AddRange(await ReadAsync(State.TopicOf(change), State.SubjectOf(change)));
        return faults;
    }

    /// <summary>Authors and moderators also read what is deleted, so somebody else reads.</summary>
    private async Task<IEnumerable<string>> ReadAsync(string topic, Row? subject)
    {
        var browsers = board.Credentials.FindAll(credential => credential.Login.Token is null);
        var browser = random.GetItems([browsers[0], browsers[random.Next(browsers.Count)]], 1)[0];
        var actor = new Actor(State, browser.Row);
        if (State.ModeratorsOf(State.ChannelOf(topic)).Includes(actor.Reader) || actor.Standing == "merged")
            return [];
        var address = subject?.Table == "file" ? $"/f/{Guid.Parse(subject["id"])}" : $"/t/{Guid.Parse(topic)}";
        var page = await board.Board.GetAsync(browser.Login, address);
        return from word in BoardModel.Word().Matches(page.Body)
            where readers.Knows(word.Value) && !State.Words[word.Value].Any(at => at.Shown.Includes(actor.Reader) || actor.Owns(at.Row))
            select $"a page shows more than the rules assume: {word} to {actor.Reader.Name}: {Answer.Around(page.Body, word.Index)}";
    }
}
