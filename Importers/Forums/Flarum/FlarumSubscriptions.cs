using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Flarum;

/// <summary>The discussions that people follow and ignore, and the same for tags with the extension fof/follow-tags.</summary>
internal static class FlarumSubscriptions
{
    /// <param name="channels">The keys of the channels, which are the ids of their tags.</param>
    public static IEnumerable<OldSubscription> All(Dump dump, IReadOnlySet<string> channels)
    {
        var names = dump.Settings("tags", "id", "name");
        foreach (var row in dump.Rows("tag_user"))
        {
            if (InterestOf(row) is not { } interest)
                continue;
            var (person, tag) = (row.Key("user_id"), row.Key("tag_id"));
            yield return channels.Contains(tag)
                ? new(person, OldSubject.Channel, tag, interest)
                : new(person, OldSubject.Tag, names.GetValueOrDefault(tag, ""), interest);
        }
        foreach (var row in dump.Rows("discussion_user"))
            if (InterestOf(row) is { } interest)
                yield return new(row.Key("user_id"), OldSubject.Topic, row.Key("discussion_id"), interest);
    }

    private static OldInterest? InterestOf(DumpRow row) =>
        row.Key("subscription") switch
        {
            "follow" or "lurk" => OldInterest.Follow,
            "ignore" or "hide" => OldInterest.Mute,
            _ => null,
        };
}
