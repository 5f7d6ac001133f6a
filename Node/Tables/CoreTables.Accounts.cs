using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Accounts, and how people sign in.
public static partial class CoreTables
{
    public static readonly Table Account = new()
    {
        Name = "account",
        Step = 1,
        Columns =
        [
            Text("name", BoardLimits.MaxName, TextForm.Name).Words("'~'"),
            Text("name_key", 160).Copy("CONCAT('id:', LOWER(HEX(x.id)))").NotExported(),
        ],
        Owner = "id",
        Place = Place.Board,
        Export = new("account"),
        // Nobody can have the name or key that is left, so the former ones are free.
        Erasure = [new(Erasure.Account, "id")],
        Move = Move.Stays,
        Followed = ["name_key"],
        Grants = Table.Never,
    };

    public static readonly Table LoginKey = new()
    {
        Name = "login_key",
        Step = 1,
        Columns = [Id("account_id"), Text("password_hash", 200).Code()],
        Key = ["account_id"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
    };

    public static readonly Table ApiToken = new()
    {
        Name = "api_token",
        Step = 1,
        Columns = [Id("account_id"), Bytes("token_hash", HashBytes), Text("label", 80).Words(), Flag("unlimited")],
        Owner = "account_id",
        Needs = (Right.GiveAccess, "account_id"),
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
    };

    public static readonly Table ApiTokenGrant = new()
    {
        Name = "api_token_grant",
        Step = 1,
        Columns = [Id("token_id"), Text("scopes", 60).Code()],
        Key = ["token_id"],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["token_id"],
        Grants = "x.scopes <> '' AND EXISTS (SELECT 1 FROM api_token_grant e WHERE e.token_id = x.token_id AND e.id < x.id)",
    };

    /// <summary>Personal addresses of the calendar. Unlike an <see cref="ApiToken"/>, one opens nothing else.</summary>
    public static readonly Table CalendarAddress = new()
    {
        Name = "calendar_address",
        Step = 25,
        Columns =
        [
            Id("account_id"),
            Text("key_hash", 2 * HashBytes).Code().NotExported(),
            Text("sealed_key", MaxShortSecret).Code().NotExported(),
            Flag("usable"),
        ],
        Key = ["account_id", "key_hash"],
        Owner = "account_id",
        Place = Place.Owner,
        Export = new("calendar-address"),
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = "x.usable",
    };

    public static readonly Table ExternalLogin = new()
    {
        Name = "external_login",
        Step = 1,
        Columns = [Id("account_id"), Text("provider", 32).Code(), Bytes("subject_hash", HashBytes), Flag("linked")],
        Key = ["subject_hash"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        Grants = "x.linked",
    };

    public static readonly Table ProviderCheck = new()
    {
        Name = "provider_check",
        Step = 22,
        Columns =
        [
            Id("account_id"),
            Text("rule_key", 16).Code(),
            Number("confirmed_at", long.MaxValue),
            Number("ends_at", long.MaxValue),
            Flag("mailed"),
            Text("groups_of", 32).Code(),
        ],
        Key = ["account_id", "groups_of"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        // It says what happened at a time. Only a decision ends a suspension.
        Grants = Table.Never,
    };

    public static readonly Table Passkey = new()
    {
        Name = "passkey",
        Step = 1,
        Columns =
        [
            Id("account_id"),
            Bytes("credential_hash", HashBytes),
            Bytes("credential", 1023),
            Bytes("public_key", 1100),
            Text("label", 80).Words(),
            Flag("usable"),
        ],
        Key = ["credential_hash", "account_id"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        Grants = "x.usable",
    };

    public static readonly Table PasskeyUse = new()
    {
        Name = "passkey_use",
        Step = 1,
        Columns = [Id("account_id"), Bytes("credential_hash", HashBytes), Number("counter", uint.MaxValue)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table BegunSession = new()
    {
        Name = "begun_session",
        Step = 8,
        Columns = [Id("account_id"), Number("began_at", long.MaxValue), Text("user_agent", 200).Code()],
        Owner = "account_id",
        Place = Place.Owner,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
    };

    public static readonly Table EndedSession = new()
    {
        Name = "ended_session",
        Step = 5,
        Columns = [Id("account_id"), Number("began_at", long.MaxValue)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        Grants = Table.Never,
    };

    public static readonly Table WrongPassword = new()
    {
        Name = "wrong_password",
        Step = 6,
        Columns = [Id("subject")],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
    };

    public static readonly Table SecondFactor = new()
    {
        Name = "second_factor",
        Step = 8,
        Columns = [Id("account_id"), Text("secret", 400).Code(), Text("recovery_hashes", 700).Code()],
        Key = ["account_id"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = "x.secret = '' OR EXISTS (SELECT 1 FROM second_factor e WHERE e.account_id = x.account_id AND e.id < x.id)",
    };

    public static readonly Table UsedCode = new()
    {
        Name = "used_code",
        Step = 8,
        Columns = [Text("code_hash", 64).Code()],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };
}
