namespace Connect.BoardWeb.Data.Writes;

/// <summary>Decides whether a person or a program may write rows. The writer asks it for each of their writes.</summary>
public interface IWriteCheck
{
    /// <param name="actor">It has a <see cref="Actor.User"/>.</param>
    /// <param name="rows">A draft: the same rows get other ids when they are saved.</param>
    /// <exception cref="NotAllowedException">They may not.</exception>
    ValueTask CheckAsync(Actor actor, IReadOnlyList<NewRow> rows);
}

/// <summary>The writer has saved nothing, because the actor lacks a right or must first allow more readers. The message is for the
/// user.</summary>
public sealed class NotAllowedException(string message, bool isQuestion = false) : Exception(message)
{
    /// <summary>The same write passes with <see cref="Actor.AllowsMoreReaders"/>.</summary>
    public bool IsQuestion => isQuestion;
}
