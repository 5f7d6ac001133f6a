using Connect.Importers.Moving.Newer;
using Connect.Node.Decisions;

namespace Connect.Importers.Moving;

/// <summary>Decides which audiences wait until an administrator opens the forum, because no dump shows all that kept readers out. Such
/// an audience is written with its closed value, and as one of the <see cref="PlannedKinds"/>. What was opened is not closed again.
/// </summary>
internal sealed class ClosedForum
{
    private readonly Dictionary<Guid, MovedObject> _waiting = [];

    /// <param name="objects">Those of channels and groups.</param>
    /// <param name="stored">Null for a first import.</param>
    public ClosedForum(IEnumerable<MovedObject> objects, PresentBoard board, StoredRights? stored, Opening opening)
    {
        List<MovedObject> audiences = [.. objects.Where(item => item.WhileClosed is not null)];
        var known = audiences.FindAll(item => PropertyOf(item) == ChannelKinds.Audience && Names(item, ChannelKinds.Audience));
        // Earlier releases closed a forum without plans, and an import can end between a closed value and its plan.
        var wasClosed = known.TrueForAll(item => Has(Closed(item))) || known.Exists(item => IsPlanned(item) && !IsOpened(item));
        var isClosed = opening == Opening.AfterEachReview || (known.Count > 0 ? wasClosed : opening != Opening.Now);
        foreach (var item in audiences.Where(item => ValueOf(item) != item.WhileClosed))
        {
            // A channel that was opened in its settings keeps the same facts until the dump changes, so that the board's choice stays.
            var waits = IsPlanned(item)
                ? !IsOpened(item) || (Has(item) && Has(Closed(item)))
                : isClosed && !Has(item) && (!IsOpened(item) || Has(Closed(item)));
            if (waits)
                _waiting[item.Id] = item;
        }
        Subjects = _waiting.Values.Where(item => !IsOpened(item)).Select(SubjectOf).ToHashSet();

        bool Has(MovedObject fact) => stored?.Has(fact) == true;
        bool Names(MovedObject item, string property) => stored?.HasAny(SubjectOf(item), property) == true;
        bool IsPlanned(MovedObject item) => Names(item, PlannedKinds.ByProperty[PropertyOf(item)]);
        bool IsOpened(MovedObject item) => board.Opened.Contains(SubjectOf(item));
    }

    /// <summary>The channels and groups that are closed.</summary>
    public IReadOnlySet<Guid> Subjects { get; }

    /// <summary>What is written for an object of the forum.</summary>
    public IEnumerable<MovedObject> Of(MovedObject item) =>
        item switch
        {
            { WhileClosed: not null } when _waiting.ContainsKey(item.Id) => [Closed(item), Planned(item)],
            { Guard: { } guard } when _waiting.ContainsKey(guard.Id) => [item with { Guard = Closed(guard) }],
            _ => [item],
        };

    private static Guid SubjectOf(MovedObject decision) => (Guid)decision.Fields["subject"]!;

    private static string PropertyOf(MovedObject decision) => (string)decision.Fields["property"]!;

    private static string ValueOf(MovedObject decision) => (string)decision.Fields["value"]!;

    private static MovedObject Closed(MovedObject audience) =>
        MovedObject.Decision(SubjectOf(audience), PropertyOf(audience), audience.WhileClosed!, (Guid)audience.Fields["author"]!) with
        {
            IsInterim = true,
        };

    /// <summary>It is later than the audience, so that their ids differ.</summary>
    private static MovedObject Planned(MovedObject audience)
    {
        var value = ValueOf(audience) is { Length: > 0 } named ? named : AudienceValues.Everybody;
        var property = PlannedKinds.ByProperty[PropertyOf(audience)];
        var plan = MovedObject.Decision(SubjectOf(audience), property, value, (Guid)audience.Fields["author"]!, later: 1);
        return plan with { Becomes = audience };
    }
}
