using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>
/// The permissions for files that a user can see according to <see cref="VisibleFiles"/>. Deleting only hides a file; its content stays in
/// the database.
/// </summary>
public static class FilePermissions
{
    /// <summary>Only moderators can download a deleted file.</summary>
    public static bool MaySee(StoredFile file, ClaimsPrincipal user) => !file.IsHidden || (!file.IsErased && user.May(Right.ReadRemoved));

    /// <summary>Who can see the details of a file. The owner can see them even if the file is deleted.</summary>
    public static bool MaySeeDetails(StoredFile file, ClaimsPrincipal user) =>
        MaySee(file, user) || user.May(Right.ReadRemoved) || file.BelongsTo(Identity.AccountOf(user));

    public static bool MayDelete(StoredFile file, ClaimsPrincipal user) =>
        !file.IsHidden && user.May(Right.DeleteFile, isOwner: file.BelongsTo(Identity.AccountOf(user)));

    /// <summary>Moderators can restore all files; owners only those that they deleted themselves.</summary>
    public static bool MayRestore(StoredFile file, ClaimsPrincipal user) =>
        file is { IsHidden: true, IsErased: false, IsRemoved: false }
        && (
            user.May(Right.DeleteFile)
            || (file.BelongsTo(Identity.AccountOf(user)) && file.BelongsTo(file.State[DecisionProperty.Hidden]!.ById))
        );
}
