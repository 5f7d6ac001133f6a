using Connect.BoardWeb.Tests.Histories.Acting.Rules;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>Sends requests, and holds each step against the rules. The rules follow the rows, so a finding ends nothing.</summary>
internal sealed class Judge(ActingBoard board, Twin twin, NewReaders readers)
{
    private readonly ModelCheck _model = new(board, readers, new(0));
    private readonly HashSet<(Row Row, string? Giver)> _withdrawn = [];

    public List<string> Log { get; } = [];

    public List<string> Findings { get; } = [];

    /// <summary>The routes that have done their work at least once.</summary>
    public HashSet<string> Routes { get; } = [];

    /// <summary>The numbers of steps that have written rows, and of answers that were compared with the twin's.</summary>
    public int Changes { get; private set; }

    /// <inheritdoc cref="Changes"/>
    public int Comparisons { get; private set; }

    public bool AsksTwin { get; set; }

    public async Task<Step> RunAsync(Request request)
    {
        var ofTwin = AsksTwin && Twin.CanAnswer(request, board.State) ? await twin.AnswerAsync(request) : null;
        var step = await board.RunAsync(request);
        var result = step.IsAccepted ? string.Join(' ', step.Rows.Select(NameOf).Distinct()) : Answer.ErrorIn(step.Answer.Body);
        Log.Add(
            $"{Log.Count + 1, 4} {step.Before.NameOf(request.Sender.Account)} ({step.Actor}): {request} -> {step.Answer.Status} {result}"
        );
        Changes += step.Rows.Count > 0 ? 1 : 0;
        Comparisons += ofTwin is null ? 0 : 1;
        if (step.IsAccepted && (step.Rows.Count > 0 || request.Is("quiet")))
            Routes.Add(request.Route);

        Note(step.Answer.Status >= 500 ? ["the request has failed"] : []);
        Note(new Rights(step).Faults());
        Note(readers.Faults(step));
        Note(step.IsRewind ? Powers.Faults(step, WithdrawnDespite(request)) : []);
        Note(ofTwin is not null && Twin.Difference(step, ofTwin) is { } difference ? [difference] : []);
        Note(await _model.FaultsAsync(step));

        if (request.Is("deletes") && step.IsAccepted && step.Actor.Owns(request.Subject))
            _withdrawn.Add((request.Subject!, step.Actor.IsDelegated ? step.Actor.Giver : null));
        _withdrawn.RemoveWhere(each => !Powers.IsDeleted(step.After, each.Row));
        return step;
    }

    /// <summary>Keeps the first of some faults of the latest step.</summary>
    public void Note(IEnumerable<string> faults) => Findings.AddRange(faults.Take(1).Select(fault => $"FINDING {fault}\n{Log[^1]}"));

    /// <summary>A rewind covers what the rewound person did with a token of the author.</summary>
    private IEnumerable<Row> WithdrawnDespite(Request rewind)
    {
        var person = Guid.Parse(rewind.Address.Split("person=")[1].Split('&')[0]);
        return _withdrawn.Where(each => each.Giver is null || Guid.Parse(each.Giver) != person).Select(each => each.Row);
    }

    private static string NameOf(Row row) =>
        row.Table switch
        {
            "decision" => row["property"],
            "topic" or "post" or "file" => $"{row.Table}:{row["id"][^6..]}",
            _ => row.Table,
        };
}
