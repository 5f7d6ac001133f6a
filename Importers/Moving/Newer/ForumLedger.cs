using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Connect.Importers.Transfer;
using Connect.Node.Database;
using Connect.Node.Moving;

namespace Connect.Importers.Moving.Newer;

/// <summary>Adds to the objects of a forum what the board needs for old addresses, and a later import for its comparison: a row for each
/// account, group, channel, topic, post and file, and a digest in the id of each fact. Conversations and ways into an account have
/// digests with the <see cref="Keys"/>. Give it each object once, in their order.</summary>
internal sealed class ForumLedger(IOldForum forum, EarlierImports earlier)
{
    /// <summary>The lowest bits of <see cref="EarlierAddress.Source"/> count the files that a text shows.</summary>
    public const long FileCountBits = 0xFF;

    /// <summary>The lowest byte of a <see cref="Fingerprint"/>. A release that converts texts differently takes the next even number. Odd
    /// ones are those of the first release.</summary>
    private const long Conversion = 2;

    /// <summary>The key of all other digests. That of some forums can be guessed.</summary>
    private readonly string _plainKey = $"ledger\n{forum.Program}\n{forum.Identity}";
    private long _sum,
        _files,
        _source,
        _wording;

    public Guid Forum { get; } = ForumIds.Of(forum);

    public ForumKeys Keys { get; } = new(forum, earlier.Keys);

    /// <summary>The rows of the keys. They must be written first.</summary>
    public IEnumerable<MovedObject> KeyObjects => Keys.NewRows.Select(row => ObjectOf(row, null));

    /// <summary>A digest of all objects so far. It is never 0, and the same without files and for a closed forum.</summary>
    public long Fingerprint => (_sum & long.MaxValue & ~0xFFL) | Conversion;

    /// <summary>True if the dump before this one was converted in the same way, so that a different text was edited. Ask after all
    /// objects.</summary>
    public bool ShowsEdits =>
        earlier.Dumps.FindLast(dump => dump.Fingerprint != 0 && dump.Fingerprint != Fingerprint) is { } before
        && (before.Fingerprint & 0xFF) == Conversion;

    /// <summary>The field that names what a fact is about; null if objects of this type are no facts.</summary>
    public static string? SubjectOf(string type) =>
        type switch
        {
            "decision" => "subject",
            "groupMember" => "group",
            "participant" or "topic-tag" or "accepted-answer" or "idea-vote" or "attention" => "topic",
            "reaction" or "poll" or "vote" => "post",
            "password" or "mail-address" or "sign-in" or "subscription" => "account",
            _ => null,
        };

    /// <summary>The text, title or name; null for things that have none in their own row.</summary>
    public static string? TextOf(MovedObject item) =>
        item.Type is "post" or "topic" or "channel" or "account"
            ? (string?)(item.Fields["body"] ?? item.Fields["title"] ?? item.Fields["name"])
            : null;

    /// <summary>A key as the board stores it. Those that no address has can name people, so their hash needs the identity.</summary>
    public long KeyOf(OldPlace kind, string key) =>
        OldAddress.Stored(
            kind,
            OldAddress.Fold(kind, key),
            kind is OldPlace.PersonName or OldPlace.ChannelSlug or OldPlace.Path or OldPlace.File ? $"{Forum:N}" : _plainKey
        );

    /// <summary>True if an earlier import has written this fact. Ask before the comparison reaches it.</summary>
    public bool IsStored(MovedObject fact) => earlier.Facts.ContainsKey(FactId.DigestOf(WithDigest(fact).Id));

    /// <summary>The objects of a first import. A row precedes what it names, so later imports find all after a crash.</summary>
    public IEnumerable<MovedObject> WithAddresses(IEnumerable<MovedObject> objects)
    {
        foreach (var (item, addresses) in objects.Select(Read))
        {
            foreach (var address in addresses)
                yield return ObjectOf(address, null);
            yield return item;
        }
    }

    /// <returns>The object with its final id; and its own row, followed by those of its names and paths.</returns>
    public (MovedObject Item, List<EarlierAddress> Addresses) Read(MovedObject item)
    {
        var addresses = AddressesOf(item);
        item = WithDigest(item) with { Guard = item.Guard is { } guard ? WithDigest(guard) : null };
        if (SubjectOf(item.Type) is not null && (string?)item.Fields["property"] != "avatar" && !item.IsInterim)
            _sum = unchecked(_sum + FactId.DigestOf(item.Id));
        if (
            item.Type is "post" or "topic" or "channel" or "account"
            && addresses is [var own, ..]
            && (own.Source == 0 || item.Old is not null)
        )
            _sum = unchecked(
                _sum + Digest($"{own.Kind}\n{own.Key}\n{own.Place}\n{(own.Source == 0 ? own.Digest : own.Source & ~FileCountBits)}")
            );
        return (item, addresses);
    }

    /// <param name="after">The id of an earlier row for the same key and target; null if there is none.</param>
    public MovedObject ObjectOf(EarlierAddress address, Guid? after)
    {
        var time = after is { } earlier ? Uuid7.TimeOf(earlier).AddMilliseconds(1) : Uuid7.TimeOf(address.Target);
        var name = $"{address.Kind} {address.Key}";
        var id = DerivedId.Of(
            time,
            "forum address",
            $"{name}\n{address.Target}\n{address.Place}\n{address.Number}\n{address.Digest}\n{address.Source}"
        );
        return new(
            "old-address",
            id,
            name,
            new()
            {
                ["forum"] = Forum,
                ["kind"] = address.Kind,
                ["oldKey"] = address.Key,
                ["target"] = address.Target,
                ["place"] = address.Place,
                ["number"] = address.Number,
                ["digest"] = address.Digest,
                ["source"] = address.Source,
                ["present"] = true,
            }
        );
    }

