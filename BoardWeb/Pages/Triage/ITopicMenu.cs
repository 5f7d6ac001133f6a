using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Pages.Triage;

/// <summary>An entry of an <see cref="ITopicMenu"/>.</summary>
/// <param name="Value">What <see cref="ITopicMenu.ChooseAsync"/> gets.</param>
public sealed record MenuChoice(string Value, string Text)
{
    /// <summary>It takes the value off the topics.</summary>
    public bool Takes { get; init; }

    /// <summary>All chosen topics have it already.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>The account whose picture it shows.</summary>
    public Guid? Person { get; init; }
}

/// <summary>A menu that changes one property of a topic, or of a selection in a list. A feature registers it as a service, and shows its
/// <see cref="MenuButton"/> in <see cref="PageSlot.BelowTheTitle"/>. Lists find it by themselves.</summary>
public interface ITopicMenu
{
    /// <summary>In addresses.</summary>
    string Name { get; }

    /// <summary>The shortcut, which <c>triage.js</c> and <c>_Keys.cshtml</c> list too.</summary>
    char Key { get; }

    string Title { get; }

    /// <summary>Null if the user gets the menu for this topic. Lists ask for each row, so it must answer from memory.</summary>
    /// <param name="topic">With its details.</param>
    Refusal? WhyNot(TopicView topic, ClaimsPrincipal user);

    /// <summary>The best match comes first, because Enter chooses it.</summary>
    /// <param name="topics">At least one, with their details.</param>
    /// <param name="typed">Trimmed; empty for the usual choices.</param>
    Task<List<MenuChoice>> ChoicesAsync(IReadOnlyList<TopicView> topics, string typed, ClaimsPrincipal user, CancellationToken cancel);

    /// <summary>Checks the rights itself. Repeating a call changes nothing. Menus ask no question, so it cannot add readers.</summary>
    /// <param name="value">That of a choice, or any typed text.</param>
    Task<Outcome> ChooseAsync(TopicView topic, string value, bool takes, ClaimsPrincipal user, CancellationToken cancel);
}
