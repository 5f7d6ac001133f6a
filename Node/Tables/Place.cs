namespace Connect.Node.Tables;

/// <summary>See the members of <see cref="Place"/>.</summary>
public enum PlaceKind
{
    Internal,
    Owner,
    Board,
    Channel,
    Topic,
    Post,
    File,
    Subject,
    Collection,
}

/// <summary>The place whose audience applies to a row. Pages may show it to fewer people, but never to more.</summary>
/// <param name="Column">The column that names the place; null if all rows have the same.</param>
public sealed record Place(PlaceKind Kind, string? Column = null)
{
    /// <summary>Secrets and records of the programs. Only their owner's export can tell of them, without the secrets.</summary>
    public static readonly Place Internal = new(PlaceKind.Internal);

    /// <summary>Private rows of <see cref="Table.Owner"/>. Only that person's own export can contain them.</summary>
    public static readonly Place Owner = new(PlaceKind.Owner);

    /// <summary>Everybody who can read the board.</summary>
    public static readonly Place Board = new(PlaceKind.Board);

    public static Place Channel(string column) => new(PlaceKind.Channel, column);

    public static Place Topic(string column) => new(PlaceKind.Topic, column);

    /// <summary>The topic of a post.</summary>
    public static Place Post(string column) => new(PlaceKind.Post, column);

    /// <summary>The places in which a file is used. The column has the id of the file or of its content.</summary>
    public static Place File(string column) => new(PlaceKind.File, column);

    /// <summary>The place of a topic, a post, or anything else with an id.</summary>
    public static Place Subject(string column) => new(PlaceKind.Subject, column);

    /// <summary>A collection of the data service, or the channel that it belongs to.</summary>
    public static Place Collection(string column) => new(PlaceKind.Collection, column);
}
