using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Where a text will stand: in a topic, or in a new one with this channel and audience. The default is a private place.</summary>
public readonly record struct TextPlace(Guid? Topic = null, Guid? Channel = null, Audience Audience = Audience.Everybody);

/// <summary>Checks what newcomers write outside of private places.</summary>
public sealed class SpamReview(
    BoardSettingsReader settings,
    Newcomers newcomers,
    RecentSamples samples,
    Prints prints,
    BlockList blocks,
    SpamCheckers checkers,
    TopicDirectory directory,
    TimeProvider time
)
{
    /// <summary>Texts that were checked and may not be saved yet. Otherwise all posts that arrive together would pass.</summary>
    private readonly List<(long At, Sample Sample)> _underWay = [];
    private readonly Lock _gate = new();

    /// <summary>Why a new post is held, as <see cref="Approval.Value"/>; null if it is not.</summary>
    public async Task<string?> WhyHeldAsync(ClaimsPrincipal user, TextPlace place, string? title, string body, CancellationToken cancel)
    {
        if (await SampleAsync(user, place, title, body, cancel) is not { } sample)
            return null;
        if (blocks.Has(ActorScope.Current.Address))
            return Approval.OfNetwork;
        if (Compare(sample, await KnownAsync(cancel)) is { } repeated)
            return repeated.Matches.Exists(match => match.HasLead) ? Approval.OfRepeatedLink : Approval.OfRepeatedText;
        return await AskAsync(place, $"{title}\n\n{body}".Trim(), cancel) switch
        {
            Verdict.Spam => Approval.OfChecker,
            Verdict.Unknown => Approval.OfNoCheck,
            _ => null,
        };
    }

    /// <summary>Null if the edit is accepted.</summary>
    public async Task<Refusal?> WhyNotEditAsync(ClaimsPrincipal user, TextPlace place, string before, string body, CancellationToken cancel)
    {
        if (await SampleAsync(user, place, null, body, cancel) is not { } sample)
            return null;
        if (blocks.Has(ActorScope.Current.Address))
            return Refusal.OfBody(T["Spam.EditRefused"]);
        var (old, known) = (sample with { Print = await PrintAsync(place, before, cancel) }, await KnownAsync(cancel));
        var addsLead = sample.Print.Whole.Leads.Without(old.Print.Whole.Leads).Count > 0;
        // Only what is new counts in a shared post, and in one that others have copied.
        var earlier = new Repetition(old, known);
        if (earlier.Matches.Exists(match => match.IsCopy && match.Other.Author != sample.Author) || earlier.IsSuspect)
            sample = sample with { Print = sample.Print.Whole.Without(old.Print.Whole) };
        if (Compare(sample, known) is not null)
            return Refusal.OfBody(T["Spam.EditRepeats"]);
        return await AskAsync(place, body, cancel) switch
        {
            Verdict.Spam => Refusal.OfBody(T["Spam.EditRefused"]),
            Verdict.Unknown when addsLead => Refusal.OfBody(T["Spam.EditUnchecked"]),
            _ => null,
        };
    }

    /// <summary>Null if nothing is checked.</summary>
    private async Task<Sample?> SampleAsync(ClaimsPrincipal user, TextPlace place, string? title, string body, CancellationToken cancel)
    {
        if (
            (settings.Current.Spam is { HasRules: false, AkismetKey: null } && blocks.Entries.Count == 0)
            || user.HasClaim(Identity.Unlimited, "1")
            || Identity.AccountOf(user) is not { } author
            || await newcomers.FindAsync(author, null, cancel) is not { } signUp
            || !await IsOpenAsync(place, RecentSamples.AnyMember, cancel)
        )
            return null;
        return new(
            Guid.Empty,
            place.Topic ?? Guid.NewGuid(),
            author,
            signUp.Network,
            await PrintAsync(place, $"{title}\n\n{body}", cancel)
        );
    }

    private async Task<TextPrint> PrintAsync(TextPlace place, string text, CancellationToken cancel) =>
        (await prints.InAsync(place.Channel ?? directory.Known.ChannelOf(place.Topic!.Value), cancel))(text);

    private async Task<List<Sample>> KnownAsync(CancellationToken cancel) =>
        settings.Current.Spam.HasRules ? (await samples.ReadAsync(cancel)).FindAll(sample => !sample.IsSecret) : [];

    /// <summary>Null if the text is not suspect.</summary>
    private Repetition? Compare(Sample sample, List<Sample> known)
    {
        if (!settings.Current.Spam.HasRules)
            return null;
        List<Sample> others;
        var own = (At: time.GetTimestamp(), Sample: sample);
        lock (_gate)
        {
            _underWay.RemoveAll(text => time.GetElapsedTime(text.At) > BoardDatabase.Patience);
            others = _underWay.ConvertAll(text => text.Sample);
            _underWay.Add(own);
        }
        // An author's own texts can be earlier attempts to send this one.
        others.RemoveAll(other => other.Author == sample.Author);
        var authors = others.Select(other => other.Author).ToHashSet();
        var saved = known.Where(post => authors.Contains(post.Author)).ToLookup(post => post.Author);
        others.RemoveAll(other => saved[other.Author].Any(post => post.Print.IsSame(other.Print)));
        if (new Repetition(sample, [.. known, .. others]) is not { IsSuspect: true } repetition)
            return null;
        lock (_gate)
            _underWay.Remove(own);
        return repetition;
    }

    private async Task<Verdict> AskAsync(TextPlace place, string text, CancellationToken cancel) =>
        settings.Current.Spam.AkismetKey is not null
        && await IsOpenAsync(place, Viewer.Guest, cancel)
        && !settings.Current.Entry.MembersOnly
            ? await checkers.OfPostAsync(ActorScope.Current, text, opensTopic: place.Topic is null, cancel)
            : Verdict.Clean;

    private async Task<bool> IsOpenAsync(TextPlace place, Viewer reader, CancellationToken cancel)
    {
        var topics = await directory.CurrentAsync(cancel);
        // A topic without posts is hidden from readers, but the next post shows it again.
        if (place.Topic is { } id)
            place = topics.ShownEntryOf(Viewer.Staff, id) is { Hidden: false, HeldFor: null } topic
                ? new(id, topic.Channel, topic.Audience)
                : default;
        return place.Channel is { } channel
            && channel != Conversations.Channel
            && place.Audience.Includes(reader)
            && !topics.ChannelsClosedTo(reader).Contains(channel);
    }
}
