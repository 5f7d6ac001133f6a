using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Accounts.TwoFactor;

/// <param name="Secret">Encrypted; empty turns the second factor off.</param>
/// <param name="RecoveryHashes">Separated by spaces.</param>
public sealed record NewSecondFactor(Guid Id, Guid Account, string Secret = "", string RecoveryHashes = "") : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("second_factor", ["account_id", "secret", "recovery_hashes"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Ids.Bytes(Account), Secret, RecoveryHashes];
}

/// <param name="Hash">From <see cref="OneTimeCodes.HashOf"/>.</param>
public sealed record NewUsedCode(Guid Id, string Hash) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("used_code", ["code_hash"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Hash];
}
