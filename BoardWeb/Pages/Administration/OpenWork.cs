using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Database;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Things of one kind that wait for staff.</summary>
/// <param name="Oldest">Since when the first one waits; null if that is not known.</param>
public sealed record OpenItem(string Title, DateTimeOffset? Oldest, string Address);

/// <summary>A feature registers it as a service, to add to <see cref="OpenWork"/>.</summary>
public interface IOpenWork
{
    /// <summary>Null if nothing waits for administrators.</summary>
    Task<OpenItem?> FindAsync(CancellationToken cancel);
}

/// <summary>Finds what needs an administrator.</summary>
public sealed class OpenWork(
    BoardDatabase database,
    ModerationBacklog backlog,
    ModeratorMessages messages,
    MemberDirectory members,
    IEnumerable<IOpenWork> features,
    TimeProvider time
)
{
    private const int MaxCounted = Undecided.MaxCounted;

    /// <summary>Only the kinds of which something waits.</summary>
    public async Task<List<OpenItem>> OfAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var waiting = new MemberFilter(Standing: Standing.Applicant);
        var applicants = (await members.CurrentAsync(cancel)).Find(waiting, time.GetUtcNow(), null, MaxCounted);
        var queue = await backlog.CurrentAsync(user, cancel);
        var reported = await database.ReadAsync(queue.ReadReports, cancel);
        var held = (await database.ReadAsync(c => queue.ReadHeld(c), cancel)).ConvertAll(row => Ids.Of(row.Post));
        var unread = (await messages.UnreadAsync(user, cancel)).Count;
        List<OpenItem> all = [];
        Add(reported, T.Count("Overview.Reports", reported.Count), "/moderation");
        Add(held, T.Count("Overview.Held", held.Count), "/moderation");
        Add(applicants.ConvertAll(each => each.Id), T.Count("Overview.Applicants", applicants.Count), new MemberQuery(waiting).Address);
        if (unread > 0)
            all.Add(new(T.Count("Overview.Messages", unread), null, "/moderation"));
        foreach (var feature in features)
            if (await feature.FindAsync(cancel) is { } item)
                all.Add(item);
        return all;

        void Add(List<Guid> ids, string title, string address)
        {
            if (ids.Count >= MaxCounted)
                all.Add(new(T["Overview.AtLeast", title], null, address));
            else if (ids.Count > 0)
                all.Add(new(title, Uuid7.TimeOf(ids.Min()), address));
        }
    }
}
