using System.Collections.Immutable;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>What the journal must have of the bank. A restore takes all of it back.</summary>
internal sealed record BankBooks
{
    public ImmutableDictionary<string, Ledger> Ledgers { get; init; } = [];

    /// <summary>In the order in which they were sent. Each carries 1.</summary>
    public ImmutableList<PendingCredit> Pending { get; init; } = [];

    /// <summary>The deposits, less the balances that erases have removed and the dropped credits.</summary>
    public long Money { get; init; }

    public Ledger this[string id] => Ledgers.GetValueOrDefault(id) ?? Ledger.Unused;

    public BankBooks With(string id, Ledger ledger) => this with { Ledgers = Ledgers.SetItem(id, ledger) };

    public BankBooks Without(PendingCredit credit) => this with { Pending = Pending.Remove(credit) };

    public PendingCredit? Find(string to, string key) => Pending.Find(one => one.To == to && one.Key == key);
}

/// <summary>One account, in all its lives.</summary>
internal sealed record Ledger
{
    public static readonly Ledger Unused = new();

    public Funds Funds { get; init; } = new(0);

    /// <summary>The number of its last event, in this life or an earlier one.</summary>
    public long LastNumber { get; init; }

    /// <summary>How many restores had happened at that event.</summary>
    public int Era { get; init; }

    public int Erases { get; init; }

    /// <summary>Whether a decision is stored since its last erase.</summary>
    public bool HasDecisions { get; init; }

    /// <summary>0 if its present life has no event.</summary>
    public long Version { get; init; }

    /// <summary>The owners' names that its present life has stored.</summary>
    public ImmutableHashSet<string> Names { get; init; } = [];

    /// <summary>The keys of the commands that have changed it.</summary>
    public ImmutableHashSet<string> Keys { get; init; } = [];

    /// <summary>Whether it has scheduled a reminder since its last erase.</summary>
    public bool HasReminder { get; init; }

    public bool IsErased => Erases > 0 && Version == 0;

    public Ledger Erased() => new() { LastNumber = LastNumber, Era = Era, Erases = Erases + 1, Keys = Keys };
}

/// <summary>A message in the journal.</summary>
internal sealed class PendingCredit(string to, string key, Credit credit)
{
    public string From => credit.From;

    public string To => to;

    public string Key => key;

    public Credit Credit => credit;

    public required EventHeaders Headers { get; init; }

    /// <summary>The chain of decisions behind it. An equal chain must give it the same key.</summary>
    public required string Cause { get; init; }

    public bool IsParked { get; set; }

    /// <summary>Whether an operator has retried it while it was parked.</summary>
    public bool IsReleased { get; set; }

    public override string ToString() => $"{key} to {to}";
}
