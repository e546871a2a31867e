using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Machine;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

// Only requests for a single key take microseconds, whatever the size of the store.
public sealed partial class KeyValueMachine : ILongRequests, IReadViews
{
    bool IReadViews.NeedsSweep => _state.History.HasTail || _state.Pins.Count > 0 || _watches.OwesProgress(_state)
        || CountsLeasesDown;

    // Clients of etcd expect a lease's remaining time to fall with each second.
    private bool CountsLeasesDown => _state is { Etcd: not null, Leases.Count: > 0 };

    /// <inheritdoc/>
    public bool IsLong(ReadOnlySpan<byte> request)
    {
        Guard.Remove(ref request);
        return request is [_, var kind, ..]
            && (RequestKind)kind is not (RequestKind.Put or RequestKind.Delete or RequestKind.SwapIfValue
                or RequestKind.SwapIfRevision or RequestKind.Get);
    }

    RequestCost IReadViews.CostOf(ReadOnlySpan<byte> request)
    {
        Guard.Remove(ref request);
        if (!Request.TryDecode(request, out var decoded)) return RequestCost.Short;

        return decoded.Kind switch
        {
            RequestKind.Range => OnViewIf(!RangeReads.IsShort(_state, decoded.Range!)),
            RequestKind.List => OnViewIf(!RangeReads.IsSmall(_state, KeyRange.Prefix(decoded.Key.ToArray()))),
            RequestKind.Watch => OnViewIf(decoded.Watch.Cursor.After >= 0 && WatchRead.IsLong(_state, decoded.Watch)),

            // Not by the size of its ranges: earlier commands of the batch may fill them.
            RequestKind.Transaction => OnViewIf(
                !TransactionRules.HasFewKeys(decoded.Transaction!) && !RangeReads.IsIndexed(_state, decoded.Transaction!)),
            RequestKind.Hash => RequestCost.LongOnView,
            RequestKind.Status => RequestCost.Short,
            RequestKind.RenewLeases when decoded.Lease is RenewLeases { Ids.Count: 1 } => RequestCost.Short,
            _ => RequestCost.Long,
        };

        static RequestCost OnViewIf(bool isLong) => isLong ? RequestCost.LongOnView : RequestCost.Short;
    }

    Func<ReadOnlyMemory<byte>> IReadViews.Capture(ReadOnlyMemory<byte> query) =>
        Unguard(ref query) is { } refusal ? () => refusal
        : Request.TryDecode(query.Span, out var request) ? Prepare(request, onView: true) : Malformed;

    void IReadViews.Sweep(TimeSpan elapsed)
    {
        _state.Tail.Sweep(elapsed);
        _state.Pins.Sweep(elapsed);
        if (CountsLeasesDown) _state.Leases.Sweep(elapsed);
        _watches.ReportProgress(_state);
    }
}
