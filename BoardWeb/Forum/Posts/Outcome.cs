using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>What an action returns to its page and to its endpoint: either the result of the write, or why nothing was changed.</summary>
public sealed record Outcome(WriteResult? Result, Refusal? Refusal)
{
    /// <summary>The properties and values of the decisions that were saved.</summary>
    public IReadOnlyList<(string Property, string Value)> Decided { get; init; } = [];

    /// <summary>Runs writes that can add readers. What the writer refuses becomes the refusal.</summary>
    /// <param name="allowMoreReaders">The user has confirmed the question.</param>
    public static async Task<Outcome> OfAsync(bool allowMoreReaders, Func<Task<Outcome>> write)
    {
        using var consent = ActorScope.AllowMoreReaders(allowMoreReaders);
        try
        {
            return await write();
        }
        catch (NotAllowedException refused)
        {
            return Refusal.Of(refused);
        }
    }

    public static implicit operator Outcome(WriteResult result) => new(result, null);

    public static implicit operator Outcome(Refusal refusal) => new(null, refusal);
}
