using System.Globalization;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Languages;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Proposes the text that announces a move. Administrators can change it.</summary>
public sealed class MoveText(BoardDatabase database, SignInProviders providers, IBoardLanguages languages, MailComposer composer)
{
    /// <summary>In the default language of the board, because imported people have not chosen one.</summary>
    public async Task<AnnouncementText> ProposeAsync(CancellationToken cancel)
    {
        var sql = $"SELECT DISTINCT provider FROM external_login WHERE node = {ImportedRow.Origin}";
        var imported = await database.ReadAsync(c => c.Query<string>(sql).ToHashSet(StringComparer.OrdinalIgnoreCase), cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (languages.Fallback, languages.Fallback);
        string[] paragraphs =
        [
            T["Moved.SignIn"],
            .. from provider in providers.Accepted
            where imported.Overlaps([provider.Name, provider.Kind, provider.Title])
            select T["Moved.Provider", provider.Title],
            T["Moved.Reset"],
        ];
        return new(T["Moved.Subject", composer.BoardName], string.Join("\n\n", paragraphs), Group: null) { IsOfMove = true };
    }
}
