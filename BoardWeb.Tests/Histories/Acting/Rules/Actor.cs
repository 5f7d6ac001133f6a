using Connect.BoardWeb.Tests.Histories.Model;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>Who acts, and what their standing, role and credential allow at one moment (docs/use/moderation.md,
/// docs/use/sign-in.md).</summary>
internal sealed class Actor
{
    private static readonly string[] AllScopes = ["read", "write", "moderate", "administer"];

    private readonly BoardState _state;
    private readonly bool _isConfirmed;

    /// <param name="credential">The row of a session, of a token, or of an account itself; null for a guest.</param>
    public Actor(BoardState state, Row? credential)
    {
        _state = state;
        Account = credential?[credential.Table == "account" ? "id" : "account_id"] ?? "";
        if (credential?.Table == "api_token")
        {
            var grant = Rows.With("api_token_grant", "token_id", credential["id"]).LastOrDefault();
            Scopes = grant is null ? AllScopes : [.. AllScopes.Intersect(grant["scopes"].Split(' '))];
            Giver = Rows.With("decision", "value", credential["id"])
                .FirstOrDefault(gift => gift["property"] is "token" or "program-token" && gift["author_id"] != Account)
                ?["author_id"];
            _isConfirmed = Rows.Decisions(Account, "token-confirmed").Any(confirmation => confirmation["value"] == credential["id"]);
        }
        if (credential is null || HasEnded(credential))
            Account = "nobody";
        else if (credential.Table == "document" && credential["body"].Contains("\"write\":true", StringComparison.Ordinal))
            (Account, Collection) = (credential["id"], credential["collection"].Split(':')[1]);
        Standing = state.StandingOf(Account);
        Role = state.IsMember(Account) ? state.RoleOf(Account) : "reader";
        if (Role == "administrator" && !Scopes.Contains("administer"))
            Role = "moderator";
        if (Role == "moderator" && !Scopes.Contains("moderate"))
            Role = "member";
    }

    public string Account { get; }

    public string Standing { get; }

    /// <summary>The role that counts with this standing and these scopes.</summary>
    public string Role { get; }

    public string[] Scopes { get; } = AllScopes;

    /// <summary>The administrator who made its token for this account.</summary>
    public string? Giver { get; }

    /// <summary>The collection in which its token can write, if the token belongs to no account.</summary>
    public string? Collection { get; }

    public bool IsDelegated => Giver is not null && Rows.With("login_key", "account_id", Account).Any();

    /// <summary>A delegated token has them only after the person has confirmed it.</summary>
    public bool HasConversations => !IsDelegated || _isConfirmed;

    /// <summary>It is the person themselves, with all scopes.</summary>
    public bool IsWhole => IsSignedIn && Giver is null && Scopes.Length == AllScopes.Length;

    /// <summary>It can change its own account, which needs no standing.</summary>
    public bool IsSignedIn => Standing != "guest" && Scopes is not ["read"];

    public bool Writes => IsSignedIn && Standing == "member";

    public bool IsStaff => Writes && Role is "moderator" or "administrator";

    public bool Administers => Writes && Role == "administrator";

    public Reader Reader => field ??= new(_state.NameOf(Account), [.. _state.ReaderOf(Account).Keys.Where(Counts)]);

    private StoredRows Rows => _state.Rows;

    public bool Owns(Row? row) => row is not null && _state.OwnerOf(row["author_id"]) == Account;

    public bool ModeratesChannel(string channel) =>
        IsStaff || (Writes && Scopes.Contains("moderate") && _state.ModeratorsOf(channel).Includes(Reader));

    /// <param name="row">A topic or a post.</param>
    public bool Sees(Row? row)
    {
        if (row is null)
            return false;
        var topic = _state.TopicOf(row);
        if (!(row.Table == "topic" ? _state.OfTopic(topic).Includes(Reader) : Sees(Rows.Find("topic", topic))))
            return false;
        var review = Rows.Decided(row["id"], "waits");
        var isOpen = !_state.IsHidden(topic) && (review == "" || Owns(row));
        return IsStaff || (!Rows.IsRemoved(row) && review != "staff" && (isOpen || ModeratesChannel(_state.ChannelOf(topic))));
    }

    /// <summary>Moderators of a channel do not judge their own posts, or their own topic while somebody else hides or locks it.</summary>
    /// <param name="row">A topic or a post.</param>
    public bool Moderates(Row? row)
    {
        if (row is null || !Sees(row) || !ModeratesChannel(_state.ChannelOf(_state.TopicOf(row))))
            return false;
        return IsStaff || !Owns(row) || (row.Table == "topic" && !IsSetByOther("hidden") && !IsSetByOther("locked"));

        bool IsSetByOther(string property) =>
            Rows.Decisions(row["id"], property).LastOrDefault() is { } last && last["value"] == "1" && !IsDerived(last) && !Owns(last);
    }

    public bool ManagesGroup(string group) => Administers || (Writes && _state.OwnsGroup(Account, group));

    public bool AddsToGroup(string group) => Administers || (ManagesGroup(group) && !_state.IsModeratingGroup(group));

    public bool Outranks(string account) => IsStaff && account != Account && (Administers || !_state.HasStaffRole(account));

    public override string ToString() =>
        $"{Standing}, {Role}{(Scopes.Length < AllScopes.Length ? $", scopes {string.Join(' ', Scopes)}" : "")}"
        + (Giver is null ? "" : $", given by {_state.NameOf(Giver)}");

    private bool Counts(string key)
    {
        var isStaff = Role is "moderator" or "administrator";
        if (!_state.IsConversation(key))
            return key != Reader.Staff || isStaff;
        return HasConversations || (isStaff && _state.AsMember(Sight.Moderators).Keys.Contains(key));
    }

    private bool HasEnded(Row credential) =>
        _state.StandingOf(Account) == "closed"
        || credential.Table switch
        {
            "api_token" => Scopes.Length == 0 || (Giver is { } giver && !Backs(giver)),
            "begun_session" => Rows.With("ended_session", "account_id", Account).Any(end => end["began_at"] == credential["began_at"])
                || Rows.Decisions(Account, "signed-out").Any(end => IsBefore(credential["id"], end["id"])),
            "document" => _state.Document(credential["collection"], credential["doc_key"]) is null
                || _state.IsExcluded(credential["author_id"]),
            _ => false,
        };

    private bool Backs(string giver) =>
        !_state.IsExcluded(giver) && (_state.RoleOf(giver) == "administrator" || !(IsDelegated || _state.HasStaffRole(Account)));
}
