using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>The body of <c>POST /v1/names</c>: a member reserves a name for the node with this daemon.</summary>
public sealed record NameClaim(string Name, string DaemonUrl);

/// <summary>The answer to a <see cref="NameClaim"/>.</summary>
/// <param name="IsReserved">False if another node has the name.</param>
public sealed record NameReservation(bool IsReserved);

/// <summary>Answers peers, and enrolls those that have the <see cref="StandingInvitation"/>. They can come through several members at
/// once, so all members that run must agree on each name.</summary>
public sealed class PeerEnrollment(
    NodeSettings settings,
    StandingInvitation standing,
    Invitations invitations,
    IMembership membership,
    MemberClient client
)
{
    /// <summary>Long enough for a busy member, and much shorter than the new node waits.</summary>
    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(5);

    /// <summary>What this node tells a peer that knows the secret of the offer.</summary>
    public PeerAnswer Describe(PeerOffer offer) =>
        offer.Self with
        {
            State = membership.Current.Find(settings.Name) is { Liveness: not Liveness.Left } ? PeerState.Member : PeerState.Unfinished,
            Refusal = standing.WhyNot(offer),
            HasSecretEnded = standing.HasEnded(offer),
        };

    /// <summary>Uses the standing invitation if the request has its code, or else one of the <see cref="Invitations"/>.</summary>
    /// <exception cref="EnrollmentException">The code is not valid, or the ring cannot accept the node now.</exception>
    public async Task<Enrollment> EnrollAsync(EnrollmentRequest request)
    {
        if (standing.Current is not { } offer || offer.Invitation.Id != JoinCode.IdOf(request.Proof))
            return invitations.Enroll(request);
        RequireValid(offer);
        var enrollment = invitations.Enroll(request, offer.Invitation, await ReserveAsync(request));
        RequireValid(offer); // a lock-out may have added its key meanwhile
        return enrollment with { OtherMembers = [.. Running(request).Where(m => m.Name != settings.Name).Select(m => m.Facts.DaemonUrl)] };
    }

    private void RequireValid(PeerOffer offer)
    {
        if (standing.WhyNot(offer) is { } why)
            throw new EnrollmentException(why);
    }

    /// <summary>A dry run reserves too, so that the node gets the name with which it has planned.</summary>
    private async Task<string> ReserveAsync(EnrollmentRequest request)
    {
        foreach (var name in invitations.NamesFor(request))
        {
            if (await AllReserveAsync(Running(request), new(name, request.DaemonUrl)))
                return name;
        }
        throw new EnrollmentException($"The members do not agree on a name for {request.DaemonUrl} yet. See: connect members");
    }

    /// <summary>Without the former life of the new node. All members ask in the same order, so one of two claims wins everywhere.</summary>
    private Member[] Running(EnrollmentRequest request) =>
        [
            .. membership
                .Current.Members.Where(m => m.Liveness is Liveness.Alive or Liveness.Suspect && m.Facts.DaemonUrl != request.DaemonUrl)
                .OrderBy(m => m.Name, StringComparer.Ordinal),
        ];

    private async Task<bool> AllReserveAsync(Member[] members, NameClaim claim)
    {
        foreach (var member in members)
        {
            if (!(member.Name == settings.Name ? invitations.Reserve(claim) : await ReservesAsync(member, claim)))
                return false;
        }
        return true;
    }

    private async Task<bool> ReservesAsync(Member member, NameClaim claim)
    {
        var answer = await client.PostAsync<NameReservation>(member.Facts.DaemonUrl, "/v1/names", claim, AnswerTakes, default);
        if (answer is null)
            throw new EnrollmentException($"{member.Name} must confirm the name of a new node, but does not answer. See: connect status");
        return answer.IsReserved;
    }
}
