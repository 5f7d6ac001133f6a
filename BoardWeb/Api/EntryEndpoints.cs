using System.Security.Claims;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>A missing field keeps its value.</summary>
/// <param name="MembersOnly">Only members can read the board.</param>
/// <param name="Contact">How people who cannot sign in reach the administrators; empty for none.</param>
/// <param name="SignUpQuestion">What people without an invitation must answer to sign up; empty for none.</param>
/// <param name="SignUpAnswers">The right answers, separated by commas.</param>
/// <param name="SignUp">Who can sign up: <c>everybody</c>, <c>approval</c> or <c>invitation</c>. Without it, closing the board
/// switches an open sign-up to approval.</param>
/// <param name="AllowMoreReaders">Needed to open the board to guests.</param>
public sealed record EntrySettingsBody(
    bool? MembersOnly,
    string? Contact,
    string? SignUpQuestion,
    string? SignUpAnswers,
    string? SignUp,
    bool? AllowMoreReaders = null
);

/// <summary>The settings for people who are not members yet, or who cannot sign in.</summary>
public sealed record EntrySettingsItem(bool MembersOnly, string Contact, string SignUpQuestion, string SignUpAnswers, string SignUp);

/// <summary>API endpoints for the <see cref="EntrySettings"/>.</summary>
internal static class EntryEndpoints
{
    public static void MapEntrySettings(this RouteGroupBuilder api)
    {
        api.MapGet("/settings/entry", GetAsync)
            .NeedsScope(TokenScopes.Administer)
            .Returns<EntrySettingsItem>(403)
            .WithSummary("Get who can read the board, its contact and its sign-up question (administrators)");
        api.MapPatch("/settings/entry", ChangeAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 422)
            .WithSummary("Close or open the board, or change its contact or its sign-up question (administrators)");
    }

    /// <summary>The decisions that lead from some settings to others.</summary>
    public static IReadOnlyList<Change> ChangesOf(EntrySettings current, EntrySettings wanted) =>
        [.. wanted.Values.Except(current.Values).Select(v => new Change(BoardSettings.Subject, v.Property, v.Value))];

    private static async Task<IResult> GetAsync(ClaimsPrincipal user, BoardSettingsReader settings, CancellationToken cancel)
    {
        if (!user.May(Right.ChangeSettings))
            return OnlyAdministrators();
        await settings.ReadAsync(cancel);
        var (membersOnly, contact, question, answers) = settings.Current.Entry;
        return Results.Ok(new EntrySettingsItem(membersOnly, contact, question, answers, NameOf(settings.Current.SignUp)));
    }

    private static async Task<IResult> ChangeAsync(
        EntrySettingsBody body,
        ApiCall call,
        BoardSettingsReader settings,
        DecisionWriter decisions
    )
    {
        if (!call.User.May(Right.ChangeSettings))
            return OnlyAdministrators();
        await settings.ReadAsync(call.Cancel);
        var current = settings.Current.Entry;
        var wanted = current.With(body.MembersOnly, body.Contact, body.SignUpQuestion, body.SignUpAnswers);
        var faults = wanted.Faults().DistinctBy(f => f.Field);
        if (Invalid([.. faults.Select(f => (JsonNamingPolicy.CamelCase.ConvertName(f.Field), (string?)f.Fault))]) is { } invalid)
            return invalid;
        var signUp = Enum.GetValues<SignUpPolicy>().Where(policy => NameOf(policy) == body.SignUp).ToList();
        if (body.SignUp is not null && signUp.Count == 0)
            return Invalid(("signUp", "The value must be everybody, approval or invitation."))!;
        // An open sign-up that is named for a closed board is a choice, also if it was open before.
        var isChoice = wanted.MembersOnly && !(current.MembersOnly && current.IsSignUpChosen);
        var ofSignUp = signUp
            .Where(policy => policy != settings.Current.SignUp || (isChoice && policy == SignUpPolicy.Everybody))
            .Select(policy => new Change(BoardSettings.Subject, DecisionProperty.BoardSignUp, policy.ToString()));
        using var consent = ActorScope.AllowMoreReaders(body.AllowMoreReaders == true);
        var answer = call.Decided(await decisions.SaveAsync(call.User, null, [.. ChangesOf(current, wanted), .. ofSignUp]));
        await settings.ReadAsync(call.Cancel);
        return answer;
    }

    private static string NameOf(SignUpPolicy policy) => JsonNamingPolicy.CamelCase.ConvertName(policy.ToString());

    private static IResult OnlyAdministrators() => Problem(403, "Only administrators can do this.");
}
