namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A kind of <see cref="NewMention"/> that a feature writes, and registers as a service. It shows no text of a user, so it also
/// reaches somebody who cannot see its place any more.</summary>
/// <param name="AddressOf">Gets the place and the item, from the columns <c>topic_id</c> and <c>named</c>.</param>
public sealed record NoticeKind(string Name, Func<string> Title, Func<string> Text, Func<Guid, string, string> AddressOf)
{
    /// <summary>It is a request of its author, so it does not reach people who ignore them.</summary>
    public bool IsPersonal { get; init; }
}
