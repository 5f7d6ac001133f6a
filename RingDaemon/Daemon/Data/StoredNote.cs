namespace Connect.RingDaemon.Daemon;

/// <summary>A finding that the next daemon should know. It is valid even if the state folder takes no files, which another check reports.
/// Thread-safe.</summary>
public sealed class StoredNote<T>(IStateFile<T> file) : IStateFile<T>
    where T : class
{
    private readonly Lock _gate = new();

    public T? Current { get; private set; } = file.Current;

    public void Write(T? content) => Change(_ => content);

    /// <param name="save">False leaves the file to the next change.</param>
    public void Change(Func<T?, T?> change, bool save = true)
    {
        lock (_gate)
        {
            Current = change(Current);
            try
            {
                if (save && !Equals(Current, file.Current))
                    file.Write(Current);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The next change tries again.
            }
        }
    }
}
