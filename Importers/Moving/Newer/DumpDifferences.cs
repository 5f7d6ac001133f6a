using Connect.Importers.Forums;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Moving;
using Connect.Node.Tables;

namespace Connect.Importers.Moving.Newer;

/// <summary>The changes of one step go to the board after those of the steps before it.</summary>
internal enum ChangeStep
{
    Unset,
    Set,

    /// <summary>After the names of readers and writers, so that narrowing a channel to them counts as no gain.</summary>
    Audience,

    /// <summary>Deletions and edits.</summary>
    Content,

    /// <summary>After all restrictions, because a move depends on the readers of both channels.</summary>
    Move,
    Restore,

    /// <summary>After the new content, which has the picture.</summary>
    Avatar,
}

/// <param name="What">Its line in the report; null if it has none.</param>
internal sealed record CountedChange(string? What, ForumChange Change);

/// <summary>Compares all objects of a dump with what earlier imports have written. It keeps the new objects and the changes.</summary>
/// <param name="withheld">As <see cref="DumpSurvey.Withheld"/>. More are added.</param>
internal sealed class DumpDifferences(ForumLedger ledger, EarlierImports earlier, HashSet<Guid> withheld, ChangeCounts counts) : IDisposable
{
    private const string NotHere = "closed, erased or limited on this board";

    private static readonly string[] Owners = ["author", "account", "subject", "post", "file"];

    private readonly Dictionary<ChangeStep, Spool<CountedChange>> _changes = Enum.GetValues<ChangeStep>()
        .ToDictionary(step => step, _ => new Spool<CountedChange>());

    /// <summary>The subjects of earlier facts, and whether the dump has them.</summary>
    private readonly Dictionary<Guid, bool> _subjects = earlier
        .Facts.Values.Select(fact => fact.Subject)
        .Distinct()
        .ToDictionary(id => id, _ => false);

    /// <summary>The facts that get a new value, or that only seem to be gone because their file was not found.</summary>
    private readonly HashSet<(string Type, Guid Subject, string Name)> _staying = [];

    /// <summary>The keys of the files in posts, and whether they were found.</summary>
    private readonly Dictionary<long, bool> _files = [];

    private readonly Spool<TextChange> _texts = new();

    /// <summary>A new topic by a closed account. It waits for the first post by somebody else.</summary>
    private (MovedObject Item, List<MovedObject> Addresses)? _orphan;

    /// <summary>The latest post. Its further parts follow it.</summary>
    private Guid _firstPart;

    /// <summary><see cref="TextChange.LosesFiles"/> of that post.</summary>
    private bool _losesFiles;

    /// <summary>The ids of the choices of the latest open poll. Its votes follow it.</summary>
    private List<string>? _choices;

    /// <summary>True for a text with a link that this run changes. It does not count as edited.</summary>
    public required Func<string, bool> IsRelinked { get; init; }

    /// <summary>Changes that bring back a text which an earlier dump has replaced.</summary>
    public Spool<CountedChange> Reversals { get; } = new();

    public Spool<MovedObject> Protections { get; } = new();

    public Spool<MovedObject> Content { get; } = new();

    /// <summary>The number of objects that the board has already.</summary>
    public long Unchanged { get; private set; }

    /// <summary>The dump changes something that was imported.</summary>
    public bool HasChanges => Reversals.Count > 0 || _changes.Values.Any(step => step.Count > 0);

    public Spool<CountedChange> this[ChangeStep step] => _changes[step];

    public void Read(ForumSource source, CancellationToken cancel)
    {
        foreach (var (objects, news) in new[] { (source.Protections(), Protections), (source.Content(), Content) })
        foreach (var (item, addresses) in objects.Select(ledger.Read))
        {
            cancel.ThrowIfCancellationRequested();
            Compare(item, addresses, news);
        }
        var showsEdits = ledger.ShowsEdits;
        foreach (var text in _texts.Read())
        {
            if (text.Decide(showsEdits && (text.LosesFiles || !IsRelinked(text.Edit.Text!))) is not { } change)
                continue;
            if (change.Change.Text is null && !TextChange.AreAlike(text.Source, text.Edit.Source))
                counts.Add(ChangeCounts.Of(text.Kind, "converted again"), "their files were not found; import again with --files");
            this[ChangeStep.Content].Add(change);
        }
        foreach (var fact in earlier.Facts.Values.Where(IsGone))
            Add(
                ChangeStep.Unset,
                ChangeCounts.Of(fact.Type, fact.Name, "removed"),
                new(ForumChange.Unset) { Type = fact.Type, Row = fact.Id }
            );
        foreach (var target in earlier.Targets.Where(IsGone))
            Add(ChangeStep.Content, ChangeCounts.Of(target.Kind, "deleted"), new(ForumChange.Remove) { Row = target.Row.Id });
    }

