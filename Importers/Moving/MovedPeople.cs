using Connect.Importers.Forums;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Mail;
using Connect.Node.Moving;
using Connect.Node.Security;
using Connect.Node.Tables;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>The accounts of a forum, with their standing, sign-in and profile.</summary>
internal sealed class MovedPeople
{
    private const string GuestSuffix = " (guest)";

    private readonly IOldForum _forum;
    private readonly ForumIds _ids;
    private readonly MoveTally _tally;
    private readonly DateTimeOffset _now;
    private readonly Dictionary<string, (string Name, bool CanRead, bool IsMember)> _people = [];
    private readonly Dictionary<string, string> _byName = new(StringComparer.OrdinalIgnoreCase),
        _bySlug = [];

    public MovedPeople(IOldForum forum, ForumIds ids, MoveTally tally, DateTimeOffset now)
    {
        (_forum, _ids, _tally, _now) = (forum, ids, tally, now);
        var (names, guests) = (new Dictionary<string, string>(), new List<OldPerson>());
        foreach (var person in forum.People())
        {
            if (IsOnlyName(person))
                guests.Add(person);
            else
                Add(person, names);
        }
        guests.ForEach(guest => Add(guest, names));
    }

    /// <summary>The keys of the people who could read what was for members.</summary>
    public IEnumerable<string> Readers => _people.Where(p => p.Value.CanRead).Select(p => p.Key);

    /// <inheritdoc cref="Readers"/>
    public bool CanRead(string key) => _people.GetValueOrDefault(key).CanRead;

    /// <summary>The same without the staff.</summary>
    public bool IsOrdinary(string key) => _people.GetValueOrDefault(key) is { CanRead: true, IsMember: true };

    public string? NameOf(string key) => _people.GetValueOrDefault(key).Name;

    /// <summary>The key of the person with this name or slug in the old forum.</summary>
    public string? KeyOf(string name) => _byName.GetValueOrDefault(name) ?? KeyOfSlug(OldAddress.Fold(OldPlace.PersonName, name));

    /// <summary>The same for the key of an <see cref="OldPlace.PersonName"/>.</summary>
    public string? KeyOfSlug(string slug) => _bySlug.GetValueOrDefault(slug);

    public bool IsBanned(OldPerson person) => person.Ban is { } ban && !(ban.Until <= _now);

    /// <summary>Reports the accounts that the board shows with a suffix, because one of its own has or had their name.</summary>
    public void FindSuffixes(PresentBoard board)
    {
        var own = _people.Keys.Select(key => _ids.Account(key)!.Value).ToHashSet();
        var taken = board.Accounts.Where(a => !own.Contains(a.Id)).SelectMany(a => a.Keys).ToHashSet();
        taken.UnionWith(board.Groups.Select(group => NameKeys.Of(group.Name)));
        // They were here first, or have another name by now.
        var first = board.Accounts.Where(a => !a.IsHomonym).OrderBy(a => a.Id).DistinctBy(a => a.Keys[0]);
        var plain = first.Concat(board.Accounts.Where(a => a.Keys.Count > 1)).Select(a => a.Id).ToHashSet();
        _tally.Renamed.InsertRange(
            0,
            from person in _people
            let id = _ids.Account(person.Key)!.Value
            let name = person.Value.Name
            where taken.Contains(NameKeys.Of(name)) && !plain.Contains(id)
            select (OldKind.Person, name, $"{name}~{NameKeys.SuffixOf(id)}", "somebody on this board has the name")
        );
    }

    /// <summary>The decisions that give an account less than a member has.</summary>
    public IEnumerable<MovedObject> Lowering(string key, StrayStanding standing) =>
        standing == StrayStanding.Refused
            ? Refusal(_ids.Account(key)!.Value, "The account had no more rights than a guest in the old forum.")
            : [MovedObject.Decision(_ids.Account(key)!.Value, AccountKinds.Role, "reader", _ids.Forum)];

