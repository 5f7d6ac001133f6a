using Connect.Node.Presence;

namespace Connect.BoardWeb.Reading.Presence;

/// <summary>Formats the list of people who have a topic open, as plain text in the language of the request.</summary>
internal static class PresenceText
{
    /// <summary>Unicode isolates, so that right-to-left names do not change the direction of the text around them.</summary>
    private const char Begin = '\u2068',
        End = '\u2069';

    /// <summary>Empty if there are no readers.</summary>
    public static string Of(TopicPresence here)
    {
        if (here.IsEmpty)
            return "";
        var parts = new List<string>();
        if (here.People.Count > 0)
            parts.Add(
                string.Join(", ", here.People.Select(p => $"{Begin}{p.Name}{End}"))
                    + (here.More > 0 ? " " + T.Count("HereMore", here.More) : "")
            );
        else if (here.More > 0)
            parts.Add(T.Count("HereMembers", here.More));
        if (here.Guests > 0)
            parts.Add(T.Count("HereGuests", here.Guests));
        return T["HereNow", here.Count, string.Join("; ", parts)];
    }
}
