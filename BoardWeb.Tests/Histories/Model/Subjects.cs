namespace Connect.BoardWeb.Tests.Histories.Model;

// The rules of docs/use/private-places.md, docs/use/groups.md and docs/use/moderation.md. They must use no code of the board.

/// <summary>Numbers that grow in the order of the actions.</summary>
internal static class Moments
{
    private static long _last;

    public static long Next() => Interlocked.Increment(ref _last);
}

/// <summary>Something that actions change.</summary>
internal interface ISubject
{
    /// <summary>The pages and API calls that show it.</summary>
    IEnumerable<string> Addresses { get; }
}

/// <summary>A browser with its cookies, or a program with its token.</summary>
internal sealed class Login(Person person, string? token = null)
{
    public Dictionary<string, string> Cookies { get; } = [];
    public string? Token => token;
    public bool HasEnded { get; set; }
    public Person Reader => HasEnded ? Person.Guest : person;

    public override string ToString() => HasEnded ? $"{person.Name} (signed out)" : person.Name;
}

internal sealed class Person : ISubject
{
    public Person(string name) => (Name, Browser, Program) = (name, new(this), new(this));

    public static Person Guest { get; } = new("a guest") { IsApproved = false };

    public string Name { get; }
    public string Id { get; set; } = "";
    public string Password { get; set; } = "seven quiet herons";
    public string Role { get; set; } = "member";
    public bool IsApproved { get; set; } = true;
    public bool IsRefused { get; set; }
    public bool IsBanned { get; set; }
    public bool IsRemoved { get; set; }
    public bool IsReadOnly { get; set; }
    public Login Browser { get; set; }
    public Login Program { get; set; }

    public bool IsMember => IsApproved && !IsBanned;
    public bool Moderates => IsMember && Role is "moderator" or "administrator";
    public bool Writes => IsMember && !IsReadOnly && Role != "reader";
    public IEnumerable<string> Addresses => [$"/u/{Id}", $"/api/v1/accounts/{Id}", "/people"];

    public bool IsIn(string audience) => audience == "everybody" || (audience == "members" && IsMember) || Moderates;

    public Login LoginFor(string address) => address.StartsWith("/api/", StringComparison.Ordinal) ? Program : Browser;
}

internal sealed class Group(string id) : ISubject
{
    public string Id => id;
    public required string Name { get; set; }
    public required string Visibility { get; set; }
    public HashSet<Person> People { get; } = [];
    public bool IsDeleted { get; set; }

    public IEnumerable<string> Addresses => [$"/g/{id}", $"/api/v1/groups/{id}/members", "/groups", "/api/v1/groups"];

    public bool Includes(Person p) => !IsDeleted && p.IsMember && People.Contains(p);

    public bool IsShownTo(Person p) => IsDeleted ? p.Moderates : p.IsIn(Visibility) || (Visibility == "group" && Includes(p));
}

internal sealed class Channel(string id, string slug, string? kind) : ISubject
{
    public string Id => id;
    public string Slug => slug;
    public string? Kind => kind;
    public string Audience { get; set; } = "everybody";
    public IReadOnlyList<Person> People { get; set; } = [];
    public IReadOnlyList<Group> Groups { get; set; } = [];
    public Channel? Parent { get; set; }
    public IReadOnlyList<Person> Moderators { get; set; } = [];
    public IReadOnlyList<Group> ModeratorGroups { get; set; } = [];

    /// <summary>Who can <c>start</c> and <c>reply</c>, if that was ever chosen.</summary>
    public Dictionary<string, (string Audience, Group[] Groups)> Rights { get; } = [];
    public bool IsDeleted { get; set; }

    public IEnumerable<string> Addresses =>
        [$"/c/{slug}", $"/c/{slug}/feed", $"/api/v1/channels/{slug}/topics", $"/api/v1/channels/{slug}/unread", "/channels"];

    public bool IsOpenTo(Person p) => Parent?.IsOpenTo(p) != false && (IsDeleted ? p.Moderates : p.IsIn(Audience) || Names(p));

    public bool Allows(string right, Person p) => p.IsIn(Rights[right].Audience) || Rights[right].Groups.Any(g => g.Includes(p));

    /// <summary>By name, not by role.</summary>
    public bool IsModeratedBy(Person p) => p.Writes && IsOpenTo(p) && (NamesModerator(p) || Parent?.NamesModerator(p) == true);

    private bool NamesModerator(Person p) => Moderators.Contains(p) || ModeratorGroups.Any(g => g.Includes(p));

    private bool Names(Person p) => Audience == "people" && p.IsMember && (People.Contains(p) || Groups.Any(g => g.Includes(p)));
}

internal sealed class Topic(string id, Person author) : ISubject
{
    private readonly long _opened = Moments.Next();

    /// <summary>When it was last moved, or got another audience. Its first audience opens nothing, so it does not count.</summary>
    private long _placed;
    private bool _hadAudience;

    public string Id => id;
    public Person Author => author;
    public List<string> Titles { get; } = [];

    /// <summary>Notifications can name these titles also when the topic has become private.</summary>
    public HashSet<(Person Person, string Title)> KnownTitles { get; } = [];

    /// <summary>Null for a private conversation.</summary>
    public Channel? Channel
    {
        get;
        set => (_placed, field) = (field is null ? _placed : Moments.Next(), value);
    }

