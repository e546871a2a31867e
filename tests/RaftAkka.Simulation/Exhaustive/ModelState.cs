namespace RaftAkka.Simulation.Exhaustive;

/// <summary>A state of a <see cref="RaftModel"/>.</summary>
/// <param name="Servers">The servers.</param>
/// <param name="Committed">All entries that any leader has committed.</param>
/// <param name="Elected">The log with which the latest leader began its term.</param>
/// <param name="Faults">The number of faults so far.</param>
internal sealed record ModelState(
    Row<ModelServer> Servers, ModelLog Committed, ModelLog Elected, int Faults)
{
    public ModelState With(ModelServer server) => this with { Servers = Servers.With(server.Slot, server) };

    public ModelState AfterFault(ModelServer server) => With(server) with { Faults = Faults + 1 };

    public override string ToString() => $"{Servers} | committed {Committed}";
}

/// <summary>A server of a <see cref="RaftModel"/>.</summary>
internal sealed record ModelServer(ServerId Id, DiskId Disk, ModelLog Log)
{
    public Term Term { get; init; }

    public ServerId? Vote { get; init; }

    /// <summary>The last term that the server has led since its start.</summary>
    public Term Led { get; init; }

    /// <summary>A leader's commit index; 0 until it has committed an entry of its term.</summary>
    public int Commit { get; init; }

    /// <summary>What a leader has heard. It still counts after a follower has lost the entries.</summary>
    public Acknowledgements Acknowledged { get; init; }

    public Term Doubt { get; init; }

    /// <summary>The log of the first leader that a doubtful server has heard since its start.</summary>
    public ModelLog? LeaderLog { get; init; }

    /// <summary>Whether the server cannot read its log, and so takes part in nothing.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>The disk id that a copied directory has reserved; unknown in any other directory.</summary>
    public DiskId CopiedReservation { get; init; }

    /// <summary>Whether a server at this address has ever lost entries.</summary>
    public bool HasLost { get; init; }

    public int Slot => Row.Slot(Id);

    public bool Leads => Led != Term.Zero && Led == Term;

    /// <summary>Whether it leads, and knows that its members are committed and not joint.</summary>
    public bool IsSettled => Leads && Commit >= Log.History.LatestIndex.Value && !Log.Members.IsJoint;

    public ModelServer In(Term term) =>
        term > Term ? this with { Term = term, Vote = null, Commit = 0, Acknowledged = default } : this;

    public override string ToString() => IsDamaged
        ? $"{Id} damaged"
        : $"{Id} {(Leads ? "leads" : "in")} {Term} {Log}{(Doubt == Term.Zero ? "" : $" doubt {Doubt}")}";
}

/// <summary>The last index that each slot has acknowledged, in one byte each.</summary>
internal readonly record struct Acknowledgements(long Bytes)
{
    public int this[int slot] => (byte)(Bytes >> (8 * slot));

    public Acknowledgements With(int slot, int index) =>
        new(Bytes + ((long)(index - this[slot]) << (8 * slot)));

    /// <summary>Forgets what can commit nothing more, so that fewer states differ.</summary>
    public Acknowledgements After(int commit)
    {
        var rest = this;
        for (var slot = 0; slot < sizeof(long); slot++)
            if (this[slot] <= commit) rest = rest.With(slot, 0);
        return rest;
    }
}
