namespace Connect.Importers.Forums;

/// <summary>
/// The content of another forum, as a reader finds it in a dump. A reader knows the tables and permissions of its program, and nothing of
/// this board. Each list can be read several times, and then has the same items in the same order. A key is the id of an item in that
/// forum. It is the same in every dump, and unique among the items of one type.
/// </summary>
internal interface IOldForum
{
    /// <summary>The program, in lower case: <c>phpbb</c>, <c>flarum</c>, <c>discourse</c> or <c>nodebb</c>.</summary>
    string Program { get; }

    /// <summary>For people: the program, its version and the name of the forum.</summary>
    string Description { get; }

    /// <summary>A text that is the same in all dumps of this forum, and differs between forums. Some can be guessed.</summary>
    string Identity { get; }

    /// <summary>A random value that seldom changes, and that the forum shows to nobody; null if there is none.</summary>
    string? Secret => null;

    /// <summary>Where the forum was; null if the dump does not say.</summary>
    Uri? Address { get; }

    /// <summary>The latest visit or other activity that the forum has noted; null if the dump does not say. It tells an older dump from a
    /// newer one, so deleting a post must not lower it.</summary>
    DateTimeOffset? LastActivity => null;

    /// <summary>Who could get an account, as far as the dump says.</summary>
    OldSignUp SignUp { get; }

    IEnumerable<OldPerson> People();

    IEnumerable<OldGroup> Groups();

    /// <summary>In the order in which the forum lists them.</summary>
    IEnumerable<OldChannel> Channels();

    /// <summary>Topics and private conversations.</summary>
    IEnumerable<OldTopic> Topics();

    IEnumerable<OldSubscription> Subscriptions() => [];

    IEnumerable<OldReply> SavedReplies() => [];

    /// <summary>The rows that are in none of the lists, such as posts without a topic, so that the counts add up.</summary>
    IEnumerable<OldRest> Rest();

    /// <summary>All tables of the dump that have rows.</summary>
    IEnumerable<OldTable> Tables() => [];

    /// <summary>What is not imported of the tables that are read, besides <see cref="Rest"/>. Entries without rows do not count.</summary>
    IEnumerable<OldLoss> Losses() => [];

    /// <summary>What the operator must know, for example about a permission that was made narrower.</summary>
    IEnumerable<string> Notes();
}

/// <summary>Who could sign up. The names are the values of the board's setting.</summary>
internal enum OldSignUp
{
    Everybody,

    /// <summary>The staff approved new people, or a rule that the board does not have chose them.</summary>
    Approval,

    /// <summary>Only invited people, or nobody.</summary>
    Invitation,
}

/// <summary>What the report of an import counts.</summary>
internal enum OldKind
{
    Person,
    Group,
    Channel,
    Topic,
    Post,
    Conversation,
    Message,
    File,
    Like,
    Tag,
    Poll,
    Vote,
    Ban,
    SignIn,
    Subscription,
    Template,
    IdeaVote,
    Assignment,
}

/// <summary>Rows of a dump that are left out.</summary>
/// <param name="Why">A few words in lower case, such as "search engines".</param>
internal sealed record OldRest(OldKind Kind, long Count, string Why);
