namespace Connect.Node.Decisions;

/// <summary>Decisions on the protection against spam.</summary>
public static class SpamKinds
{
    public const string Rules = "board-spam",
        Throwaway = "board-throwaway",
        Block = "board-block",
        Akismet = "board-akismet",
        StopForumSpam = "board-forum-spam";

    /// <summary>A value of <see cref="Rules"/>. The empty one means "on" for a board with <see cref="EntryKinds.Founded"/>.</summary>
    public const string Off = "off";

    internal static IEnumerable<DecisionKind> All =>
        [
            Kind(Rules, Values.Ranked(value => Array.IndexOf([Values.Yes, "", Off], value), Values.Yes), OfRules),
            Kind(Throwaway, Values.Prohibition, d => Switched(d.IsYes, Line.Word("Spam.Throwaway"))),
            Kind(StopForumSpam, Values.Prohibition, d => Switched(d.IsYes, "StopForumSpam")),
            // The value is the encrypted key.
            Kind(Akismet, Values.AnyProhibits, d => Switched(!d.IsEmpty, "Akismet")),
            Kind(Block, Blocks, OfBlock),
        ];

    private static Values Blocks =>
        Values.Ranked(value => value.StartsWith(Values.Added) ? 0 : 1, $"{Values.Added}") with
        {
            Initial = Values.Naming.Initial,
        };

    private static Line OfRules(Decided d) =>
        d.IsEmpty ? Line.Of("Spam.LogDefault", Line.Word("Spam.Rules")) : Switched(d.IsYes, Line.Word("Spam.Rules"));

    private static Line OfBlock(Decided d) =>
        d.Value.StartsWith(Values.Added)
            ? Line.Of("Spam.LogBlocked", d.Value[1..])
            : Line.Of("Spam.LogUnblocked", d.Value.TrimStart(Values.Removed));

    private static Line Switched(bool isOn, object what) => isOn ? Line.Of("Spam.LogOn", what) : Line.Of("Spam.LogOff", what);

    private static DecisionKind Kind(string name, Values values, Func<Decided, Line?> log) =>
        new(name, Right.ChangeSettings, values)
        {
            Log = log,
            Undo = Undo.Plain,
            Question = _ => Line.Of("Rewind.Ask.SignUp"),
        };
}
