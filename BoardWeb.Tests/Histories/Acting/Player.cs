using Connect.BoardWeb.Tests.Histories.Acting.Rules;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>Turns attempts into requests: it chooses their things and their sender.</summary>
internal sealed class Player(ActingBoard board, Judge judge, Random random)
{
    public Judge Judge => judge;

    /// <summary>Things in this topic, its channel, and this account are preferred, so that steps build on each other.</summary>
    public (string Topic, string Account) Focus { get; set; }

    /// <summary>An attempt that needs a thing of another topic is not possible.</summary>
    public bool StaysInTopic { get; set; }

    /// <summary>The percentage of attempts that anybody sends, instead of those for whom the line is meant.</summary>
    public int Strangers { get; set; }

    /// <summary>The percentage of questions about more readers to which the actor agrees.</summary>
    public int Agreement { get; set; } = 100;

    /// <summary>Each hole stands for the latest thing of its kind.</summary>
    public bool TakesLatest { get; set; }

    /// <summary>Replaces the judge for tests that check the answers themselves.</summary>
    public Func<Request, Task<Step>> Send { get; set; } = judge.RunAsync;

    private BoardState State => board.State;

    /// <summary>Sends lines that name their senders. A refusal is a finding.</summary>
    public async Task PlayAsync(IEnumerable<Attempt> script)
    {
        TakesLatest = true;
        foreach (var attempt in script)
            if (await TryAsync(attempt) is not { IsAccepted: true })
                judge.Note([$"{attempt.Call} must be possible"]);
        TakesLatest = false;
    }

    /// <param name="account">Who sends it, also with a token that they gave away. Empty for a guest, null for anybody.</param>
    /// <returns>The last step; null if there was nothing to act on, or nobody to act.</returns>
    public async Task<Step?> TryAsync(Attempt attempt, string? account = null)
    {
        var values = new Values(board, Pick);
        try
        {
            foreach (var line in attempt.Sequel.Prepend(attempt))
            {
                var request = await RequestAsync(line, values, account);
                values.Last = await Send(request);
                if (values.Last.IsQuestion && !request.Agrees && Chance(Agreement))
                    values.Last = await Send(request with { Agrees = true });
                if (!values.Last.IsAccepted && !line.Is("asked"))
                    break;
            }
            return values.Last;
        }
        catch (NotPossibleException)
        {
            return null;
        }
    }

    /// <summary>The first administrator rewinds an account.</summary>
    /// <param name="start">The board at that time, if nobody else has acted since.</param>
    public async Task RewindAsync(string account, DateTimeOffset since, BoardState? start)
    {
        var address = $"/admin/rewind?person={Guid.Parse(account)}&since={since.UtcDateTime:O}";
        var lines = Attempt.Parse($"administrator GET {address}\n+ same POST {address} last=$last:last&digest=$last:digest");
        await TryAsync(lines[0]);
        // Also if it was refused, or had nothing to undo.
        if (start is not null)
            judge.Note(Powers.Gained(start, State, account));
    }

    private bool Chance(int percent) => random.Next(100) < percent;

    private T OneOf<T>(List<T> choices) =>
        choices.Count > 0 ? choices[TakesLatest ? ^1 : random.Next(choices.Count)] : throw new NotPossibleException($"no {typeof(T).Name}");

    private Row Pick(List<Row> things, bool prefersFocus)
    {
        var channel = State.ChannelOf(Focus.Topic ?? "");
        var near = things.FindAll(row => State.TopicOf(row) == Focus.Topic || row["id"] == channel || row["id"] == Focus.Account);
        if (StaysInTopic && prefersFocus && State.TopicOf(things[0]) != "")
            return OneOf(near);
        return OneOf(prefersFocus && near.Count > 0 && Chance(85) ? near : things);
    }

    private async Task<Request> RequestAsync(Attempt line, Values values, string? account)
    {
        var (call, body) = (Attempt.Choose(line.Call, random), Attempt.Choose(line.Body, random));
        var subject = values.Choose($"{call} {body}");
        var letter = call == "MAIL /reply" ? LetterFor(account) : null;
        var usable = CredentialsFor(call)
            .FindAll(each => account is null || each.Account == account || new Actor(State, each.Row).Giver == account);
        var sender = line.Who switch
        {
            "same" => Named(values.Last!.Request.Sender.Account, values.Last.Request.Sender),
            "administrator" or [>= 'A' and <= 'Z', ..] => Named(State.Rows.With("account", "name", line.Who).First()["id"]),
            _ => Choose(usable.FindAll(credential => credential.Account != State.Accounts[0])),
        };
        var address = (await values.FillAsync(call.Split(' ')[1], sender)).Replace("{", "").Replace("}", "");
        return new(line, Attempt.RouteOf(call), sender, call.Split(' ')[0], address, await values.FillAsync(body, sender))
        {
            Subject = subject,
            Agrees = line.Is("agrees"),
            Proven = line.Is("proves") ? Things.AccountOf(subject ?? State.Rows.Find("account", State.Accounts[0])!) : null,
            Answered = letter,
        };

        Credential Named(string id, Credential? preferred = null) =>
            usable.Find(credential => credential == preferred && (credential.Row is null || new Actor(State, credential.Row).IsSignedIn))
            ?? usable.FindLast(credential => credential.Account == id && new Actor(State, credential.Row).IsWhole)
            ?? throw new NotPossibleException("no credential");

        Credential Choose(List<Credential> all) =>
            OneOf(Chance(Strangers) ? all : all.FindAll(credential => IsMeant(line.Who, credential, subject, letter)));
    }

    private KeptLetter LetterFor(string? account)
    {
        var all = board.Letters.Kept.FindAll(letter => letter.Account == (account ?? letter.Account));
        return OneOf(all.FindAll(letter => letter.Topic == Focus.Topic) is [_, ..] near ? near : all);
    }

    private List<Credential> CredentialsFor(string call) =>
        call.StartsWith("MAIL", StringComparison.Ordinal)
            ? [.. State.Rows.Of("account").Select(account => new Credential(account, new(Person.Guest)))]
            : board.Credentials.FindAll(each =>
                each.Row is null || each.Login.Token is not null == call.Contains(" /api/", StringComparison.Ordinal)
            );

    /// <summary>It only makes success likely. <see cref="Rights"/> decides what is allowed.</summary>
    private bool IsMeant(string who, Credential credential, Row? subject, KeptLetter? letter)
    {
        var actor = new Actor(State, credential.Row);
        var topic = State.Rows.Find("topic", State.TopicOf(subject));
        return who switch
        {
            "guest" => credential.Row is null,
            "account" => actor.IsWhole,
            "self" => actor.IsWhole && actor.Account == Things.AccountOf(subject!),
            "recipient" => actor.Account == letter!.Account,
            "reader" => actor.Collection is not null ? subject?["doc_key"] == actor.Collection : actor.Writes && Sees(),
            "author" => actor.Writes && actor.Owns(subject),
            "owner" => actor.ManagesGroup(subject![subject.Table == "decision" ? "subject_id" : "group_id"]),
            "mod" => actor.ModeratesChannel(State.ChannelOf(topic?["id"] ?? "")) && Sees(),
            "staff" => actor.IsStaff,
            "admin" => actor.Administers,
            _ => throw new FormatException($"An attempt has the unknown sender {who}."),
        };

        bool Sees() =>
            topic is null ? subject?.Table != "channel" || State.OfChannel(subject["id"]).Includes(actor.Reader) : actor.Sees(topic);
    }
}
