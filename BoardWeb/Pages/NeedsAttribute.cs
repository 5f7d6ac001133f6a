using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;

namespace Connect.BoardWeb.Pages;

/// <summary>Opens a page only to those who have a right. If moderators of channels have it, the page must still check each thing.</summary>
/// <param name="right">The name of a field of <see cref="Right"/>.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class NeedsAttribute(string right) : AuthorizeAttribute, IAuthorizationRequirementData
{
    private readonly Right _right =
        typeof(Right).GetField(right)?.GetValue(null) as Right ?? throw new ArgumentException($"There is no right {right}.", nameof(right));

    public IEnumerable<IAuthorizationRequirement> GetRequirements() => [new AssertionRequirement(c => c.User.MaySomewhere(_right))];
}
