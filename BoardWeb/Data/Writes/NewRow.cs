using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>A row to insert. The writer adds the origin (<c>node</c>).</summary>
/// <param name="Id">Created by the writer, so that the ids of a node increase in the order of their commits.</param>
public abstract record NewRow(Guid Id)
{
    /// <summary>The table and its columns, in the order of <see cref="Values"/>, without <c>id</c> and <c>node</c>.</summary>
    public abstract (string Table, string[] Columns) Shape { get; }

    public abstract object?[] Values { get; }

    /// <summary>The row has its original id and may already exist (<see cref="ImportedRow"/>).</summary>
    public virtual bool IsImported => false;

    /// <summary>The approximate size in the network packet, in bytes.</summary>
    public virtual int Size => 200;

    /// <summary>The topic of a new post; null for other rows.</summary>
    public virtual Guid? PostedIn => null;
}

public sealed record NewRing(Guid Id, string Name) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("ring", ["name"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Name];
}

public sealed record NewAccount(Guid Id, string Name, string NameKey) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("account", ["name", "name_key"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Name, NameKey];
}

/// <param name="PasswordHash">Empty if the password was removed.</param>
public sealed record NewLoginKey(Guid Id, Guid Account, string PasswordHash) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("login_key", ["account_id", "password_hash"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), PasswordHash];
}

/// <param name="Began">The start of the session, as in its cookie.</param>
public sealed record NewEndedSession(Guid Id, Guid Account, DateTimeOffset Began) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = (BoardSchema.EndedSession, ["account_id", "began_at"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), Began.ToUnixTimeMilliseconds()];
}

public sealed record NewApiToken(Guid Id, Guid Account, byte[] TokenHash, string Label, bool Unlimited) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("api_token", ["account_id", "token_hash", "label", "unlimited"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), TokenHash, Label, Unlimited];
}

/// <param name="Scopes">Separated by spaces; empty if the token was revoked.</param>
public sealed record NewApiTokenGrant(Guid Id, Guid Token, string Scopes) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("api_token_grant", ["token_id", "scopes"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Token), Scopes];
}

/// <param name="Linked">False if the login was unlinked.</param>
public sealed record NewExternalLogin(Guid Id, Guid Account, string Provider, byte[] SubjectHash, bool Linked) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("external_login", ["account_id", "provider", "subject_hash", "linked"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), Provider, SubjectHash, Linked];
}

/// <param name="Usable">False if the passkey was removed.</param>
public sealed record NewPasskey(
    Guid Id,
    Guid Account,
    byte[] CredentialHash,
    byte[] Credential,
    byte[] PublicKey,
    string Label,
    bool Usable
) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = (
        "passkey",
        ["account_id", "credential_hash", "credential", "public_key", "label", "usable"]
    );

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), CredentialHash, Credential, PublicKey, Label, Usable];

    // Escaping can double the size of binary values.
    public override int Size => 400 + (Credential.Length + PublicKey.Length) * 2;
}

/// <param name="Counter">The signature counter of the device.</param>
public sealed record NewPasskeyUse(Guid Id, Guid Account, byte[] CredentialHash, uint Counter) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("passkey_use", ["account_id", "credential_hash", "counter"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Account), CredentialHash, Counter];
}

public sealed record NewChannel(Guid Id, Guid Author, string Slug, string Title) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("channel", ["author_id", "slug", "title"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Author), Slug, Title];
}

/// <param name="Kind">One of <see cref="RevisionKind"/>. New texts are checked and written by <c>Posting</c>.</param>
/// <param name="Body">If the post was moved, the id of the other post; for an edit a text that was published before; or null.</param>
public sealed record NewPostRevision(Guid Id, Guid Post, Guid Author, string Kind, string Reason, string? Body = null) : NewRow(Id)
{
    /// <summary>Also used by edits, because rows of one table are inserted together.</summary>
    public static readonly (string, string[]) TheShape = ("post_revision", ["post_id", "author_id", "kind", "body", "reason"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Post), Uuid7.ToBytes(Author), Kind, Body, Reason];

    public override int Size => 300 + ((Body?.Length ?? 0) + Reason.Length) * 3;
}

/// <param name="Kind">One of <c>ReactionKind.All</c>.</param>
/// <param name="Given">False if the reaction was removed.</param>
public sealed record NewReaction(Guid Id, Guid Post, Guid Author, string Kind, bool Given) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("reaction", ["post_id", "author_id", "kind", "given"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Post), Uuid7.ToBytes(Author), Kind, Given];
}

/// <param name="Property">One of <see cref="DecisionProperty"/>.</param>
public sealed record NewDecision(Guid Id, Guid Subject, string Property, string Value, Guid Author, string Reason) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("decision", ["subject_id", "property", "value", "author_id", "reason"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Subject), Property, Value, Uuid7.ToBytes(Author), Reason];

    public override int Size => 300 + (Value.Length + Reason.Length) * 3;
}

public sealed record NewReport(Guid Id, Guid Post, Guid Author, string Reason) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("report", ["post_id", "author_id", "reason"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Post), Uuid7.ToBytes(Author), Reason];

    public override int Size => 300 + Reason.Length * 3;
}

/// <summary>A change of the participants of a private conversation. The latest row of a topic and an account is valid.</summary>
/// <param name="Account">An account, or <see cref="Conversations.Moderators"/>.</param>
/// <param name="Present">False if the account has left.</param>
/// <param name="Author">Who made the change.</param>
public sealed record NewParticipant(Guid Id, Guid Topic, Guid Account, bool Present, Guid Author) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("participant", ["topic_id", "account_id", "present", "author_id"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Uuid7.ToBytes(Topic), Uuid7.ToBytes(Account), Present, Uuid7.ToBytes(Author)];
}

public sealed record NewProtectionKey(Guid Id, string Name, string Xml) : NewRow(Id)
{
    private static readonly (string, string[]) TheShape = ("data_protection_key", ["name", "xml"]);

    public override (string, string[]) Shape => TheShape;

    public override object?[] Values => [Name, Xml];
}
