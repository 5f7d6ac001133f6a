using Connect.Importers.Markup;

namespace Connect.Importers.Forums;

/// <summary>Whether the readers of its place could see a topic or post.</summary>
internal enum OldState
{
    Visible,

    /// <summary>Only moderators could, as with a whisper.</summary>
    StaffOnly,
    Unapproved,
    Deleted,
}

/// <summary>A topic, or a private conversation.</summary>
/// <param name="Channel">The key of its channel; null for a conversation.</param>
/// <param name="Title">Plain text.</param>
/// <param name="Posts">In their order, also those that are not visible. They are read from the dump each time.</param>
internal sealed record OldTopic(string Key, string? Channel, string Title, DateTimeOffset Started, IEnumerable<OldPost> Posts)
{
    /// <summary>For a conversation: the keys of the people who could read all of its posts. If messages had different readers, each set of
    /// readers has a conversation of its own.</summary>
    public IReadOnlyCollection<string> Participants { get; init; } = [];

    public OldState State { get; init; }

    public bool IsPinned { get; init; }

    public bool IsLocked { get; init; }

    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>The key of the post that is its accepted answer.</summary>
    public string? Answer { get; init; }

    /// <summary>The keys of the people who voted for it as an idea.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>The key of the person who takes care of it, if all its readers could see that.</summary>
    public string? Assignee { get; init; }

    /// <summary>Further paths that led to it, such as those of a forum before this one.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];
}

/// <summary>A post or a private message.</summary>
/// <param name="Number">Its number in the topic, from 1, as addresses name it.</param>
/// <param name="Author">The key of a person; null if the forum does not know the author any more.</param>
/// <param name="Text">Converts its text to the board's Markdown.</param>
internal sealed record OldPost(string Key, int Number, string? Author, DateTimeOffset Time, Func<IOldLinks, string> Text)
{
    public OldState State { get; init; }

    /// <summary>The key of the post that it answers.</summary>
    public string? ReplyTo { get; init; }

    /// <summary>Its attachments, and the uploads that its text shows. Those that the text does not place follow it.</summary>
    public IReadOnlyList<OldFile> Files { get; init; } = [];

    /// <summary>The keys of the people who liked it.</summary>
    public IReadOnlyList<string> Likes { get; init; } = [];

    public IReadOnlyList<OldPoll> Polls { get; init; } = [];

    /// <inheritdoc cref="OldTopic.Paths"/>
    public IReadOnlyList<string> Paths { get; init; } = [];
}

/// <param name="Name">The name that people saw.</param>
/// <param name="Places">Where it can be, relative to the folder of files; the first one that exists counts. They come from the dump, so
/// they can be hostile.</param>
internal sealed record OldFile(string Key, string Name, IReadOnlyList<string> Places)
{
    /// <summary>Its address, if it was kept on another site.</summary>
    public string? Url { get; init; }

    /// <summary>A word in its name is hidden. An earlier import can have stored it under the whole name.</summary>
    public bool IsRenamed { get; init; }

    /// <summary>Its part of the id of the stored file, whose address works only with the stored name.</summary>
    public string StoredKey => IsRenamed ? $"{Key}/{Name}" : Key;
}

/// <summary>A poll. Its texts are plain text.</summary>
/// <param name="MaxChoices">How many choices one person could take.</param>
internal sealed record OldPoll(string Question, IReadOnlyList<OldChoice> Choices, int MaxChoices)
{
    public DateTimeOffset? Closes { get; init; }

    /// <summary>Readers could see who voted for what.</summary>
    public bool IsOpen { get; init; }
}

/// <param name="Votes">Its total, which can include people who are not known any more.</param>
/// <param name="Voters">The keys of the people who took it.</param>
internal sealed record OldChoice(string Text, int Votes, IReadOnlyList<string> Voters);
