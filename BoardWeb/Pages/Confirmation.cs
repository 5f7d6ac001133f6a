namespace Connect.BoardWeb.Pages;

/// <summary>What a page tells the user after a form whose result it does not show.</summary>
public enum Confirmation
{
    MailSent,
    PasswordChanged,
    Restored,
    SettingsSaved,
}

internal static class Confirmations
{
    /// <param name="name">From the address. Anybody can write one, so it only chooses among fixed texts.</param>
    public static string? TextOf(string? name) =>
        name switch
        {
            nameof(Confirmation.MailSent) => T["Done.MailSent"],
            nameof(Confirmation.PasswordChanged) => T["Done.PasswordChanged"],
            nameof(Confirmation.Restored) => T["Done.Restored"],
            nameof(Confirmation.SettingsSaved) => T["Done.SettingsSaved"],
            _ => null,
        };
}
