namespace Connect.Node.Decisions;

/// <summary>Decisions on what new people accept and get.</summary>
public static class NewcomerKinds
{
    /// <summary>On the board: it asks for consent to its terms; the id of the text that greets new members.</summary>
    public const string Terms = "board-terms",
        Greeting = "board-greeting";

    /// <summary>On an account: the id of the text of the terms that it has accepted.</summary>
    public const string Consent = "terms-accepted";

    /// <summary>On a channel: new accounts follow it.</summary>
    public const string Followed = "newcomers-follow";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Terms, Right.ChangeSettings, Values.Prohibition)
            {
                Log = d => d.IsYes ? Line.Of("Terms.LogOn") : Line.Of("Terms.LogOff"),
                Undo = Undo.Plain,
                Question = _ => Line.Of("Rewind.Ask.SignUp"),
            },
            new(Consent, Right.KeepAccount, Values.Text) { Log = _ => Line.Of("Terms.LogAccepted"), Undo = Undo.Needless },
            new(Greeting, Right.ChangeAppearance, Values.Text) { Log = _ => Line.Of("Newcomers.LogGreeting"), Undo = Undo.Plain },
            new(Followed, Right.ChangeChannel, Values.Text)
            {
                Log = d => d.IsYes ? Line.About("Newcomers.LogFollowed") : Line.About("Newcomers.LogUnfollowed"),
                Undo = Undo.Plain,
            },
        ];
}
