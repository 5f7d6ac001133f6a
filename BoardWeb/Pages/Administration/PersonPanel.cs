using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>What a moderator knows and can do about a person, on the profile and beside the list of members.</summary>
public sealed record PersonPanel(ClaimsPrincipal Moderator, AccountView Person, Standing Standing)
{
    /// <summary>The longest ban that a form can set: ten years.</summary>
    public const int MaxDays = 3652;

    /// <summary>The list to which its forms lead back; null for the profile.</summary>
    public string? Back { get; init; }

    /// <summary>Null unless it is beside the list.</summary>
    public ListedMember? Listed { get; init; }

    /// <summary>Null unless it was just asked for.</summary>
    public MemberAddress? Address { get; init; }

    /// <summary>A new password reset code.</summary>
    public string? Code { get; init; }

    public bool MayBan => !Person.IsClosed && Moderator.May(Right.Ban, Person);

    public bool MayGiveRole => !Person.IsClosed && Moderator.May(Right.GiveRole, Person);

    /// <summary>The page that gets its forms.</summary>
    public string Action => $"/u/{Person.Id}{(Back is null ? "" : $"?back={Uri.EscapeDataString(Back)}")}";
}