    public void Dispose()
    {
        foreach (var step in _changes.Values)
            step.Dispose();
        _texts.Dispose();
        Reversals.Dispose();
        Protections.Dispose();
        Content.Dispose();
    }

    private static string NameOf(MovedObject fact) => (string?)(fact.Type == "poll" ? fact.Fields["kind"] : fact.Fields["property"]) ?? "";

    /// <summary>True for a fact about a saved reply or a tag. No import deletes or restores these.</summary>
    private static bool HasNoAddress(EarlierFact fact) =>
        fact.Name == SettingKinds.SavedReply || (fact.Subject >= CoreTables.FirstTagId && fact.Subject <= CoreTables.LastTagId);

    /// <summary>Null if the object is no fact. Only the board knows the id of a tag, so its follower stands in for it.</summary>
    private static Guid? SubjectOf(MovedObject item) =>
        ForumLedger.SubjectOf(item.Type) is { } field ? (Guid)(item.Fields[field] ?? item.Fields["account"])! : null;

    /// <summary>Facts about something that is deleted stay, for its restoration. A refusal ends with the role that follows it, and
    /// an import turns no emails on.</summary>
    private bool IsGone(EarlierFact fact) =>
        (_subjects[fact.Subject] || earlier.Find(fact.Subject)?.Kind == OldPlace.Person || HasNoAddress(fact))
        && fact.Name != "refused"
        && fact.Type != "subscription"
        && !earlier.Erased.Contains(fact.Subject)
        && !_staying.Contains((fact.Type, fact.Subject, fact.Name));

    private bool IsGone(EarlierTarget target) =>
        target is { IsSeen: false, Row: { Present: true, Exists: true } }
        && !earlier.Erased.Contains(target.Row.Target)
        && (target.Kind != OldPlace.File || _files.GetValueOrDefault(target.Row.Key, true));

    private void Compare(MovedObject item, List<EarlierAddress> addresses, Spool<MovedObject> news)
    {
        Notice(item, addresses);
        if (item.Type == "participant" && earlier.Erased.Contains((Guid)item.Fields["author"]!))
            item.Fields["author"] = (Guid)item.Fields["account"]!;
        var known = addresses.ConvertAll(earlier.Find);
        var isFact = ForumLedger.SubjectOf(item.Type) is not null;
        var exists = isFact ? earlier.Facts.Remove(FactId.DigestOf(item.Id)) : known is [{ Row.Exists: true }, ..];
        var isWithheld = withheld.Contains(item.Id) || earlier.Erased.Contains(item.Id) || (!exists && IsAboutWithheld(item));
        var rows = new List<MovedObject>();
        foreach (var (address, target) in isWithheld ? [] : addresses.Zip(known))
        {
            target?.IsSeen = true;
            if (target is { Row.Exists: true })
                CompareRows(item, address, target);
            else if (target is null || target.Row with { Id = Guid.Empty, Exists = true } != address)
                rows.Add(ledger.ObjectOf(address, target?.Row.Id));
        }
        if (isWithheld)
            Withhold(item, addresses, exists);
        else if (item.Type == "topic" && !exists && earlier.Erased.Contains((Guid)item.Fields["author"]!))
            _orphan = (item, rows);
        else
            Keep(item, rows, exists, news);
        if (!isWithheld && known is [null or { Row.Exists: false }, ..] && _orphan?.Item.Id != item.Id)
            counts.Add(ChangeCounts.Of(Enum.Parse<OldPlace>(addresses[0].Kind, true), "added"));
    }

    /// <summary>Notes what the dump has, also if it is not imported.</summary>
    private void Notice(MovedObject item, List<EarlierAddress> addresses)
    {
        if (addresses is [var own, ..] && _subjects.ContainsKey(own.Target))
            _subjects[own.Target] = !withheld.Contains(own.Target);
        if (item.Old is OldPerson { Avatar: not null })
            _staying.Add(("decision", item.Id, "avatar"));
        if (item.Old is OldPost post)
            (_firstPart, _losesFiles) = (item.Id, item.LacksFiles && post.Files.Any(file => WasLost(file, item.Id)));
        if (item.Type == "poll" && NameOf(item) == "open")
            _choices = PollChoices.IdsIn(item.Fields);
        if (item.Old is OldFile)
            _files[addresses[0].Key] = true;
        foreach (var file in (item.Old as OldPost)?.Files ?? [])
            _files.TryAdd(ledger.KeyOf(OldPlace.File, file.Key), false);
    }

    /// <summary>The files of a post have its time, and come before it.</summary>
    private bool WasLost(OldFile file, Guid post) =>
        earlier
            .Of(OldPlace.File, ledger.KeyOf(OldPlace.File, file.Key))
            .Any(old => old is { IsSeen: false, Row.Exists: true } && Uuid7.TimeOf(old.Row.Target) == Uuid7.TimeOf(post));

