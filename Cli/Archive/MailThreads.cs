using System.Security.Cryptography;
using System.Text;

namespace Connect.Cli.Archive;

/// <summary>The position of an email in its thread.</summary>
/// <param name="Post">The id of its post.</param>
/// <param name="Topic">The id of its topic, from the first email of the thread.</param>
/// <param name="InReplyTo">The post that it replies to, if that email is in the file.</param>
/// <param name="Root">True for the first email of a thread.</param>
internal sealed record ThreadedMail(Guid Post, Guid Topic, Guid? InReplyTo, bool Root);

/// <summary>
/// Groups emails into threads: by the nearest known email in References, else by In-Reply-To. Emails whose subject starts with "Re:" or
/// similar belong to the latest earlier email with the same subject. Needs about 150 bytes per email.
/// </summary>
/// <remarks>
/// An email that was sent to two lists is a post in both channels, so the ids depend on the channel. Earlier versions used the same id in
/// all channels. <see cref="EarlierTopics"/> tells whether a channel was imported by one of them.
/// </remarks>
internal sealed class MailThreads
{
    /// <summary>The maximum time between an email and a reply that is matched by subject. 90 days.</summary>
    private static readonly TimeSpan SameMatter = TimeSpan.FromDays(90);

    private readonly List<Mail> _mails = [];
    private readonly Dictionary<UInt128, int> _byKey = [];

    public int Count => _mails.Count;

    /// <summary>Adds an email. Call it in the order of the file.</summary>
    /// <returns>False if the email is a duplicate.</returns>
    public bool Add(MailHeaders headers)
    {
        var (id, sender) = (headers.Key, Hash($"{headers.AuthorKey} {(headers.TimeNote is null ? headers.Time.ToUnixTimeSeconds() : 0)}"));
        // Some programs give the same id to all emails. A duplicate also has the same author and time.
        if (_byKey.TryGetValue(Hash(id), out var same) && _mails[same].Sender != sender)
            id = $"{id} {sender}";
        var key = Hash(id);
        if (!_byKey.TryAdd(key, _mails.Count))
            return false;
        _mails.Add(
            new(
                key,
                [.. headers.References.Select(Hash)],
                Hash(headers.BaseSubject),
                Hash(MailSubject.WithoutTag(headers.BaseSubject)),
                headers.PerhapsRepliesTo is { } subject ? Hash(subject) : null,
                headers.IsReply,
                headers.Time,
                DerivedId.Of(headers.Time, "mail", id),
                sender
            )
        );
        return true;
    }

    /// <summary>The ids that an earlier version gave to the topics of the first threads.</summary>
    /// <param name="count">The maximum number of topics.</param>
    public IEnumerable<Guid> EarlierTopics(int count) => Thread(null).Where(t => t.Root).Take(count).Select(t => t.Topic);

    /// <summary>Returns the threads, in the order in which emails were added.</summary>
    /// <param name="channel">The channel; null for the ids of earlier versions.</param>
    public IReadOnlyList<ThreadedMail> Thread(Guid? channel)
    {
        var parents = new int[_mails.Count];
        for (var i = 0; i < parents.Length; i++)
            parents[i] = ByReference(i);
        BySubject(parents);
        var roots = Roots(parents);
        return
        [
            .. _mails.Select(
                (m, i) =>
                {
                    var root = _mails[roots[i]];
                    return new ThreadedMail(
                        PostOf(m),
                        DerivedId.Of(root.Time, "thread", PostOf(root).ToString("N")),
                        parents[i] >= 0 ? PostOf(_mails[parents[i]]) : null,
                        roots[i] == i
                    );
                }
            ),
        ];

        Guid PostOf(Mail mail) => channel is { } c ? DerivedId.Of(mail.Time, "post", $"{c:N} {mail.Post:N}") : mail.Post;
    }

    private int ByReference(int mail)
    {
        var references = _mails[mail].References;
        for (var i = references.Length - 1; i >= 0; i--)
            if (_byKey.TryGetValue(references[i], out var found) && found != mail)
                return found;
        return -1;
    }

    private void BySubject(int[] parents)
    {
        var latest = new Dictionary<UInt128, int>();
        var untagged = new Dictionary<UInt128, int>();
        foreach (
            var i in Enumerable
                .Range(0, _mails.Count)
                .OrderBy(i => _mails[i].Time)
                .ThenBy(i => _mails[i].IsReply || _mails[i].PerhapsRepliesTo is not null)
                .ThenBy(i => _mails[i].Post)
        )
        {
            var mail = _mails[i];
            var subject = mail.PerhapsRepliesTo is { } other && latest.ContainsKey(other) ? other : mail.Subject;
            // One of the two subjects can lack the tag of the list. Different tags, such as [bug 1] and [bug 2], do not match.
            if (parents[i] < 0 && (mail.IsReply || subject != mail.Subject))
                parents[i] = Recent(latest, subject) ?? Recent(untagged, subject) ?? Recent(latest, mail.Untagged) ?? -1;
            latest[subject] = untagged[mail.Untagged] = i;

            int? Recent(Dictionary<UInt128, int> mails, UInt128 key) =>
                mails.TryGetValue(key, out var before) && mail.Time - _mails[before].Time <= SameMatter ? before : null;
        }
    }

    /// <summary>
    /// Finds the first email of each thread. If emails refer to each other in a circle, the one that closes the circle counts as the first.
    /// </summary>
    private static int[] Roots(int[] parents)
    {
        var roots = new int[parents.Length];
        Array.Fill(roots, -1);
        var path = new List<int>();
        var onPath = new bool[parents.Length];
        for (var i = 0; i < parents.Length; i++)
        {
            path.Clear();
            var at = i;
            while (roots[at] < 0)
            {
                path.Add(at);
                onPath[at] = true;
                if (parents[at] >= 0 && onPath[parents[at]])
                    parents[at] = -1;
                if (parents[at] < 0)
                    roots[at] = at;
                else
                    at = parents[at];
            }
            foreach (var passed in path)
                (roots[passed], onPath[passed]) = (roots[at], false);
        }
        return roots;
    }

    private static UInt128 Hash(string text) =>
        System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private sealed record Mail(
        UInt128 Key,
        UInt128[] References,
        UInt128 Subject,
        UInt128 Untagged,
        UInt128? PerhapsRepliesTo,
        bool IsReply,
        DateTimeOffset Time,
        Guid Post,
        UInt128 Sender
    );
}
