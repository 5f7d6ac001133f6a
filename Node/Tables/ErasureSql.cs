namespace Connect.Node.Tables;

/// <summary>How the rules in <see cref="CoreTables"/> find copies in rows that do not name the erased subject. A join is an
/// <see cref="Erasure.Through"/>, and a condition is about the row <c>x</c>.</summary>
public static class ErasureSql
{
    /// <summary>The rows of one transaction get their ids within this time, and those of one move within the next. Milliseconds.</summary>
    private const int OneWrite = 1000,
        OneMove = 10_000;

    /// <summary>Sessions from this time before the closing of an account keep their acts. Otherwise a thief could close it in a partition,
    /// and keep what the session has granted. 30 days, in milliseconds.</summary>
    private const long KeptSessions = 30L * 24 * 60 * 60 * 1000;

    /// <summary>The decisions of a move about the topic that the posts leave, and about a new one.</summary>
    private const string OfOldTopic = "'posts-moved', 'merged-into', 'hidden'",
        OfNewTopic = "'split-from', 'topic-audience'";

    public const string MayBeOfMove = $"x.property IN ({OfOldTopic}, {OfNewTopic})";

    public static ErasureJoin DecisionsBeforeTitles =>
        new("e.id", "d.id", "decision e JOIN decision d ON d.subject_id = e.subject_id", "e.property = 'title' AND d.id < e.id");

    /// <summary>What moderators decided about somebody's posts and topics. Its notification finds it, because authors have no index. A
    /// move is about the posts of others too.</summary>
    public static ErasureJoin DecisionsToldToAccounts =>
        new(
            "m.account_id",
            "d.id",
            "mention m JOIN decision d ON d.id = m.text_id AND d.subject_id IN (m.post_id, m.topic_id)",
            "m.kind = 'decision' AND d.property <> 'posts-moved'"
        );

    public static ErasureJoin RevisionsToldToAccounts =>
        new(
            "m.account_id",
            "r.id",
            """
            mention m JOIN decision d ON d.id = m.text_id AND d.property = 'post'
              JOIN post_revision r ON r.post_id = m.post_id AND r.kind = d.value AND r.author_id = d.author_id
            """,
            "m.kind = 'decision'"
        );

    /// <summary>A document can have many revisions, so a search by key begins with the few erasures of documents.</summary>
    public static ErasureJoin RevisionsOfDocuments =>
        new("e.id", "d.id", "document e JOIN document d", "d.collection = e.collection AND d.doc_key = e.doc_key")
        {
            FromKey = $"""
                document d STRAIGHT_JOIN decision k FORCE INDEX (by_value)
                  ON k.property = '{Erasure.Property}' AND k.value = '{Erasure.Document}'
                STRAIGHT_JOIN document e ON e.id = k.subject_id
                """,
        };

    /// <summary>It erases the copy in a report or an invited address. The log and exports have neither, and leave it out.</summary>
    public const string EndsInternalText =
        $"x.property = '{Erasure.Property}' AND x.value IN ('{Erasure.Report}', '{Erasure.InvitedAddress}')";

    public const string IsToPassenger = "x.kind IN ('seat-lost', 'ride-off', 'ride-edit')";

    /// <summary>Offers keep their author.</summary>
    public const string IsToDriver = "x.account_id IN (SELECT d.author_id FROM document d WHERE d.collection LIKE 'rides:%')";

    /// <summary>The document takes or frees a seat in a ride.</summary>
    public const string IsSeat =
        """x.collection LIKE 'rides:%' AND (x.body LIKE '{"action":"join"%' OR x.body LIKE '{"action":"leave"%')""";

    /// <summary>The board ends each such document of a closed account with another one, whose key has this ending.</summary>
    public const string EndOfSeat = ":closed";

    /// <summary>The review of a first post is a decision on its topic.</summary>
    public static ErasureJoin TopicsOfFirstPosts =>
        new("p.id", "t.id", "post p JOIN topic t ON t.id = p.topic_id AND t.author_id = p.author_id", AreWithin(OneWrite, "p.id", "t.id"));

