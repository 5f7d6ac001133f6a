using System.Text.Json.Nodes;
using Connect.Importers.Transfer;
using Connect.Node.Database;

namespace Connect.Importers.Moving;

/// <summary>An object for the board's import that was made from another forum.</summary>
/// <param name="Key">Unique in its type, and the same for all dumps of the forum.</param>
/// <param name="Fields">Without type and id.</param>
internal sealed record MovedObject(string Type, Guid Id, string Key, JsonObject Fields)
{
    /// <summary>The person, channel, topic, post or file that it stands for.</summary>
    public object? Old { get; init; }

    /// <summary>Its audience, which was sent before. It is sent again in the same request, because a load balancer can choose a node that
    /// does not have it yet.</summary>
    public MovedObject? Guard { get; init; }

    /// <summary>Of an audience: its value while the forum is closed; otherwise null.</summary>
    public string? WhileClosed { get; init; }

    /// <summary>Of a planned audience: the decision that the opening makes of it. Both have one digest, so that the next import finds
    /// that decision as if it had written it.</summary>
    public MovedObject? Becomes { get; init; }

    /// <summary>An audience that lasts only until the forum is opened. It is no part of the dump.</summary>
    public bool IsInterim { get; init; }

    /// <summary>A post whose text only names some of its files. An earlier import can have had them.</summary>
    public bool LacksFiles { get; init; }

    /// <inheritdoc cref="Node.Moving.ForumChange.YieldsToRole"/>
    public bool YieldsToRole { get; init; }

    /// <summary>It belongs to a conversation.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>Of a picture in a post: <see cref="Newer.StoredFiles.ShapeOf"/>; otherwise 0.</summary>
    public long Shape { get; init; }

    /// <summary>Of a file that the board lacks; otherwise null.</summary>
    public IReadOnlyList<FileContent>? Contents { get; init; }

    /// <summary>An object that belongs to another one, and has its time.</summary>
    /// <param name="which">Tells it from the subject's other objects of this type; null if there is only one.</param>
    /// <param name="later">Milliseconds after the subject, for an object that must sort after another one.</param>
    public static MovedObject About(Guid subject, string type, string? which, JsonObject fields, int later = 0)
    {
        var key = which is null ? $"{subject:N}" : $"{subject:N}/{which}";
        return new(type, DerivedId.Of(Uuid7.TimeOf(subject).AddMilliseconds(later), $"forum {type}", key), key, fields);
    }

    /// <inheritdoc cref="About"/>
    public static MovedObject Decision(Guid subject, string property, string value, Guid author, string reason = "", int later = 0) =>
        About(
            subject,
            "decision",
            property,
            new()
            {
                ["subject"] = subject,
                ["property"] = property,
                ["value"] = value,
                ["author"] = author,
                ["reason"] = reason,
            },
            later
        );
}