    public string Audience
    {
        get;
        set
        {
            if (field != value)
                (_placed, _hadAudience, field) = (_hadAudience ? Moments.Next() : _placed, true, value);
        }
    } = "everybody";

    public HashSet<Person> Participants { get; } = [];

    /// <summary>A conversation that is addressed to them, or has an open report.</summary>
    public bool IsForModerators { get; set; }
    public bool IsMerged { get; set; }

    /// <summary>Setting it is a moderator's choice, which replaces that of a merge.</summary>
    public bool IsHidden
    {
        get => field || KeepsPostFor?.Invoke(Person.Guest) == false;
        set => (field, KeepsPostFor) = (value, null);
    }

    /// <summary>Null unless it is merged. Then it is hidden from those for whom no post is left in it.</summary>
    public Func<Person, bool>? KeepsPostFor { get; set; }

    public bool IsHeld
    {
        get => field || author.IsRemoved;
        set;
    }

    public bool IsReviewed { get; init; }

    public IEnumerable<string> Addresses =>
        [$"/t/{id}", $"/api/v1/topics/{id}/posts", $"/t/{id}/feed", $"/api/v1/topics/{id}/attention", "/", "/api/v1/topics"];

    public bool IsOpenTo(Person p) => IsInAudience(p) && (!author.IsRemoved || p.Moderates);

    /// <summary>The person moderates its channel, and can open it.</summary>
    public bool IsModeratedBy(Person p) => Channel?.IsModeratedBy(p) == true && IsOpenTo(p);

    /// <summary>The person gets a held post or a report of this moment. Those from before a move stay with the board's staff.</summary>
    public bool IsHandledBy(Person p, long moment) => IsModeratedBy(p) && moment > _placed;

    private bool IsInAudience(Person p) =>
        Channel is null
            ? (Participants.Contains(p) && !p.IsBanned && !p.IsRefused) || (IsForModerators && p.Moderates)
            : Channel.IsOpenTo(p)
                && p.IsIn(Audience)
                && (p.Moderates || Channel.IsModeratedBy(p) || !IsHidden || KeepsPostFor?.Invoke(p) == true)
                && (p.Moderates || !IsHeld || p == author || (Channel.IsModeratedBy(p) && _opened > _placed));
}

/// <summary>The original text of a post, or that of an edit.</summary>
internal sealed class PostVersion(string id, string word)
{
    public string Id => id;
    public string Word => word;

    /// <summary>Somebody has hidden it, or a moderator has edited or moved the post since.</summary>
    public bool IsHidden { get; set; }
    public bool WasClosedToGuests { get; set; }
    public bool WasReplacedAfterSharing { get; set; }

    /// <summary>Who wrote it, if the post was shared.</summary>
    public Person? Coauthor { get; set; }
}

internal sealed class Post(string id, Topic topic, Person author) : ISubject
{
    /// <summary>A moved post keeps its time.</summary>
    private readonly long _written = Moments.Next();

    public string Id { get; set; } = id;
    public Topic Topic { get; set; } = topic;
    public Person Author => author;
    public List<Topic> FormerTopics { get; } = [];
    public List<PostVersion> Versions { get; } = [];
    public bool IsDeleted { get; set; }
    public bool IsErased { get; set; }

    public bool IsHeld
    {
        get => field || author.IsRemoved;
        set;
    }

    public bool IsReviewed { get; set; }
    public bool WasShared { get; set; }

    private bool IsWithheld => IsHeld || Topic.IsHeld;

    public bool IsPublished => !IsDeleted && !IsErased && !IsHeld;
    public IEnumerable<string> Addresses => [$"/p/{Id}", $"/api/v1/posts/{Id}/revisions", .. Topic.Addresses];

    public bool Shows(PostVersion version, Person p) =>
        version == Versions[^1]
        && Topic.IsOpenTo(p)
        && !IsDeleted
        && !IsErased
        && (!IsWithheld || p.Moderates || p == author || Topic.IsHandledBy(p, _written))
        && (!author.IsRemoved || Topic.Author.IsRemoved);

    public bool Allows(PostVersion version, Person p)
    {
        if (p.Moderates || p == author || p == version.Coauthor)
            return !IsErased && FormerTopics.Append(Topic).Any(topic => topic.IsOpenTo(p));
        var wasOpen = !version.IsHidden && (p != Person.Guest || !version.WasClosedToGuests);
        var moderates = IsWithheld ? Topic.IsHandledBy(p, _written) : Topic.IsModeratedBy(p);
        var reads = Shows(Versions[^1], p) || (moderates && !IsErased && !author.IsRemoved);
        return reads && (version == Versions[^1] || (wasOpen && (moderates || version.WasReplacedAfterSharing)));
    }
}

/// <summary>A file, ride, draft or anything else whose rules are in its action.</summary>
internal sealed class Item(string kind, string id, Person owner, params string[] addresses) : ISubject
{
    public string Kind => kind;
    public string Id => id;
    public Person Owner => owner;

    /// <summary>The channel, topic or collection that it is in.</summary>
    public string Place { get; init; } = "";
    public string Audience { get; set; } = "everybody";
    public bool IsRemoved { get; set; }
    public bool IsErased { get; set; }
    public IEnumerable<string> Addresses => addresses;
}
