using System.Text.Json.Serialization;
using Connect.LoadTests.Posting;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>One fault and how the ring recovered. Times are in seconds from the start of the run.</summary>
public sealed record FaultResult
{
    public required int Number { get; init; }

    public required string Kind { get; init; }

    public required string Story { get; init; }

    /// <summary>When posting started.</summary>
    public required double LoadFrom { get; init; }

    public double Began { get; set; }

    /// <summary>When the repair started.</summary>
    [JsonPropertyName("mending")]
    public double RepairStarted { get; set; }

    /// <summary>When every daemon reported a healthy ring: all nodes alive with readers, closed and converged. Null if never.</summary>
    public double? Whole { get; set; }

    /// <summary>When all copies were equal and all acknowledged posts were found.</summary>
    public double? Checked { get; set; }

    /// <summary>Seconds from the start of the repair to a healthy ring.</summary>
    public double? HealSeconds => Whole - RepairStarted;

    /// <summary>How the load balancer treated the node that could not save posts; null if there was none.</summary>
    public TrafficLoss? Traffic { get; set; }

    /// <summary>What the ring said about the fault; null if it was not asked, because the fault was too short.</summary>
    public Diagnosis? Diagnosis { get; set; }

    /// <summary>Posts answered with 201.</summary>
    public int Acknowledged { get; set; }

    /// <summary>Posts answered with 201 although the answer reports no other copy.</summary>
    public int AcknowledgedAlone { get; set; }

    /// <summary>Posts answered with 202.</summary>
    public int Pending { get; set; }

    /// <summary>Posts whose client got no answer.</summary>
    public int Unknown { get; set; }

    /// <summary>Requests that failed and were sent again.</summary>
    public int FailedRequests { get; set; }

    /// <summary>The number of failures by HTTP status or client error.</summary>
    public IReadOnlyDictionary<string, int> Failures { get; set; } = new Dictionary<string, int>();

    /// <summary>Posts answered with 202 that were lost with a disk. This is allowed, and counted.</summary>
    public int PendingLost { get; set; }

    public IReadOnlyList<LedgerFault> Lost { get; set; } = [];

    public IReadOnlyList<LedgerFault> Doubled { get; set; } = [];

    /// <summary>Tables whose copies differ.</summary>
    public IReadOnlyList<string> Diverged { get; set; } = [];

    /// <summary>Rights that were revoked before, during and after the fault.</summary>
    public int Revoked { get; set; }

    /// <summary>Revoked rights that were in force, also those of earlier faults.</summary>
    public IReadOnlyList<string> Returned { get; set; } = [];

    /// <summary>Daemons and boards that ended without being killed.</summary>
    public List<string> Died { get; } = [];

    /// <summary>Whether the ring needed more than a start of the stopped processes.</summary>
    public bool ByOperator { get; set; }

    public IReadOnlyList<string> Notes { get; set; } = [];

    /// <summary>The violated guarantee; empty if there is none.</summary>
    public string Violation { get; set; } = "";
}