    /// <summary>The entries of the log that repeat the reason for moving a post. A search by key reads the revisions of that time, and
    /// not the posts of the topic.</summary>
    public static ErasureJoin MovesOfPosts =>
        new(
            "p.id",
            "d.id",
            "post p JOIN post_revision r JOIN decision d",
            $"""
            r.post_id = p.id AND r.kind IN ('move', 'delete') AND d.subject_id = p.topic_id AND d.author_id = r.author_id
              AND LENGTH(r.body) >= 0 AND {AreWithin(OneMove, "d.id", "r.id")}
              AND IF(r.kind = 'move', d.property IN ({OfNewTopic}) AND d.id < r.id, d.property IN ({OfOldTopic}) AND d.id > r.id
                AND NOT EXISTS (SELECT 1 FROM decision b
                  WHERE b.subject_id = d.subject_id AND b.property = d.property AND b.node = d.node AND b.id > r.id AND b.id < d.id))
            """
        )
        {
            FromKey = $"""
                decision d STRAIGHT_JOIN post_revision r FORCE INDEX (PRIMARY)
                  ON r.id >= {LowestId("d.id", -OneMove)} AND r.id < {LowestId("d.id", OneMove)}
                STRAIGHT_JOIN post p
                """,
        };

    /// <summary>A change of the members of a group, or the entry about a merge for the account that remains.</summary>
    public static string NamesClosedAccount =>
        $"x.property IN ('group-members', 'account-received') AND "
        + IsErased(Erasure.Account, "UNHEX(REPLACE(SUBSTRING_INDEX(x.value, ' ', -1), '-', ''))");

    /// <summary>A ban ends the sessions that the banned person has opened for others, with the same reason.</summary>
    public static string CameWithBanOfClosedAccount =>
        "x.property = 'signed-out' AND x.author_id <> x.subject_id AND x.reason <> '' AND "
        + Exists(
            $"""
            decision b WHERE b.property = 'banned' AND b.author_id = x.author_id AND {AreWithin(OneWrite, "b.id", "x.id")}
              AND {IsErased(Erasure.Account, "b.subject_id")}
            """
        );

    public static string IsOwnTitleOfClosedAccount =>
        $"x.property = 'title' AND x.reason <> '' AND {IsErased(Erasure.Account, "x.author_id")} AND "
        + Exists("topic t WHERE t.id = x.subject_id AND t.author_id = x.author_id");

    /// <summary>Its label can have the name of that person.</summary>
    public static string IsInvitationOfClosedAccount =>
        Exists(
            "decision u FORCE INDEX (by_subject) WHERE u.subject_id = x.id AND u.property = 'invitation-used' AND "
                + IsErased(Erasure.Account, "u.author_id")
        );

    public static string IsMailToClosedAccount =>
        Exists(
            "decision u FORCE INDEX (by_subject) WHERE u.subject_id = x.invitation_id AND u.property = 'invitation-used' AND "
                + IsErased(Erasure.Account, "u.author_id")
        );

    public static string IsActOfOldSession =>
        "x.table_name IN ('begun_session', 'ended_session') AND "
        + Exists(
            $"""
            decision g FORCE INDEX (by_subject) WHERE g.subject_id = x.account_id AND g.property = '{Erasure.Property}'
              AND g.id > x.id AND NOT ({AreWithin(KeptSessions, "g.id", "x.id")})
            """
        );

    /// <summary>Not by the closing of an account.</summary>
    public static string IsOfPostErasedByStaff =>
        Exists(
            $"decision g FORCE INDEX (by_subject) WHERE g.subject_id = x.post_id AND g.property = '{Erasure.Property}' "
                + $"AND g.reason <> '{Erasure.AccountClosed}'"
        );

    /// <summary>The second form of the place is that of the row with the draft's further fields.</summary>
    public static string IsEditOfErasedPost =>
        $"LEFT(x.place, 5) IN ('edit-', '+dit-') AND {IsErased(Erasure.Post, "UNHEX(REPLACE(SUBSTRING(x.place, 6), '-', ''))")}";

