namespace Connect.Node.Decisions;

/// <summary>Decisions on how an account appears.</summary>
public static class ProfileKinds
{
    public const string Name = "account-name",
        About = "about",
        Avatar = "avatar",
        ShownTitle = "shown-title",
        Homonym = "account-homonym";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Name, Right.EditProfile, Values.Text)
            {
                Log = _ => Line.About("Log.Renamed"),
                Undo = Undo.Plain,
                Erasure = new(ErasureKinds.Account),
            },
            new(About, Right.EditProfile, Values.Text)
            {
                Log = _ => Line.About("Log.About"),
                Undo = Undo.Plain,
                Erasure = new(ErasureKinds.Account),
            },
            new(Avatar, Right.EditProfile, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.AvatarRemoved") : Line.About("Log.AvatarChanged"),
                Undo = Undo.Plain,
            },
            new(ShownTitle, Right.EditProfile, Values.Text) { Log = _ => Line.Of("Log.TitleChosen"), Undo = Undo.Never },
            new(Homonym, Right.Import, Values.Text) { Log = _ => Line.About("Log.Homonym"), Undo = Undo.Never },
        ];
}
