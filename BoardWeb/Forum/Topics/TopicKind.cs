namespace Connect.BoardWeb.Forum.Topics;

/// <summary>What a topic can have besides its posts. A feature registers it as a service.</summary>
public interface ITopicKind
{
    /// <summary>Topics of this kind have a decision on this property.</summary>
    string Name { get; }

    string? BadgeOf(TopicView topic);

    /// <summary>What the form for a new topic asks for; null if that is not of this kind.</summary>
    ITopicContent? ContentOf(IFormCollection form);
}

/// <summary>The decision that gives a new topic an <see cref="ITopicKind"/>.</summary>
public interface ITopicContent
{
    string Name { get; }

    string Value { get; }

    /// <summary>The schema step that all members need.</summary>
    int SchemaStep { get; }

    /// <summary>What is wrong, as a message for the user; null if it is valid.</summary>
    string? Fault();
}
