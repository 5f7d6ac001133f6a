namespace Connect.RingDaemon.Checks;

/// <summary>Finds out what keeps a server from applying transactions of other nodes. Pure.</summary>
public static class ApplierActivity
{
    /// <param name="sessions">The rows of <c>SHOW PROCESSLIST</c>.</param>
    /// <returns>Like <c>Waiting for table metadata lock</c>, or the running statement; null if it waits for no lock and runs
    /// none.</returns>
    public static string? Of(IEnumerable<IDictionary<string, object?>> sessions)
    {
        IDictionary<string, object?>[] appliers = [.. sessions.Where(s => s["User"] is "system user")];
        var isLocked = Array.Find(appliers, WaitsForLock);
        if ((isLocked ?? Array.Find(appliers, s => s["Info"] is string)) is not { } busy)
            return null;
        var statement = busy["Info"] is string sql ? StatementShape.Of(sql) : "";
        return isLocked is null ? statement : StateOf(busy) + (statement.Length > 0 ? $" ({statement})" : "");
    }

    /// <summary>Whether a row of <c>SHOW PROCESSLIST</c> is an applier that waits for a lock.</summary>
    public static bool WaitsForLock(IDictionary<string, object?> session) =>
        session["User"] is "system user" && StateOf(session).Contains(" lock", StringComparison.OrdinalIgnoreCase);

    /// <summary>The other schema whose rows the applier is looking for, to change or delete them; null if there is none. MySQL does not
    /// report it, and finds rows faster.</summary>
    /// <param name="sessions">The rows of <c>SHOW PROCESSLIST</c>.</param>
    /// <param name="schema">The board's schema.</param>
    public static string? ForeignSchema(IEnumerable<IDictionary<string, object?>> sessions, string schema) =>
        sessions
            .Where(s => s["User"] is "system user" && StateOf(s).Contains("rows_log_event::find_row", StringComparison.Ordinal))
            .Select(s => s["db"] as string)
            .FirstOrDefault(db => db is not null && db != schema);

    private static string StateOf(IDictionary<string, object?> session) => session["State"] as string ?? "";
}
