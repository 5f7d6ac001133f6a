namespace Connect.Node.Decisions;

/// <summary>Decisions on channels. Their title is <see cref="TopicKinds.Title"/>.</summary>
public static class ChannelKinds
{
    public const string Audience = "audience",
        Openers = "openers",
        Writers = "writers",
        OfReaders = "reader-",
        OfOpeners = "opener-",
        OfWriters = "writer-",
        OfModerators = "mod-",
        Deleted = "deleted",
        Archived = "archived",
        Description = "description",
        Place = "place",
        Color = "channel-color",
        Emoji = "channel-emoji",
        Picture = "channel-picture",
        Slug = "channel-slug",
        Address = "channel-address",
        TimeZone = "time-zone",
        Kind = "kind",
        Removed = "removed",
        GalleryCleared = "gallery-cleared";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Audience, Right.ChangeChannel, AudienceValues.OfChannel)
            {
                Log = d =>
                    AudienceValues.Parse(d.Value) is (var who, not null)
                        ? Line.About("Log.Subchannel", AudienceValues.TermOf(who))
                        : Line.About("Log.Audience", AudienceValues.TermOf(d.Value)),
                Undo = Undo.ChannelAccess,
            },
            new(Openers, Right.ChangeChannel, AudienceValues.Plain)
            {
                Log = d => Line.About("Log.Openers", AudienceValues.TermOf(d.Value)),
                Undo = Undo.ChannelAccess,
            },
            new(Writers, Right.ChangeChannel, AudienceValues.Plain)
            {
                Log = d => Line.About("Log.Writers", AudienceValues.TermOf(d.Value)),
                Undo = Undo.ChannelAccess,
            },
            new(OfReaders, Right.ChangeChannel, Values.Naming)
            {
                Log = d => Named(d, Line.Subject),
                Undo = Undo.ChannelAccess,
                NamesFor = Audience,
            },
            new(OfOpeners, Right.ChangeChannel, Values.Naming)
            {
                Log = d => Named(d, Line.About("Log.OpenersOf")),
                Undo = Undo.ChannelAccess,
                NamesFor = Openers,
            },
            new(OfWriters, Right.ChangeChannel, Values.Naming)
            {
                Log = d => Named(d, Line.About("Log.WritersOf")),
                Undo = Undo.ChannelAccess,
                NamesFor = Writers,
            },
            new(OfModerators, Right.AppointModerators, Values.Naming)
            {
                Log = d => Named(d, Line.About("Log.ModeratorsOf")),
                Undo = Undo.ChannelAccess,
            },
            new(Deleted, Right.ChangeChannel, Values.AnyProhibits)
            {
                Log = d => d.IsEmpty ? Line.About("Log.Restored") : Line.About("Log.Deleted"),
                Undo = Undo.ChannelAccess,
            },
            new(Archived, Right.ChangeChannel, Values.Prohibition)
            {
                Log = d => d.IsYes ? Line.About("Log.Archived") : Line.About("Log.Unarchived"),
                Undo = Undo.Channel,
            },
            new(Description, Right.ChangeChannel, Values.Text)
            {
                Log = _ => Line.About("Log.Described"),
                Undo = Undo.Channel,
                IsShown = true,
            },
            new(Place, Right.ChangeChannel, Values.Text) { Log = d => Line.About("Log.Placed", d.Value), Undo = Undo.Channel },
            new(Color, Right.ChangeChannel, Values.Text) { Log = _ => Line.About("Log.Colored"), Undo = Undo.Channel },
            new(Emoji, Right.ChangeChannel, Values.Text) { Log = _ => Line.About("Log.ChannelEmoji"), Undo = Undo.Channel },
            new(Picture, Right.ChangeChannel, Values.Text)
            {
                Log = _ => Line.About("Log.ChannelPicture"),
                Undo = Undo.Channel,
                IsShown = true,
            },
            new(Slug, Right.ChangeChannel, Values.Text)
            {
                Log = _ => Line.About("Log.ChannelSlug"),
                Undo = Undo.Channel,
                IsShown = true,
            },
            new(Address, Right.ChangeChannel, Values.Text) { Log = _ => Line.About("Log.ChannelAddress"), Undo = Undo.Channel },
            new(TimeZone, Right.ChangeChannel, Values.Text)
            {
                Log = d => Line.About("Log.Other", d.Property, d.Value),
                Undo = Undo.Channel,
            },
            new(Kind, Right.ChangeChannel, Values.Text)
            {
                Log = d => Line.About("Log.Kind", Line.Word(d.IsEmpty ? "ChannelOfTopics" : "ChannelTab." + d.Value)),
                Undo = Undo.Never,
            },
            new(Removed, Right.RemoveItem, Values.Text)
            {
                Log = d => Line.About("Log.Removed", d.Value),
                Undo = Undo.Never,
                Erasure = new(ErasureKinds.File, $"'{ErasureKinds.NoTitle}'"),
            },
            new(GalleryCleared, Right.Erase, Values.Text) { Log = _ => Line.About("Log.GalleryCleared"), Undo = Undo.Never },
        ];

    private static Line? Named(Decided decision, object list) =>
        (Values.IdIn(decision.Value), decision.Group, decision.Value.StartsWith(Values.Added)) switch
        {
            (null, _, _) => null,
            (_, { } group, true) => Line.Of("Log.GroupAdded", list, group.Address, group.Name),
            (_, { } group, false) => Line.Of("Log.GroupRemoved", list, group.Address, group.Name),
            ({ } person, _, true) => Line.Of("Log.PersonAdded", list, person),
            ({ } person, _, false) => Line.Of("Log.PersonRemoved", list, person),
        };
}
