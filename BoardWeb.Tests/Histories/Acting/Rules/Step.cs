namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>One request or email, with the rows that it has written.</summary>
internal sealed record Step(Actor Actor, Request Request, Answer Answer, BoardState Before, BoardState After)
{
    public List<Row> Rows { get; } = [.. After.Written.Skip(Before.Written.Count)];

    public bool IsAccepted => !Answer.IsRefusal && !Answer.Location.Contains("/error/", StringComparison.Ordinal);

    public bool IsQuestion => Answer.Status == 422 && Answer.Body.Contains(Request.Consent, StringComparison.OrdinalIgnoreCase);

    public bool IsRewind => Request.Path == "/admin/rewind";

    public bool Creates(string table, string id) => Rows.Exists(row => row.Table == table && row["id"] == id);

    public Row? Decision(string property, string? subject = null) =>
        Rows.Find(row => row["property"] == property && row["subject_id"] == (subject ?? row["subject_id"]));
}
