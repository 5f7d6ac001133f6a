using System.Reflection;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>What the model needs in order to know the effect of an action.</summary>
internal enum Needs
{
    /// <summary>The board has all earlier rows, and the new ids are the highest.</summary>
    Order,

    /// <summary>It can also happen on a board that is behind.</summary>
    Nothing,

    /// <summary>It uses <see cref="Scene.ChangeSides"/>, and the second side has the later ids.</summary>
    TwoSides,
}

/// <summary>Marks a static method that gets a <see cref="Scene"/>, sends requests, and then updates the model.</summary>
/// <param name="weight">How often it is chosen, compared with the others.</param>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ActionAttribute(int weight, Needs needs = Needs.Order) : Attribute
{
    public int Weight => weight;

    public Needs Needs => needs;

    /// <summary>The action that gives it something to act on, if a topic is not enough.</summary>
    public string? After { get; set; }
}

internal sealed record UserAction(string Name, int Weight, Needs Needs, Func<Scene, Task> RunAsync, string? After = null)
{
    public static IReadOnlyList<UserAction> All { get; } =
    [
        .. from type in typeof(UserAction).Assembly.GetTypes()
        where type.Namespace == typeof(UserAction).Namespace
        from method in type.GetMethods()
        let action = method.GetCustomAttribute<ActionAttribute>()
        where action is not null
        orderby method.Name
        select new UserAction(method.Name, action.Weight, action.Needs, method.CreateDelegate<Func<Scene, Task>>(), action.After),
    ];
}
