using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Languages;
using Connect.Node.Moving;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mailings;

/// <summary>Proposes the text that announces a move. Administrators can change it.</summary>
public sealed class MoveText(BoardDatabase database, NodeSettings settings, IBoardLanguages languages, MailComposer composer)
{
    /// <summary>In the default language of the board, because imported people have not chosen one.</summary>
    public async Task<AnnouncementText> ProposeAsync(CancellationToken cancel)
    {
        var sql = $"SELECT DISTINCT provider FROM external_login WHERE node = {ImportedRow.Origin}";
        var imported = await database.ReadAsync(c => c.Query<string>(sql).AsList(), cancel);
        // The culture applies until the end of this async method.
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (languages.Fallback, languages.Fallback);
        string[] paragraphs =
        [
            T["Moved.SignIn"],
            .. from provider in OldProvider.All
            where imported.Contains(provider.Name) && Array.Exists(settings.Web.SignIn, entry => entry.Site() == provider.Site)
            select T["Moved.Provider", provider.Title],
            T["Moved.Reset"],
        ];
        return new(T["Moved.Subject", composer.BoardName], string.Join("\n\n", paragraphs), Group: null) { IsOfMove = true };
    }
}
