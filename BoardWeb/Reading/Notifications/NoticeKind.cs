namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A kind of <see cref="NewMention"/> that a feature writes, and registers as a service. It also reaches somebody who cannot
/// see its place any more. So its own texts contain none of a user; <see cref="INoticeDetails"/> can add some.</summary>
/// <param name="AddressOf">Gets the place and the item, from the columns <c>topic_id</c> and <c>named</c>.</param>
public sealed record NoticeKind(string Name, Func<string> Title, Func<string> Text, Func<Guid, string, string> AddressOf)
{
    /// <summary>It is a request of its author, so it does not reach people who ignore them.</summary>
    public bool IsPersonal { get; init; }

    /// <summary>It is also sent by email and push while it is unseen.</summary>
    public bool CallsBack { get; init; }
}