    private bool IsAboutWithheld(MovedObject item)
    {
        if (item.Type == "topic")
            return false;
        // The key of a file begins with the id of its post.
        Guid? owner = item.Type switch
        {
            "file" when Guid.TryParse(item.Key.Split('/')[0], out var post) => post,
            "post" when item.Old is null => _firstPart,
            _ => null,
        };
        return (owner is { } id && (withheld.Contains(id) || (item.Type == "post" ? earlier.Limited : earlier.Erased).Contains(id)))
            || Owners
                .Select(field => (Guid?)item.Fields[field])
                .OfType<Guid>()
                .Any(other => withheld.Contains(other) || earlier.Erased.Contains(other));
    }

    private void Withhold(MovedObject item, List<EarlierAddress> addresses, bool exists)
    {
        if (exists || addresses is not [var own, ..])
            return;
        withheld.Add(item.Id);
        counts.Add(ChangeCounts.Of(Enum.Parse<OldPlace>(own.Kind, true), "added"), NotHere);
    }

    private void Keep(MovedObject item, List<MovedObject> rows, bool exists, Spool<MovedObject> news)
    {
        if (item.Type == "post" && _orphan is var (topic, ofTopic) && topic.Id == (Guid)item.Fields["topic"]!)
        {
            (topic.Fields["author"], _orphan) = ((Guid)item.Fields["author"]!, null);
            Keep(topic, ofTopic, exists: false, news);
            counts.Add(ChangeCounts.Of(OldPlace.Topic, "added"));
        }
        rows.ForEach(news.Add);
        if (exists)
        {
            Unchanged++;
        }
        else if (SubjectOf(item) is { } subject && IsKnown(subject))
        {
            Set(item, subject);
        }
        else
        {
            news.Add(item with { Old = null });
        }
    }

    private bool IsKnown(Guid subject) => _subjects.ContainsKey(subject) || earlier.Find(subject) is { Row.Exists: true };

    private void Set(MovedObject fact, Guid subject)
    {
        var (item, name) = (fact.Fields.DeepClone().AsObject(), NameOf(fact));
        (item["type"], item["id"]) = (fact.Type, fact.Id);
        if (fact.Type is "decision" or "poll" or "password" or "mail-address" or "accepted-answer")
            _staying.Add((fact.Type, subject, name));
        Add(
            name switch
            {
                "audience" or "openers" or "writers" => ChangeStep.Audience,
                "avatar" => ChangeStep.Avatar,
                _ => ChangeStep.Set,
            },
            ChangeCounts.Of(fact.Type, name, "added or changed"),
            new(ForumChange.Set)
            {
                Item = item,
                IsLast = Uuid7.TimeOf(fact.Id) > Uuid7.TimeOf(subject),
                YieldsToRole = fact.YieldsToRole,
                Choices = fact.Type == "vote" ? _choices : null,
            }
        );
    }

    private void CompareRows(MovedObject item, EarlierAddress now, EarlierTarget target)
    {
        var (before, kind) = (target.Row, target.Kind);
        var edit = new ForumChange(ForumChange.Edit)
        {
            Row = before.Id,
            Digest = now.Digest,
            Source = now.Source,
            Number = now.Number,
        };
        var (text, isPost) = (edit with { Text = ForumLedger.TextOf(item) }, item.Type == "post");
        if (now.Digest == before.Digest)
        {
            // The source of a picture is its shape, which only the run that encodes it knows.
            if (now.Number != before.Number || (isPost && !TextChange.AreAlike(now.Source, before.Source)))
                Add(ChangeStep.Content, null, edit);
        }
        else if (earlier.Replaced.Contains(now.Digest) && now.Source == 0)
        {
            Reversals.Add(new(ChangeCounts.Of(kind, isPost ? "edited" : "renamed"), text));
        }
        else if (isPost)
        {
            _texts.Add(new(kind, text, before.Digest, before.Source, before.Number, _losesFiles));
        }
        else
        {
            Add(ChangeStep.Content, ChangeCounts.Of(kind, "renamed"), text);
        }
        if (kind == OldPlace.Topic && now.Place != before.Place)
            Add(ChangeStep.Move, ChangeCounts.Of(kind, "moved"), new(ForumChange.Move) { Row = before.Id, Place = now.Place!.Value });
        if (!before.Present)
            Add(ChangeStep.Restore, ChangeCounts.Of(kind, "restored"), new(ForumChange.Restore) { Row = before.Id });
    }

    private void Add(ChangeStep step, string? what, ForumChange change) => this[step].Add(new(what, change));
}
