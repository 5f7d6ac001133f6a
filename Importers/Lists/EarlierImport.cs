using Connect.Importers.Transfer;

namespace Connect.Importers.Lists;

/// <summary>A post that an import has written to the channel, with the topic and the author that it got then.</summary>
/// <param name="NamedFiles">The number of attachments that its first text only names; 0 if it was changed on the board.</param>
internal sealed record ImportedPost(Guid Id, Guid Topic, Guid Author, int NamedFiles = 0);

/// <summary>The rules by which a release split mailboxes and read ids and dates. The ids of posts depend on them.</summary>
internal enum MailRules
{
    Current,

    /// <summary>An email starts only after an empty line, and ends at 32 MiB.</summary>
    Second,

    /// <summary>As <see cref="Second"/>, and only standard forms of marker lines, dates and Message-IDs are read.</summary>
    First,
}

/// <summary>Finds the posts that earlier imports made of the emails of an archive.</summary>
/// <remarks>
/// The id of a post comes from the channel, the time and the Message-ID. It was another one if:
/// the first release wrote it, which left out the channel;
/// the email has no Message-ID, so that a hash of its bytes counts, and it ended elsewhere;
/// it has no date, so that the time of the previous email counts, and that was another one;
/// or several emails have its Message-ID, and another one came first.
/// So each file is read again by the rules of each release.
/// </remarks>
internal static class EarlierImport
{
    /// <param name="imported">The posts of the channel, by id.</param>
    /// <param name="read">Reads each file by itself.</param>
    /// <returns>The post of each email of <paramref name="threads"/>; null if it is new.</returns>
    public static ImportedPost?[] PostsOf(
        MailThreads threads,
        Guid channel,
        IReadOnlyDictionary<Guid, ImportedPost> imported,
        Func<MailRules, IEnumerable<(RawMail Mail, MailHeaders? Headers)>> read
    )
    {
        var (posts, taken) = (new ImportedPost?[threads.Count], new HashSet<Guid>());
        for (var i = 0; i < posts.Length; i++)
            Take(i, threads.PostOf(i, channel));
        foreach (var rules in Enum.GetValues<MailRules>())
        {
            if (taken.Count == Math.Min(imported.Count, posts.Length))
                break;
            foreach (var (mail, headers) in read(rules))
            {
                if (headers is null || threads.IndexOf(mail.Offset) is not (>= 0 and var i) || posts[i] is not null)
                    continue;
                foreach (var id in Keys(mail, headers).Select(key => DerivedId.Of(headers.Time, "mail", key)))
                {
                    Take(i, MailThreads.InChannel(id, headers.Time, channel));
                    Take(i, id);
                }
            }
        }
        return posts;

        void Take(int mail, Guid id)
        {
            if (posts[mail] is null && imported.TryGetValue(id, out var post) && taken.Add(id))
                posts[mail] = post;
        }
    }

    private static IEnumerable<string> Keys(RawMail mail, MailHeaders headers)
    {
        yield return headers.KeyWithSender;
        foreach (var key in headers.EarlierKeys)
            yield return key;
        yield return headers.Key;
        if (!headers.Key.StartsWith(MailHeaders.HashPrefix, StringComparison.Ordinal))
            yield break;
        // The last email of a file gains or loses an empty line when files are joined or split.
        yield return MailHeaders.HashOf([.. mail.Bytes.Span, (byte)'\n']);
        if (mail.Bytes.Span is [.., (byte)'\n'])
            yield return MailHeaders.HashOf(mail.Bytes.Span[..^1]);
    }
}