    /// <summary>It waits for the <see cref="EndOfSeat"/>, because the board needs the seat to tell the driver.</summary>
    public static string IsSeatOfClosedAccount =>
        $"{IsSeat} AND {IsErased(Erasure.Account, "x.author_id")} AND (x.doc_key LIKE '%{EndOfSeat}' OR "
        + Exists($"document e FORCE INDEX (by_key) WHERE e.collection = x.collection AND e.doc_key = CONCAT(x.doc_key, '{EndOfSeat}')")
        + ")";

    public static string IsAboutClosedPassenger =>
        $"x.kind IN ('seat-taken', 'seat-freed', 'seat-none') AND {IsErased(Erasure.Account, "x.author_id")}";

    /// <summary>A picture with this key was erased, and the row is that picture, a deletion, or earlier than one of them. So no earlier
    /// picture returns under the key, and a later one keeps it.</summary>
    public static string HasKeyOfErasedPicture =>
        $"""
            x.collection LIKE 'gallery:%' AND x.doc_key <> '' AND x.doc_key NOT LIKE '{Erasure.NoKey}%'
              AND {KeyHas("x.collection", "x.doc_key", IsErasedPicture)}
              AND {KeyHas("x.collection", "x.doc_key", $"e.id >= x.id AND (e.body IS NULL OR {IsErasedPicture})")}
            """;

    /// <summary>The entry of the log about a picture that a moderator has deleted or replaced.</summary>
    public static string NamesErasedPicture =>
        $"x.property = 'removed' AND {KeyHas(AsText("CONCAT('gallery:', LOWER(HEX(x.subject_id)))"), "x.value", IsErasedPicture)}";

    private static string IsErasedPicture => IsErased(Erasure.File, IdIn("e", "'$.file'"));

    /// <summary>What replaces the key of an erased picture. It is a hash, because rows of that key can arrive later.</summary>
    public static string PictureKey(string collection, string key) =>
        AsText($"CONCAT('{Erasure.NoKey}', LEFT(SHA2(CONCAT({collection}, '/', {key}), 256), 32))");

    /// <summary>An id in the body of a document; NULL if there is none.</summary>
    public static string IdIn(string document, string path) =>
        $"IF(JSON_VALID({document}.body), UNHEX(REPLACE(JSON_UNQUOTE(JSON_EXTRACT({document}.body, {path})), '-', '')), NULL)";

    /// <summary>A revision <c>e</c> of this key meets the condition, whether or not it has lost the key already.</summary>
    private static string KeyHas(string collection, string key, string condition)
    {
        return $"({Under(key)} OR {Under(PictureKey(collection, key))})";

        string Under(string stored) =>
            Exists($"document e FORCE INDEX (by_key) WHERE e.collection = {collection} AND e.doc_key = {stored} AND {condition}");
    }

    /// <param name="kind">Null for any.</param>
    internal static string IsErased(string? kind, string subject) =>
        Exists(
            $"decision g FORCE INDEX (by_subject) WHERE g.subject_id = {subject} AND g.property = '{Erasure.Property}'"
                + (kind is null ? "" : $" AND g.value = '{kind}'")
        );

    /// <summary>Not <c>EXISTS</c>: servers would make it a join, and could begin with the wrong table or read all of it.</summary>
    public static string Exists(string from) => $"((SELECT 1 FROM {from} LIMIT 1) IS NOT NULL)";

    private static string AreWithin(long milliseconds, string id, string other) => $"ABS({TimeOf(id)} - {TimeOf(other)}) < {milliseconds}";

    private static string TimeOf(string id) => $"CONV(HEX(LEFT({id}, 6)), 16, 10)";

    /// <summary>The lowest id of the time so many milliseconds after that of an id.</summary>
    private static string LowestId(string id, long milliseconds) =>
        $"RPAD(UNHEX(LPAD(HEX(GREATEST({TimeOf(id)} + {milliseconds}, 0)), 12, '0')), 16, 0x00)";

    private static string AsText(string value) => $"CONVERT({value} USING utf8mb4) COLLATE utf8mb4_bin";
}
