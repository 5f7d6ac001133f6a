namespace Connect.BoardWeb.Reading.Search;

/// <summary>Turns posts into the rows of the <see cref="SearchIndex"/>.</summary>
internal sealed class IndexWriter(IndexReader index)
{
    /// <summary>All posts that were read are known, and those that can be found have an entry. Its place is its row of words.</summary>
    public const string Tables = """
        CREATE TABLE known (id BLOB PRIMARY KEY, place INTEGER NOT NULL, digest INTEGER NOT NULL) WITHOUT ROWID;
        CREATE TABLE entry (place INTEGER PRIMARY KEY, id BLOB NOT NULL, author BLOB NOT NULL, languages INTEGER NOT NULL);
        """;

    private const long NoPlace = -1;

    public SearchVocabulary Vocabulary { get; } = new(index.Statements);

    public IndexedLinks Links { get; } = new(index.Statements);

    private SqliteStatements Statements => index.Statements;

    /// <param name="alsoSaved">Runs in the same transaction.</param>
    public void Write(IReadOnlyCollection<IndexedPost> posts, Action alsoSaved)
    {
        var ordered = posts.Reverse().DistinctBy(post => post.Id).OrderBy(post => (post.Topic, post.Id)).ToList();
        try
        {
            Statements.InTransaction(() =>
            {
                ordered.ForEach(post => RemoveWords(post.Id));
                // FTS5 begins a new segment whenever a row is lower than the one before it, or another table is written between them.
                foreach (var row in Entered(ordered).OrderBy(row => (row.Part.Number, row.Place)))
                {
                    var (topic, author, channel) = ($"{row.Post.Topic:N}", $"{row.Post.Author:N}", $"{row.Post.Channel:N}");
                    Statements.Run(row.Part.Insert, row.Place, row.Title, row.Body, row.Pieces, topic, author, channel);
                }
                ordered.ForEach(post => Links.Set(post.Id, post.Links));
                Vocabulary.Save();
                alsoSaved();
            });
        }
        catch
        {
            Vocabulary.Forget();
            index.Slots.Load();
            Links.Load();
            throw;
        }
    }

    public void Remove(IEnumerable<Guid> posts) =>
        Statements.InTransaction(() =>
        {
            foreach (var post in posts)
            {
                RemoveWords(post);
                Links.Set(post, []);
                Statements.Run("DELETE FROM known WHERE id = ?1", post);
            }
        });

    private void RemoveWords(Guid post)
    {
        if (Statements.Number("SELECT place FROM known WHERE id = ?1", post) is not (not NoPlace and { } row))
            return;
        var part = IndexPart.Of(index.Slots.TopicOf(row));
        Statements.Run(part.Delete, row);
        if (IndexRow.KindOf(row) == RowKind.First)
            Statements.Run(part.Delete, IndexRow.TitleOf(row));
        Statements.Run("DELETE FROM entry WHERE place = ?1", row);
    }

    /// <summary>Saves all of the posts except for their words.</summary>
    /// <param name="posts">By topic and id.</param>
    private List<WordRow> Entered(List<IndexedPost> posts)
    {
        var (rows, last) = (new List<WordRow>(), (Topic: Guid.Empty, Tick: NoPlace, Slot: 0));
        foreach (var post in posts)
        {
            var place = NoPlace;
            if (post.Body is { } body)
            {
                var tick = IndexRow.FirstAt(post.Id);
                var taken = (last.Topic, last.Tick) == (post.Topic, tick) ? last.Slot : -1;
                last = (post.Topic, tick, index.Slots.FreeFor(post.Id, post.Topic, taken));
                place = Enter(post, MarkdownEscapes.Resolved(body), last.Slot, rows);
            }
            Statements.Run("REPLACE INTO known VALUES (?1, ?2, ?3)", post.Id, place, post.Digest());
        }
        return rows;
    }

    private long Enter(IndexedPost post, string text, int slot, List<WordRow> rows)
    {
        var (title, body, part) = (SearchWords.Of(post.Title), SearchWords.Of(text), IndexPart.Of(post.Topic));
        var (titlePieces, pieces) = (IndexedPieces.Of(post.Title, title), IndexedPieces.Of(text, body));
        var words = title.Count == 0 ? body : title.Concat(body);
        var languages = SearchLanguage.MaskOf(words);
        var use = new WordUse(part.Bit, languages, IsPiece: false);
        Vocabulary.Add(words, use);
        Vocabulary.Add(titlePieces, use);
        Vocabulary.Add(pieces, use);
        var kind = post switch
        {
            { IsForModerators: true } => RowKind.ForModerators,
            { Title.Length: > 0 } => RowKind.First,
            _ => RowKind.Reply,
        };
        var place = IndexRow.Of(post.Id, slot, languages, post.IsRemoved, kind);
        Statements.Run("INSERT INTO entry VALUES (?1, ?2, ?3, ?4)", place, post.Id, post.Author, (long)languages);
        rows.Add(new(part, place, post, SearchWords.Joined(title), SearchWords.Joined(body), $"{titlePieces.Text} {pieces.Text}"));
        if (kind == RowKind.First)
            rows.Add(new(part, IndexRow.TitleOf(place), post, "", SearchWords.Joined(title), titlePieces.Text));
        return place;
    }

    private sealed record WordRow(IndexPart Part, long Place, IndexedPost Post, string Title, string Body, string Pieces);
}
