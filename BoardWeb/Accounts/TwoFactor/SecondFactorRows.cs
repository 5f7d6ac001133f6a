using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts.TwoFactor;

/// <param name="Secret">Encrypted; empty turns the second factor off.</param>
/// <param name="RecoveryHashes">Separated by spaces.</param>
public sealed record NewSecondFactor(Guid Id, Guid Account, string Secret = "", string RecoveryHashes = "")
    : NewRow(Id, CoreTables.SecondFactor, [Account, Secret, RecoveryHashes]);

/// <param name="Hash">From <see cref="OneTimeCodes.HashOf"/>.</param>
public sealed record NewUsedCode(Guid Id, string Hash) : NewRow(Id, CoreTables.UsedCode, [Hash]);
