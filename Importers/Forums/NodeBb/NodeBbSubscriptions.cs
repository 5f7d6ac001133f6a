namespace Connect.Importers.Forums.NodeBb;

/// <summary>The categories, tags and topics that the people of a NodeBB forum watch and ignore.</summary>
internal static class NodeBbSubscriptions
{
    /// <summary>States of a category. Those between them only decide whether unread posts are marked.</summary>
    private const int Ignoring = 1,
        Watching = 4;

    public static IEnumerable<OldSubscription> All(NodeBbStore store)
    {
        foreach (var (category, person, state) in store.AllScored("cid:", ":uid:watch:state"))
            if (state is Ignoring or Watching)
                yield return new(person, OldSubject.Channel, category, state == Watching ? OldInterest.Follow : OldInterest.Mute);
        foreach (var (tag, person, _) in store.AllScored("tag:", ":followers"))
            yield return new(person, OldSubject.Tag, tag, OldInterest.Follow);
        foreach (var (topic, person) in store.AllMembers("tid:", ":followers"))
            yield return new(person, OldSubject.Topic, topic, OldInterest.Follow);
        foreach (var (topic, person) in store.AllMembers("tid:", ":ignorers"))
            yield return new(person, OldSubject.Topic, topic, OldInterest.Mute);
    }
}
