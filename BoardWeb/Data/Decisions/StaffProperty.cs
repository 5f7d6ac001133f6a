using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Decisions on accounts that change no right. They record what staff did.</summary>
public static class StaffProperty
{
    /// <summary>A warning, whose text is the reason. The value is empty, or the <see cref="DecisionProperty.IdText"/> of an earlier
    /// warning that this decision withdraws.</summary>
    public const string Warned = StaffKinds.Warned;

    /// <summary>An administrator has seen its email address, or has found it by the address. The value is empty.</summary>
    public const string AddressShown = StaffKinds.AddressShown;

    /// <summary>It has searched for an address that nobody has; it has exported addresses. The value is empty.</summary>
    public const string AddressSearched = StaffKinds.AddressSearched,
        AddressesExported = StaffKinds.AddressesExported;

    /// <summary>It has begun an announcement, or has stopped one. The value is the new state. Subject and recipients are left out, because
    /// moderators read the log and a group can be hidden from them.</summary>
    public const string Announced = StaffKinds.Announced;
}