    /// <summary>The accounts, with their roles and bans. Nobody can sign in to them yet.</summary>
    /// <param name="whyNoStaff">Why a person cannot be a moderator here; null if they can.</param>
    public IEnumerable<MovedObject> Accounts(Func<OldPerson, string?> whyNoStaff, IReadOnlyDictionary<string, StrayStanding> strays)
    {
        // Of two accounts with one name, the first that the board gets keeps it. So the older one comes first.
        foreach (var person in _forum.People().OrderBy(p => (IsOnlyName(p), _ids.Account(p.Key))))
        {
            var id = _ids.Account(person.Key)!.Value;
            _tally.Import(OldKind.Person);
            yield return new("account", id, person.Key, new() { ["name"] = NameOf(person.Key) }) { Old = person };
            if (person.Role == OldRole.Inactive && !IsOnlyName(person))
            {
                foreach (var item in Refusal(id, "The account was not active in the old forum."))
                    yield return item;
            }
            else if (strays.TryGetValue(person.Key, out var standing))
            {
                var what = standing == StrayStanding.Refused ? "reads only what guests read" : "can only read";
                _tally.Note($"\"{NameOf(person.Key)}\" could write in no channel, and {what} here. A moderator can choose another role.");
                foreach (var item in Lowering(person.Key, standing))
                    yield return item with
                    {
                        YieldsToRole = true,
                    };
            }
            if (person.Role is OldRole.Moderator or OldRole.Administrator)
            {
                var role = person.Role.ToString().ToLowerInvariant();
                var why = whyNoStaff(person);
                _tally.Staff.Add(new(NameOf(person.Key)!, role, why is null ? role : "member", why));
                if (why is null)
                    yield return MovedObject.Decision(id, AccountKinds.Role, role, _ids.Forum);
            }
            if (IsBanned(person) && person.Ban is { } ban)
            {
                var until = (ban.Until < Uuid7.LatestTime ? ban.Until.Value : Uuid7.LatestTime).UtcDateTime.ToString("O");
                _tally.Import(OldKind.Ban);
                yield return MovedObject.Decision(
                    id,
                    ban.MayRead ? AccountKinds.ReadOnly : AccountKinds.Banned,
                    until,
                    _ids.Forum,
                    OldText.Line(ban.Reason, MaxReason)
                );
            }
            else if (person.Ban is not null)
            {
                _tally.LeaveOut(OldKind.Ban, "ended");
            }
        }
    }

    /// <summary>Passwords, sign-ins, addresses and profiles.</summary>
    public IEnumerable<MovedObject> Details(MovedFiles files)
    {
        var (withoutPassword, badAddresses, notMailed) = (0, 0, 0);
        var signIns = new Dictionary<OldProvider, int>();
        foreach (var person in _forum.People())
        {
            var id = _ids.Account(person.Key)!.Value;
            if (person.Password is { } hash && OldPasswordHash.IsSupported(hash))
                yield return MovedObject.About(id, "password", null, new() { ["account"] = id, ["passwordHash"] = hash });
            else if (person.Role != OldRole.Inactive && person.SignIns.Count == 0)
                withoutPassword++;
            foreach (var signIn in person.SignIns)
            {
                signIns[signIn.Provider] = signIns.GetValueOrDefault(signIn.Provider) + 1;
                _tally.Import(OldKind.SignIn);
                yield return Link(id, signIn);
            }
            // It precedes the address, so that an interrupted import leaves none that looks as if it were still mailed.
            if (person.IsMailStopped)
            {
                notMailed++;
                yield return NoAnnouncements(id);
            }
            if (person.Mail?.Trim() is { Length: > 0 } address)
            {
                if (MailAddressForm.IsValid(address))
                    yield return MovedObject.About(
                        id,
                        "mail-address",
                        null,
                        new()
                        {
                            ["account"] = id,
                            ["address"] = address,
                            ["confirmed"] = person.IsMailConfirmed,
                        }
                    );
                else
                    badAddresses++;
            }
            if (OldText.Line(person.About, MaxValue) is { Length: > 0 } about)
                yield return MovedObject.Decision(id, ProfileKinds.About, about, id);
            foreach (var item in person.Avatar is { } avatar ? files.Avatar(id, person.Key, avatar) : [])
                yield return item;
            if (!IsOnlyName(person) && _ids.Latest > id)
                yield return ReadMark(id);
        }
        foreach (var (provider, count) in signIns)
            _tally.Note($"Sign-ins by {provider.Title}: {count:N0}. They work as soon as {provider.Title} is set up at /admin/sign-in.");
        if (notMailed > 0)
            _tally.Note($"People whom the forum did not mail any more: {notMailed:N0}. They get no announcements here.");
        if (withoutPassword > 0)
            _tally.Note(
                $"People without a password that works here: {withoutPassword:N0}. They can claim their account by email or with a code."
            );
        if (badAddresses > 0)
            _tally.Note($"Email addresses that are not valid, and are left out: {badAddresses:N0}.");
    }

