using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations;

/// <summary>What an administrator asks of <see cref="GuardedSettings"/>.</summary>
/// <param name="Code">The <see cref="OperatorCode"/> as it was typed.</param>
/// <param name="Logged">The decision for the moderation log, which names the server and no secret; null to only test.</param>
public sealed record GuardedRequest(SettingsChange Change, string? Code, (string Property, string Value)? Logged);

/// <param name="Refusal">Why the request is not allowed now, for the user; null if the daemon has answered.</param>
/// <param name="Written">The entry of the log; null if there is none.</param>
public sealed record GuardedResult(string? Refusal, SettingsAnswer? Answer = null, WriteResult? Written = null);

/// <summary>
/// The only way from the browser to the settings of the ring. They name servers that can read other people's things. So tests and changes
/// need an <see cref="OperatorCode"/> unless the board has one person, and a change is logged before it is made.
/// </summary>
public sealed class GuardedSettings(
    BoardDatabase database,
    DemoRows demos,
    RingSettingsWatch ring,
    ConsoleClient daemon,
    DecisionWriter decisions,
    WriteBatcher writes,
    TimeProvider time
) : IDisposable
{
    /// <summary>Two requests must not spend the same code.</summary>
    private readonly SemaphoreSlim _turn = new(1);

    public async Task<bool> NeedsCodeAsync(CancellationToken cancel) =>
        !await database.ReadAsync(c => OnePerson.HasBoard(c, demos.Find(c)), cancel);

    /// <exception cref="RingDaemonException">The daemon did not answer. A change may have been made.</exception>
    public async Task<GuardedResult> RunAsync(ClaimsPrincipal user, GuardedRequest request, CancellationToken cancel)
    {
        var needsCode = await NeedsCodeAsync(cancel);
        if ((CodeFault(needsCode, request.Code) ?? writes.Closed) is { } refusal)
            return new(refusal);
        var (change, by) = (request.Change, OperatorName.OfAccount(user.Identity!.Name!, Identity.AccountOf(user)!.Value));
        var tried = await daemon.ChangeSettingsAsync(change with { DryRun = true }, by, cancel);
        if (tried.Report is null || request.Logged is not { } logged)
            return new(null, tried);
        await _turn.WaitAsync(cancel);
        try
        {
            // The trial can take a minute.
            needsCode = await NeedsCodeAsync(cancel);
            if (CodeFault(needsCode, request.Code) is { } late)
                return new(late);
            var value = UserText.Cut(UserText.OneLine(logged.Value), BoardLimits.MaxValue - 1);
            var written = await decisions.DecideAsync(user, null, [new(BoardSettings.Subject, logged.Property, value)]);
            if (needsCode)
                change = change with { Unset = [.. change.Unset ?? [], OperatorCode.Group] };
            var answer = await daemon.ChangeSettingsAsync(change with { NoCheck = true, TestTo = null }, by, CancellationToken.None);
            ring.ReadNow();
            if (answer.Report is { } report)
                answer = answer with { Report = report with { Checked = tried.Report.Checked, Trip = tried.Report.Trip } };
            return new(null, answer, written);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private string? CodeFault(bool needsCode, string? code)
    {
        if (!needsCode || OperatorCode.IsValid(ring.ReadNow(), code, time.GetUtcNow()))
            return null;
        return string.IsNullOrWhiteSpace(code) ? T["Guard.CodeMissing"] : T["Guard.CodeWrong"];
    }
}
