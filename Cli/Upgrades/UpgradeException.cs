namespace Connect.Cli.Upgrades;

/// <summary>An upgrade cannot begin, or one of its steps failed. The message says why.</summary>
internal sealed class UpgradeException(string message, Exception? inner = null) : Exception(message, inner);
