using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The proposals that share one write. Each starts from the state that the previous one produced.
/// </summary>
internal sealed class DecisionBatch(CommittedState before)
{
    private readonly List<(Work Work, Proposal Proposal)> _all = new(1);
    private int _bytes;
    private int _changes;
    private bool _hasHeaders;
    private byte[]? _repeated;

    public CommittedState Before => before;

    public CommittedState State => _all is [.., var last] ? last.Proposal.After : before;

    public int Count => _all.Count;

    public bool NeedsWrite => _bytes > 0;

    public bool HasFailures { get; private set; }

    /// <summary>Whether the last decision erases the aggregate, so that no other may follow it.</summary>
    public bool Erases => _all is [.., { Proposal.Erases: not null }];

    public IEnumerable<Work> Works => _all.Select(one => one.Work);

    /// <summary>
    /// Whether a message must be left out of this batch, because an earlier message from its sender has
    /// failed, or because an earlier decision cancels or replaces it.
    /// </summary>
    public bool Excludes(PendingMessage message) => _all.Exists(earlier => earlier.Proposal.Bytes is []
        ? (earlier.Work as PendingMessage)?.Sender == message.Sender
        : earlier.Proposal.Changes.Any(change =>
            change.Key == message.Stored.Key && change.Target.Recipient == message.Stored.Recipient));

    /// <returns>False if the write is full. The first proposal always fits.</returns>
    public bool TryAdd(Work work, Proposal proposal)
    {
        var (bytes, changes) = (_bytes + proposal.Bytes.Length, _changes + proposal.Changes.Count);
        if ((NeedsWrite && bytes > JournalLimits.WriteBytesMax) || changes > JournalLimits.ReminderEditsMax
            || proposal.After.NextNumber - before.NextNumber > JournalLimits.WriteEventsMax)
            return false;

        _hasHeaders |= proposal is ProposalWithHeaders;
        _repeated ??= (proposal as ProposalWithHeaders)?.Repeated;
        _all.Add((work, proposal));
        (_bytes, _changes) = (bytes, changes);
        HasFailures |= proposal.Bytes is [];
        return true;
    }

    public StoreDecisions ToWrite(byte[] name, TimeSpan retention)
    {
        var decisions = _all is [var only] ? only.Proposal.Bytes : Concatenate();
        var write = new StoreDecisions(name, before.Revision, before.Highest, decisions)
        {
            KnownOffset = before.KnownOffset,
            Retention = retention.Ticks,
            Floor = before.Numbering.Floor > before.Highest ? before.Numbering.Floor : 0,
            HasLanes = _all.Exists(static one => one.Proposal.HasLanes),
        };
        if (_repeated is not null) write = new StoreLargeDecision(write, _repeated);
        else if (_hasHeaders) write = new StoreDecisionsWithHeaders(write);
        return Erases ? new StoreAndErase(write, _all[^1].Proposal.Erases!) : write;
    }

    /// <summary>
    /// The outcomes that apply once the journal has confirmed the initial state and stored the decisions.
    /// </summary>
    public IEnumerable<(Work, Outcome)> Proposed =>
        _all.Select(static one => (one.Work, one.Proposal.Outcome));

    /// <summary>
    /// The work that is part of the write. Work whose handler threw is left out, so a failed write does not
    /// affect it.
    /// </summary>
    public IEnumerable<Work> Written =>
        _all.Where(static one => one.Proposal.Bytes is not []).Select(static one => one.Work);

    private byte[] Concatenate()
    {
        using var bytes = new Packer(_bytes);
        foreach (var (_, proposal) in _all) bytes.Raw(proposal.Bytes);
        return bytes.ToArray();
    }
}
