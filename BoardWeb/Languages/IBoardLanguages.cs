namespace Connect.BoardWeb.Languages;

/// <summary>The languages of one board, with its changed texts.</summary>
public interface IBoardLanguages
{
    /// <summary>Those of the release, and then the added ones by their tags.</summary>
    IReadOnlyList<Wording> All { get; }

    /// <summary>For readers who want no language that the board has.</summary>
    Wording Fallback { get; }

    /// <summary>Null if the board does not have the language.</summary>
    Wording? Named(string? name);
}
