using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Saves the pictures that people choose for their profiles (<see cref="Avatars"/>).</summary>
public sealed class AvatarStorage(FileStorage files, DecisionWriter decisions)
{
    /// <summary>Uses the middle of a picture as the user's avatar.</summary>
    /// <returns>The result of the write, or why the picture was refused.</returns>
    public async Task<(WriteResult? Result, string? Fault)> ChooseAsync(ClaimsPrincipal user, IFormFile? file, CancellationToken cancel) =>
        await StoreAsync(user, file, "avatar", cancel) is var stored && stored.Address is { } address
            ? (await SaveAsync(user, Identity.AccountOf(user)!.Value, null, address), null)
            : (null, stored.Fault);

    /// <summary>Stores the middle of a picture as a small square.</summary>
    /// <returns>Its address as <c>/f/ID/NAME</c>, or why the picture was refused.</returns>
    public async Task<(string? Address, string? Fault)> StoreAsync(
        ClaimsPrincipal user,
        IFormFile? file,
        string name,
        CancellationToken cancel
    )
    {
        if (file is null || file.Length == 0)
            return (null, T["FileEmpty"]);
        if (file.Length > FileRules.MaxPictureBytes)
            return (null, FileStorage.TooLarge(null));
        var bytes = new byte[file.Length];
        await using (var stream = file.OpenReadStream())
            await stream.ReadExactlyAsync(bytes, cancel);
        if (FileKind.Of(bytes) is not { IsPicture: true })
            return (null, T["AvatarNoPicture"]);
        var stored = await files.StoreAsync(name, bytes, Avatars.Side, user, cancel);
        return stored.File is { } kept ? (FileAddress.To(kept.Id, kept.Name), null) : (null, stored.Fault);
    }

    /// <summary>Removes the picture of an account: one's own, or as a moderator.</summary>
    /// <param name="reason">Shown in the moderation log.</param>
    public Task<WriteResult> RemoveAsync(ClaimsPrincipal by, Guid account, string? reason) => SaveAsync(by, account, reason, "");

    private Task<WriteResult> SaveAsync(ClaimsPrincipal by, Guid account, string? reason, string file) =>
        decisions.DecideAsync(by, reason, [new(account, DecisionProperty.Avatar, file)]);
}
