using RaftAkka.Persistence.Mending;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>The event classes of a release, and what its upcaster makes of the one that it lacks.</summary>
/// <param name="Lacks">The class that the release cannot read or write.</param>
/// <param name="Upcaster">A method of its own for each schema, as each has its own code.</param>
/// <param name="Factor">An event of that class reads as so many deposits in one; 0 if it is dropped.</param>
internal sealed record Schema(Type Lacks, Func<UnreadableEvent, object?> Upcaster, int Factor)
{
    public static readonly Schema[] All =
    [
        new(typeof(FeeCharged), static _ => null, Factor: 0),
        new(typeof(BonusPaid), static _ => null, Factor: 0),
        new(typeof(BonusPaid), static old => old.As<Deposited>(), Factor: 1),
        new(typeof(BonusPaid), static old => new Deposited(3 * old.As<Deposited>().Amount), Factor: 3),
    ];

    public bool Has(Type type) => type.Namespace == typeof(Wallet).Namespace && type != Lacks;

    public object NewEvent(Random random) => random.Next(1, 10) is var amount && random.Next(2) == 0
        ? new Deposited(amount)
        : Lacks == typeof(FeeCharged) ? new BonusPaid(amount) : new FeeCharged(amount);

    /// <summary>The events as this release reads them.</summary>
    public IEnumerable<object> Read(IEnumerable<object> events) =>
        from stored in events
        where stored.GetType() != Lacks || Factor > 0
        select stored.GetType() == Lacks ? new Deposited(Factor * ((BonusPaid)stored).Amount) : stored;

    public override string ToString() => $"without {Lacks.Name} ({Factor})";
}

/// <summary>A release of the wallets' application.</summary>
/// <param name="Class">Has its <c>Apply</c>.</param>
/// <param name="Opening">Gives its initial state.</param>
/// <param name="Schema">Its event classes and its upcaster.</param>
internal sealed record WalletRelease(Type Class, Opening Opening, Schema Schema)
{
    public static readonly WalletRelease First = new(typeof(PlainWallet), new Opening(0), Schema.All[0]);

    private static readonly Type[] Classes =
        [typeof(PlainWallet), typeof(DoublingWallet), typeof(FeelessWallet), typeof(VersionedWallet)];

    /// <summary>A release that differs in at most one part.</summary>
    public WalletRelease Next(Random random) => random.Next(3) switch
    {
        0 => this with { Class = Classes[random.Next(Classes.Length)] },
        1 => this with { Opening = new Opening(random.Next(3)) },
        _ => this with { Schema = Schema.All[random.Next(Schema.All.Length)] },
    };

    /// <summary>What this release computes from the first event.</summary>
    public long BalanceAfter(IEnumerable<object> events) =>
        ((Wallet)Activator.CreateInstance(Class, Opening)!).Replay(Schema.Read(events));

    public override string ToString() => $"{Class.Name} from {Opening.Balance}, {Schema}";
}
