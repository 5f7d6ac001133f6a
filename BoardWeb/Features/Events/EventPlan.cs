using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The time and the place of an event.</summary>
/// <param name="EndsAt">Null if none was given.</param>
/// <param name="IsAllDay">Both times are 00:00 UTC, of the first and of the last day. These days are the same in all zones.</param>
/// <param name="Zone">The zone in which it was entered; empty for UTC. Only forms, emails and pages without scripts use it.</param>
public sealed record EventPlan(string State, DateTimeOffset StartsAt, DateTimeOffset? EndsAt, bool IsAllDay, string Zone, string Place)
{
    public const string Planned = "planned",
        Cancelled = "cancelled",
        Removed = "removed";

    /// <summary>How long an event without an end is listed, and when a day has ended in all zones.</summary>
    private static readonly TimeSpan WithoutEnd = TimeSpan.FromHours(3),
        WholeDay = TimeSpan.FromHours(36);

    public bool IsShown => State is Planned or Cancelled;

    public bool IsCancelled => State == Cancelled;

    public DateTimeOffset OverAt => IsAllDay ? (EndsAt ?? StartsAt) + WholeDay : EndsAt ?? (StartsAt + WithoutEnd);

    /// <summary>UTC if this machine does not know the zone.</summary>
    public TimeZoneInfo KnownZone => (IsAllDay ? null : TimeZones.Find(Zone)) ?? TimeZoneInfo.Utc;

    /// <summary>It keeps the time, which says whether people must still be told.</summary>
    public EventPlan AsRemoved() => this with { State = Removed, Place = "" };

    public bool TakesAnswersAt(DateTimeOffset now) => State == Planned && now < OverAt;

    /// <summary>What the clocks in its zone show, as a time without an offset.</summary>
    public DateTimeOffset Local(DateTimeOffset time) => new(TimeZoneInfo.ConvertTime(time, KnownZone).DateTime, TimeSpan.Zero);

    /// <summary>Its time in its own zone, in the reader's language.</summary>
    public string When()
    {
        Func<DateTimeOffset, string> format = IsAllDay ? Times.Date : Times.Format;
        var text = format(Local(StartsAt));
        if (EndsAt is { } end)
            text += $" – {(Local(end).Date == Local(StartsAt).Date ? Times.Clock(Local(end)) : format(Local(end)))}";
        return IsAllDay ? text : $"{text} ({KnownZone.Id})";
    }

    public string WhenAndWhere() => Place.Length == 0 ? When() : $"{When()} · {Place}";

    /// <summary>The next date, the place and the repetition as one line of plain text, in the reader's language.</summary>
    public string InWords(DateTimeOffset now) => WhenAndWhere();

    public NewRow ToRow(Guid id, Guid post, Guid by) =>
        new(
            id,
            CoreTables.TopicEvent,
            [post, by, State, StartsAt.ToUnixTimeMilliseconds(), EndsAt?.ToUnixTimeMilliseconds() ?? 0, IsAllDay, Zone, Place]
        );
}

/// <summary>The event of a post, as all readers see it.</summary>
/// <param name="Version">The id of its latest row.</param>
public sealed record PostEvent(Guid Version, EventPlan Plan, int Going, int Maybe)
{
    /// <summary>Null if the post shows none.</summary>
    public static PostEvent? Of(PostView post) =>
        !post.IsDeleted && post.DetailOf<PostEvent>() is { Plan.IsShown: true } found ? found : null;

    /// <summary>Names the event of a post wherever that is moved: a copy keeps the first half of the id.</summary>
    public static Guid KeyOf(PostView post) => Uuid7.Named(Uuid7.TimeOf(post.Id), $"{post.Id:N}"[..16] + post.StoredAuthor);
}
