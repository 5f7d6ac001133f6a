namespace Connect.BoardWeb.Accounts;

/// <summary>Ends what closed accounts have left in a feature, which registers it as a service. Private rows need none, because daemons
/// erase them.</summary>
public interface IClosingStep
{
    /// <summary>It runs again for rows that arrive later, so it must write nothing if nothing is left.</summary>
    Task RunAsync(IReadOnlyCollection<Guid> accounts, CancellationToken cancel);
}
