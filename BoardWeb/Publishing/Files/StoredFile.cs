using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>The bytes of a file, in one of the <see cref="Stores.ContentStores"/>.</summary>
/// <param name="Id">It stays when the content moves to the other store.</param>
/// <param name="Size">The size in bytes.</param>
/// <param name="Width">The width in pixels; 0 if it is not an image.</param>
/// <param name="Height">The height in pixels; 0 if it is not an image.</param>
public sealed record Content(Guid Id, long Size, int Width, int Height);

/// <summary>A file whose content this node can read.</summary>
/// <param name="AuthorId">The account that uploaded it. Only its texts give the file readers.</param>
/// <param name="Author">The displayed name of <see cref="OwnerId"/>.</param>
/// <param name="Type">The media type.</param>
/// <param name="Whole">The original content.</param>
/// <param name="Shown">A smaller version of an image for posts, if there is one.</param>
/// <param name="Origin">The server id of the node that wrote it.</param>
/// <param name="State">Whether it was deleted or erased.</param>
public sealed record StoredFile(
    Guid Id,
    Guid AuthorId,
    string Author,
    string Name,
    string Type,
    Content Whole,
    Content? Shown,
    long Origin,
    SubjectState State
)
{
    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);

    /// <summary>It differs from <see cref="AuthorId"/> after that account was merged.</summary>
    public Guid OwnerId { get; init; } = AuthorId;

    /// <summary>Guests can download it, and browsers can keep it for a while.</summary>
    public bool IsForEverybody { get; init; }

    /// <summary>It is one of the <see cref="TokenUploads"/>.</summary>
    public bool IsFromToken { get; init; }

    /// <summary>Its owner has not used it yet, so it can be meant for a conversation.</summary>
    public bool IsUnsent { get; init; }

    public bool IsPicture => Whole.Width > 0;

    /// <summary>It was removed with all posts of its owner.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The file is deleted or removed. Only moderators can download it.</summary>
    public bool IsHidden => State.Is(DecisionProperty.Hidden) || IsErased || IsRemoved;

    /// <summary>The content was deleted permanently.</summary>
    public bool IsErased => State[DecisionProperty.Erased] is not null;

    public string Address => FileAddress.To(Id, Name);

    /// <summary>The name of the version for posts.</summary>
    public string ShownName => FileAddress.Sized(Name, (Shown ?? Whole).Width, (Shown ?? Whole).Height);

    public string ShownAddress => IsPicture ? FileAddress.To(Id, ShownName) : Address;

    /// <summary>The Markdown that shows the file in a post or links to it.</summary>
    public string Markdown => FileAddress.Markdown(Id, Name, IsPicture ? ShownName : null, Whole.Size);

    public bool BelongsTo(Guid? account) => account == AuthorId || account == OwnerId;

    /// <summary>The content with this name; null if there is none.</summary>
    public Content? Named(string name)
    {
        if (name == Name)
            return Whole;
        if (IsPicture && name == ShownName)
            return Shown ?? Whole;
        // The import of a newer dump links to the files of the first one by the names that they would get today.
        if (Origin != ImportedRow.Origin || FileAddress.Of($"/f/{Id}/{name}") is not { } asked || !FileRules.WasStoredAs(asked.Name, Name))
            return null;
        return asked.Size is null ? Whole : Shown ?? Whole;
    }
}
