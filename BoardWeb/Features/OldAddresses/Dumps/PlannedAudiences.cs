using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Moving;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>Turns the <see cref="PlannedKinds"/> of a channel or group into its audiences. These become facts of the forum, and no
/// choices of this board, so newer dumps can change them.</summary>
internal static class PlannedAudiences
{
    /// <summary>The plans that the opening carries out. An audience that was chosen on this board stays, and so does a deletion.</summary>
    public static IEnumerable<(string Property, Decision Plan)> In(SubjectState state)
    {
        foreach (var (property, planned) in PlannedKinds.ByProperty)
            if (state[planned] is { Value.Length: > 0 } plan && state[property]?.IsImported == true && !IsDeleted(state))
                yield return (property, plan);
    }

    public static ChangePlan Open(ChangeContext context, Guid subject)
    {
        var state = context.Decisions.Of(context.Connection, subject);
        List<JsonObject> objects = [];
        foreach (var (property, plan) in In(state).Where(each => each.Plan.ById == context.Forum))
        {
            var value = (property, plan.Value) is (ChannelKinds.Audience, AudienceValues.Everybody) ? "" : plan.Value;
            objects.Add(context.Stamped(context.Decision(subject, property, value), state[property]!.Id, FactId.DigestOf(plan.Id)));
            var end = context.Decision(subject, plan.Property, "");
            end["author"] = context.By.ToString();
            objects.Add(context.Stamped(end, plan.Id));
        }
        if (objects.Count == 0)
            return ChangePlan.Same;
        return context.MayWiden ? ChangePlan.Apply([.. objects]) : ChangePlan.Wider;
    }

    private static bool IsDeleted(SubjectState state) => state.Text(ChannelKinds.Deleted) is not null;
}