    private MovedObject WithDigest(MovedObject item)
    {
        if (SubjectOf(item.Type) is null)
            return item;
        // Totals count only if they are later than the wording of their poll, so they must change with it.
        var kind = item.Type == "poll" ? (string?)item.Fields["kind"] : null;
        // Their author is that of the first post, which can change.
        var content = item.Type is "participant" or "topic-tag" ? item.Key : (item.Becomes ?? item).Fields.ToJsonString();
        var text = $"{item.Type}\n{content}\n{(kind == "totals" ? _wording : 0)}";
        var digest = item.IsPrivate || item.Type is "password" or "mail-address" or "sign-in" ? PrivateDigest(text, IsFact) : Digest(text);
        _wording = kind is "open" or "secret" ? digest : _wording;
        return item with { Id = FactId.Of(Uuid7.TimeOf(item.Id), FactId.TagOf(Forum), digest) };

        bool IsFact(long known) => earlier.Facts.ContainsKey(known & FactId.DigestBits);
    }

    private List<EarlierAddress> AddressesOf(MovedObject item)
    {
        switch (item.Type, item.Old)
        {
            case ("account", OldPerson person):
                return [Own(OldPlace.Person), Row(OldPlace.PersonName, person.Slug ?? person.Name)];
            case ("decision", _) when (string?)item.Fields["property"] == "group" && (Guid)item.Fields["subject"]! is var group:
                return [Row(OldPlace.Group, $"{group:N}") with { Target = group }];
            case ("channel", OldChannel channel):
                return channel.Slug is { } slug ? [Own(OldPlace.Channel), Row(OldPlace.ChannelSlug, slug)] : [Own(OldPlace.Channel)];
            case ("topic", _):
                var key = item.IsPrivate ? KeyNumberOf(item.Id) : 0;
                return [Own(OldPlace.Topic, "channel") with { Number = key }, .. Paths((item.Old as OldTopic)?.Paths ?? [])];
            case ("post", OldPost post):
                (_source, _files) = (
                    post.Files.Count == 0 ? 0 : (SourceOf(item, post) & ~FileCountBits) | Math.Min(_files, FileCountBits),
                    0
                );
                return [Own(OldPlace.Post, "topic") with { Number = Math.Max(0, post.Number), Source = _source }, .. Paths(post.Paths)];
            case ("post", _):
                return [Own(OldPlace.PostPart, "topic") with { Source = _source }];
            case ("file", OldFile file):
                _files++;
                return [Row(OldPlace.File, file.Key) with { Source = item.Shape }];
            default:
                return [];
        }

        EarlierAddress Row(OldPlace kind, string key) =>
            new(Guid.Empty, OldAddress.NameOf(kind), KeyOf(kind, key), item.Id, null, 0, 0, 0, true, true);

        EarlierAddress Own(OldPlace kind, string? place = null) =>
            Row(kind, item.Key) with
            {
                Place = place is null ? null : (Guid)item.Fields[place]!,
                Digest = item.IsPrivate ? PrivateTextDigest(item) : Digest($"{item.Key}\n{TextOf(item)}"),
            };

        IEnumerable<EarlierAddress> Paths(IEnumerable<string> paths) => paths.Select(path => Row(OldPlace.Path, path)).Distinct();
    }

    private int KeyNumberOf(Guid conversation) => earlier.Find(conversation)?.Row is { Exists: true } row ? row.Number : Keys.Number;

    /// <summary>It tells an edit from a run that does not find the files.</summary>
    private long SourceOf(MovedObject item, OldPost post)
    {
        var text = string.Join('\n', post.Files.Select(file => file.Key));
        try
        {
            text = $"{post.Text(new KeysAsLinks())}\n{text}";
        }
        catch (Exception e) when (e is not (OperationCanceledException or OutOfMemoryException))
        {
            // Its conversion has reported the same fault.
        }
        return item.IsPrivate ? PrivateDigest(text, known => (earlier.Find(item.Id)?.Row.Source ^ known) <= FileCountBits) : Digest(text);
    }

    private long PrivateTextDigest(MovedObject item) =>
        PrivateDigest($"{item.Key}\n{TextOf(item)}", known => earlier.Find(item.Id)?.Row.Digest == known, earlier.Replaced);

    /// <summary>A digest that the board has stays, whichever key made it. Otherwise the same content would look changed.</summary>
    /// <param name="replaced">Digests that the board had before. They count only if it has no present one.</param>
    private long PrivateDigest(string text, Func<long, bool> isPresent, HashSet<long>? replaced = null)
    {
        if (earlier.Dumps.Count == 0)
            return Digest(text, Keys.All is [var key, ..] ? key : null);
        long[] digests = [.. Keys.All.Select(other => Digest(text, other)), Digest(text)];
        return digests.Where(isPresent).Concat(digests.Where(digest => replaced?.Contains(digest) == true)).FirstOrDefault(digests[0]);
    }

    private long Digest(string text, string? key = null) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{key ?? _plainKey}\n{text}"))) & long.MaxValue;

    private sealed class KeysAsLinks : IOldLinks
    {
        public string? Address(string url) => null;

        public string? Post(string key) => key;

        public string? Post(string topic, int number) => $"{topic}/{number}";

        public string? Mention(string key) => key;

        public string? MentionNamed(string name) => name;

        public string? File(string key) => key;
    }
}
