using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>A reply by email is written for those who could read the answered post, from when it was written until it was mailed. Its
/// author does not see what has changed since.</summary>
public sealed class ExpectedReaders(
    ReadAccess access,
    DecisionReader decisions,
    GroupDirectory groups,
    RowDates dates,
    Uuid7 clock,
    NodeSettings settings
)
{
    /// <summary>In bytes. A stamp is an id with a time. Its next bytes tell it from the random ids of earlier releases, and the rest is a
    /// digest of the readers.</summary>
    private const int TagAt = 9,
        DigestAt = 12;

    /// <summary>The time of sending, with the readers that this node knows. The other side of a partition can have added some.</summary>
    public async Task<Guid> StampAsync(Guid topic, CancellationToken cancel) =>
        Stamp(clock.Next(), await access.HistoryAsync(topic, cancel));

    /// <summary>Why the reply must not be posted, in the current language; null if it gets no further readers.</summary>
    /// <param name="mailed">The topic of the notification.</param>
    /// <param name="topic">Where the reply would be posted.</param>
    public async Task<string?> WhyNotAsync(AnsweredMail answered, Sender sender, Guid mailed, Guid topic, CancellationToken cancel)
    {
        var account = sender.Account.Id;
        var roles = (await decisions.HistoryAsync(account, DecisionProperty.Role, cancel)).Select(decision => decision.Value);
        var wasStaff = roles.Any(role => Standings.RoleHas(role, Right.ReadStaffNotes));
        // The email can be about a note. Former staff must not learn whether the topic has one.
        if (wasStaff && !answered.IsCertain)
            return T["Inbox.NeedsPost"];
        await groups.CurrentAsync(cancel);
        var before = await access.HistoryAsync(mailed, cancel);
        var after = topic == mailed ? before : await access.HistoryAsync(topic, cancel);
        if (!before.IsOfTopic || !after.IsOfTopic)
            throw new NotArrivedException();
        var readers = Without(after.PeopleAt(Guid.AllBitsSet), account, sender.Account.MergedInto?.Id ?? account);

        var (written, sent) = (dates.Earliest(answered.Secret.Subject), answered.SentAt ?? Guid.AllBitsSet);
        // The sending node lacked a change. So the email can have stood for any earlier readers.
        var since = KnewOtherReaders(sent, before) ? Guid.Empty : written;
        var times = before.ChangesFor(account).Where(time => time > since && time < sent).Prepend(written);
        if (!times.Select(before.PeopleAt).Where(HadSender).Prepend(before.PeopleAt(sent)).Any(readers.Exceeds))
            return null;
        return topic == mailed ? T["Inbox.MoreReaders"] : T["Inbox.Moved"];

        bool HadSender(ChannelAudience then) =>
            then.Lists is [var people]
                ? people.Contains(account) || (wasStaff && (!before.IsConversation || people.Contains(Conversations.Moderators)))
                : wasStaff || then.Audience < Audience.Moderators;
    }

    private static ChannelAudience Without(ChannelAudience readers, params Guid[] own)
    {
        if (readers.Lists is not [var people])
            return readers;
        return people.Except(own).ToHashSet() is { Count: > 0 } others ? new(Audience.People, [others]) : new(Audience.Moderators);
    }

    private bool KnewOtherReaders(Guid sent, ReaderHistory history) =>
        Stamp(sent, history) is var right
        && right != sent
        && Ids.Bytes(right).AsSpan(..DigestAt).SequenceEqual(Ids.Bytes(sent).AsSpan(..DigestAt));

    /// <summary>The key keeps the recipient from testing guesses about who is named in a channel.</summary>
    private Guid Stamp(Guid time, ReaderHistory history)
    {
        var bytes = Ids.Bytes(time);
        Array.Fill(bytes, byte.MaxValue, TagAt, bytes.Length - TagAt);
        var (at, key) = (Ids.Of(bytes), Encoding.UTF8.GetBytes(settings.Inbox().Key));
        var readers = history.At(at).Actual;
        var named = (readers.Lists ?? []).Select(list => string.Join(',', list.Order()));
        Put(TagAt, "");
        Put(DigestAt, $"{readers.Audience} {string.Join(' ', named)}");
        return Ids.Of(bytes);

        void Put(int start, string text) =>
            Array.Copy(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"readers {at} {text}")), 0, bytes, start, bytes.Length - start);
    }
}
