namespace Connect.Node.Database;

/// <summary>
/// Releases before schema step 12 did not record who created a token. So an administrator can hold such a token of a person, and it opens
/// no conversation until the person confirms it (docs/operate/old-releases.md).
/// </summary>
public static class UnconfirmedTokens
{
    /// <summary>The property of the decision with which a person confirms a token. Its value is the token's id.</summary>
    public const string Confirmation = "token-confirmed";

    /// <summary>An SQL condition for the account <c>a</c>. Removed methods count, so that removing them opens nothing.</summary>
    public const string HasSignInMethod = """
        (EXISTS (SELECT 1 FROM login_key k WHERE k.account_id = a.id) OR EXISTS (SELECT 1 FROM passkey k WHERE k.account_id = a.id)
          OR EXISTS (SELECT 1 FROM external_login k WHERE k.account_id = a.id))
        """;

    /// <summary>An SQL condition: the account <c>a</c> was created with the ring, and its token is its password.</summary>
    public const string IsFounder = """
        EXISTS (SELECT 1 FROM decision f WHERE f.subject_id = a.id AND f.property = 'role' AND f.value = 'administrator'
          AND f.author_id = a.id AND f.node <> 0)
        """;

    /// <summary>The decisions <c>d</c> about the token <c>t</c>. Imported ones prove nothing, because administrators write them.</summary>
    private const string OfToken = "decision d WHERE d.subject_id = a.id AND d.value = LOWER(HEX(t.id)) AND d.node <> 0";

    private const string NamesCreator = "d.property IN ('token', 'program-token')";

    /// <summary>Only releases that record the creators of tokens write these tables.</summary>
    private static readonly string[] LaterTables =
    [
        "restriction",
        "mail_choice",
        "push_device",
        "bookmark",
        "account_block",
        "accepted_answer",
        "group_member",
        "topic_tag",
        "poll",
    ];

    /// <summary>Likewise for decisions. Most rings get one of these on their first day.</summary>
    private const string LaterProperties = "'token', 'program-token', 'board-owner', 'imported'";

    /// <summary>The id for a token that a person creates for themselves. It ends like the hash of the token.</summary>
    public static Guid OwnId(Guid id, byte[] hash) => Uuid7.FromBytes([.. Uuid7.ToBytes(id)[..^6], .. hash[^6..]]);

    /// <summary>An SQL condition: the row <c>t</c> of <c>api_token</c> needs a confirmation.</summary>
    /// <remarks>A token whose recorded creator is its own account comes from an unconfirmed one. Before <see cref="OwnId"/>, people could
    /// create only tokens with scopes. Such a token is theirs if an earlier row shows that another creator would have been
    /// recorded.</remarks>
    public static string Condition { get; } = MakeCondition();

    private static string MakeCondition()
    {
        var earlierRows = LaterTables
            .Select(table => $"EXISTS (SELECT 1 FROM {table} e WHERE e.id < t.id AND e.node <> 0)")
            .Append($"EXISTS (SELECT 1 FROM decision d WHERE d.property IN ({LaterProperties}) AND d.id < t.id AND d.node <> 0)");
        return $"""
            EXISTS (SELECT 1 FROM account a WHERE a.id = t.account_id AND RIGHT(t.id, 6) <> RIGHT(t.token_hash, 6)
              AND {HasSignInMethod} AND NOT {IsFounder} AND NOT EXISTS (SELECT 1 FROM {OfToken} AND d.property = '{Confirmation}')
              AND COALESCE(
                (SELECT d.author_id = a.id FROM {OfToken} AND {NamesCreator} ORDER BY d.id LIMIT 1),
                NOT (EXISTS (SELECT 1 FROM api_token_grant g WHERE g.token_id = t.id) AND ({string.Join(" OR ", earlierRows)}))))
            """;
    }
}
