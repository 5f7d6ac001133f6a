using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation.People;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>What the address of the list of members says. Values that mean nothing are left out.</summary>
/// <param name="After">The cursor; null for the first page.</param>
/// <param name="Person">Whose panel is open.</param>
public sealed record MemberQuery(MemberFilter Filter, (long Visit, Guid Id)? After = null, Guid? Person = null)
{
    /// <summary>Enough for each name and email address, in characters.</summary>
    private const int MaxSearch = 300;

    public string Address =>
        QueryHelpers.AddQueryString(
            "/admin/members",
            new Dictionary<string, string?>
            {
                ["q"] = Filter.Name.Length == 0 ? null : Filter.Name,
                ["standing"] = Filter.Standing?.ToString(),
                ["role"] = Filter.Role,
                ["group"] = Filter.Group?.ToString(),
                ["visit"] = Filter.Visit?.ToString(),
                ["after"] = After is { } after ? $"{after.Visit}.{after.Id:N}" : null,
                ["person"] = Person?.ToString(),
            }
        );

    /// <param name="valueOf">Gets the name of a field or parameter.</param>
    public static MemberQuery Of(Func<string, string?> valueOf) =>
        new(
            new(
                UserText.Cut(valueOf("q")?.Trim() ?? "", MaxSearch),
                Named<Standing>(valueOf("standing")),
                Roles.All.FirstOrDefault(role => role == valueOf("role")),
                IdIn(valueOf("group")),
                Named<VisitFilter>(valueOf("visit"))
            ),
            PlaceIn(valueOf("after")),
            IdIn(valueOf("person"))
        );

    /// <summary>Reads only the parameters of an address, so its own <see cref="Address"/> always leads to the list.</summary>
    public static MemberQuery In(string address)
    {
        var values = QueryHelpers.ParseQuery(address.Split('?', 2)[^1]);
        return Of(name => values.GetValueOrDefault(name).FirstOrDefault());
    }

    private static TValue? Named<TValue>(string? name)
        where TValue : struct, Enum => Enum.TryParse<TValue>(name, ignoreCase: true, out var value) && Enum.IsDefined(value) ? value : null;

    private static Guid? IdIn(string? text) => Guid.TryParse(text, out var id) ? id : null;

    private static (long Visit, Guid Id)? PlaceIn(string? text) =>
        text?.Split('.') is [var time, var account]
        && long.TryParse(time, CultureInfo.InvariantCulture, out var visit)
        && IdIn(account) is { } id
            ? (visit, id)
            : null;
}
