using System.Text;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Settings;

public sealed record NewAppearanceText(Guid Id, Guid Author, string Body) : NewRow(Id, CoreTables.AppearanceText, [Author, Body]);

/// <summary>Reads the versions of pages and of the own CSS. The <see cref="Appearance"/> says which count, and who can read them.</summary>
public sealed class AppearanceTexts(BoardDatabase database)
{
    /// <summary>The error in a text, or null.</summary>
    public static string? Fault(string text)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (bytes > CoreTables.MaxAppearanceText)
            return T["Look.TextTooLong", CoreTables.MaxAppearanceText, bytes];
        return text.Contains('\0', StringComparison.Ordinal) ? T["BodyNull"] : null;
    }

    /// <summary>Null if the text has not arrived on this node.</summary>
    public async Task<string?> FindAsync(Guid id, CancellationToken cancel)
    {
        var sql = $"SELECT LEFT(body, {CoreTables.MaxAppearanceText}) FROM appearance_text WHERE id = @id";
        return await database.ReadAsync(c => c.QueryFirstOrDefault<string>(sql, new { id = Ids.Bytes(id) }), cancel);
    }
}
