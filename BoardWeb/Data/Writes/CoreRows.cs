using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Writes;

public sealed record NewRing(Guid Id, string Name) : NewRow(Id, CoreTables.Ring, [Name]);

public sealed record NewAccount(Guid Id, string Name, string NameKey) : NewRow(Id, CoreTables.Account, [Name, NameKey]);

/// <param name="PasswordHash">Empty if the password was removed.</param>
public sealed record NewLoginKey(Guid Id, Guid Account, string PasswordHash) : NewRow(Id, CoreTables.LoginKey, [Account, PasswordHash]);

/// <param name="Began">The start of the session, as in its cookie.</param>
public sealed record NewEndedSession(Guid Id, Guid Account, DateTimeOffset Began)
    : NewRow(Id, CoreTables.EndedSession, [Account, Began.ToUnixTimeMilliseconds()]);

public sealed record NewApiToken(Guid Id, Guid Account, byte[] TokenHash, string Label, bool Unlimited)
    : NewRow(Id, CoreTables.ApiToken, [Account, TokenHash, Label, Unlimited]);

/// <param name="Scopes">Separated by spaces; empty if the token was revoked.</param>
public sealed record NewApiTokenGrant(Guid Id, Guid Token, string Scopes) : NewRow(Id, CoreTables.ApiTokenGrant, [Token, Scopes]);

/// <param name="Linked">False if the login was unlinked.</param>
public sealed record NewExternalLogin(Guid Id, Guid Account, string Provider, byte[] SubjectHash, bool Linked)
    : NewRow(Id, CoreTables.ExternalLogin, [Account, Provider, SubjectHash, Linked]);

/// <param name="Usable">False if the passkey was removed.</param>
public sealed record NewPasskey(
    Guid Id,
    Guid Account,
    byte[] CredentialHash,
    byte[] Credential,
    byte[] PublicKey,
    string Label,
    bool Usable
) : NewRow(Id, CoreTables.Passkey, [Account, CredentialHash, Credential, PublicKey, Label, Usable]);

/// <param name="Counter">The signature counter of the device.</param>
public sealed record NewPasskeyUse(Guid Id, Guid Account, byte[] CredentialHash, uint Counter)
    : NewRow(Id, CoreTables.PasskeyUse, [Account, CredentialHash, Counter]);

public sealed record NewChannel(Guid Id, Guid Author, string Slug, string Title) : NewRow(Id, CoreTables.Channel, [Author, Slug, Title]);

/// <param name="Kind">One of <see cref="RevisionKind"/>. New texts are checked and written by <c>Posting</c>.</param>
/// <param name="Body">If the post was moved, the id of the other post; for an edit the text; or null.</param>
public sealed record NewPostRevision(Guid Id, Guid Post, Guid Author, string Kind, string Reason, string? Body = null)
    : NewRow(Id, CoreTables.PostRevision, [Post, Author, Kind, Body, Reason]);

/// <param name="Property">One of <see cref="DecisionProperty"/>.</param>
public sealed record NewDecision(Guid Id, Guid Subject, string Property, string Value, Guid Author, string Reason)
    : NewRow(Id, CoreTables.Decision, [Subject, Property, Value, Author, Reason]);

public sealed record NewReport(Guid Id, Guid Post, Guid Author, string Reason) : NewRow(Id, CoreTables.Report, [Post, Author, Reason]);

/// <summary>A change of the participants of a private conversation. The latest row of a topic and an account is valid.</summary>
/// <param name="Account">An account, or <see cref="Conversations.Moderators"/>.</param>
/// <param name="Present">False if the account has left.</param>
/// <param name="Author">Who made the change.</param>
public sealed record NewParticipant(Guid Id, Guid Topic, Guid Account, bool Present, Guid Author)
    : NewRow(Id, CoreTables.Participant, [Topic, Account, Present, Author]);

public sealed record NewProtectionKey(Guid Id, string Name, string Xml) : NewRow(Id, CoreTables.DataProtectionKey, [Name, Xml]);
