namespace Connect.Node.Decisions;

/// <summary>Decisions on accounts that only record what staff did.</summary>
public static class StaffKinds
{
    public const string Warned = "warned",
        AddressShown = "address-shown",
        AddressSearched = "address-searched",
        AddressesExported = "addresses-exported",
        Announced = "announced",
        Imported = "imported",
        Rewind = "rewind";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Warned, Right.Ban, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.Warned") : Line.About("Log.WarningWithdrawn"),
                Undo = Undo.Warning,
            },
            new(AddressShown, Right.ReadAddresses, Values.Text)
            {
                Log = _ => Line.About("Log.AddressShown"),
                Undo = Undo.Never,
                WhyFinal = Line.Of("Rewind.Not.Seen"),
            },
            new(AddressSearched, Right.ReadAddresses, Values.Text)
            {
                Log = _ => Line.Of("Log.AddressSearched"),
                Undo = Undo.Never,
                WhyFinal = Line.Of("Rewind.Not.Seen"),
            },
            new(AddressesExported, Right.ReadAddresses, Values.Text)
            {
                Log = _ => Line.Of("Log.AddressesExported"),
                Undo = Undo.Never,
                WhyFinal = Line.Of("Rewind.Not.Seen"),
            },
            new(Announced, Right.Announce, Values.Text)
            {
                Log = d => d.Value == "begun" ? Line.Of("Log.Announced") : Line.Of("Log.AnnouncementStopped"),
                Undo = Undo.Never,
                WhyFinal = Line.Of("Rewind.Not.Kind"),
            },
            new(Imported, Right.Import, Values.Text) { Log = _ => Line.About("Log.Imported"), Undo = Undo.Never },
            new(Rewind, Right.Rewind, Values.Text) { Log = _ => Line.About("Log.Rewound"), Undo = Undo.Needless },
        ];
}