    /// <summary>The name of a guest or of a deleted account. Only a code from an administrator lets somebody in.</summary>
    private static bool IsOnlyName(OldPerson person) =>
        person is { Role: OldRole.Inactive, Password: null or "", SignIns.Count: 0 } && string.IsNullOrWhiteSpace(person.Mail);

    private static MovedObject Link(Guid account, OldSignIn signIn) =>
        MovedObject.About(
            account,
            "sign-in",
            signIn.Provider.Name,
            new()
            {
                ["account"] = account,
                ["provider"] = signIn.Provider.Name,
                ["subjectHash"] = Convert.ToBase64String(SubjectHash.Of(signIn.Provider.Site, signIn.Subject)),
                ["linked"] = true,
            }
        );

    private static MovedObject NoAnnouncements(Guid account) =>
        MovedObject.About(
            account,
            "subscription",
            null,
            new()
            {
                ["account"] = account,
                ["kind"] = "announcements",
                ["enabled"] = false,
            }
        );

    /// <summary>What a person had read is not known. Without this, all posts since they joined would be unread.</summary>
    private MovedObject ReadMark(Guid account) =>
        MovedObject.About(
            account,
            "read-mark",
            null,
            new()
            {
                ["account"] = account,
                ["subject"] = CoreTables.AllTopics,
                ["upTo"] = ForumIds.EndOf(_ids.Latest),
            }
        );

    /// <summary>As a refused application, which a moderator can undo. Waiting ones would fill the queue of the moderators.</summary>
    private MovedObject[] Refusal(Guid account, string reason) =>
        [
            MovedObject.Decision(account, AccountKinds.Role, "reader", account),
            MovedObject.Decision(account, AccountKinds.Refused, "1", _ids.Forum, reason, later: 1),
        ];

    /// <param name="names">The names so far, by their keys.</param>
    private void Add(OldPerson person, Dictionary<string, string> names)
    {
        var name = OldText.Line(person.Name, MaxName, OldText.Line($"Member {person.Key}", MaxName));
        var why = "not possible as a name here";
        if (names.TryGetValue(NameKeys.Of(name), out var other))
        {
            if (IsOnlyName(person))
                (name, why) = (OldText.Cut(name, MaxName - GuestSuffix.Length) + GuestSuffix, "somebody else has this name");
            else
                _tally.Note($"The names \"{other}\" and \"{name}\" count as one here. The later account is shown with a suffix.");
        }
        names.TryAdd(NameKeys.Of(name), name);
        if (name != person.Name)
            _tally.Renamed.Add((OldKind.Person, person.Name, name, why));
        _ids.Add(person, _now);
        var canRead = person.Role != OldRole.Inactive && person.Ban is not { Until: null, MayRead: false };
        _people[person.Key] = (name, canRead, person.Role == OldRole.Member);
        _byName.TryAdd(person.Name, person.Key);
        _bySlug.TryAdd(OldAddress.Fold(OldPlace.PersonName, person.Slug ?? person.Name), person.Key);
    }
}
