using System.Runtime.CompilerServices;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Bugs of the key-value store. All servers have them alike, so the servers still agree.</summary>
internal sealed class WrongStores(Func<KeyValueMachine, IStateMachine> wrap) : Breakage
{
    public static Breakage CompactionEatsDelete() => new WrongStores(store => new LostDeletes(store));

    public static Breakage CompareSeesOwnWrites() => new WrongStores(store => new LateCompares(store));

    public static Breakage LeaseExpiresEarly() => new WrongStores(store => new EarlyStarts(store));

    public static Breakage MemoryLimitIgnored() => new WrongStores(store => new IgnoredLeader(store, LeaderCommandKind.LimitMemory));

    public static Breakage TokensRepeat() => new WrongStores(store => new IgnoredLeader(store, LeaderCommandKind.SkipRevisions));

    public static Breakage RevisionUsedTwice() => new WrongStores(store => new UncountedRevocations(store));

    public static Breakage WatchSkipsAfterInstall() => new WrongStores(store => new SkippedHistory(store));

    public override IStateMachine Application(IStateMachine machine) => wrap((KeyValueMachine)machine);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_state")]
    private static extern ref KeyValueState StateOf(KeyValueMachine store);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Revision")]
    private static extern void SetRevision(KeyValueState state, long revision);

    private sealed class IgnoredLeader(KeyValueMachine store, LeaderCommandKind kind) : MachineDecorator(store)
    {
        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command) =>
            command.IsFromLeader && LeaderCommand.Decode(command.Body.Span)?.Kind == kind ? default : base.Apply(command);
    }

    // A lease's time starts with the tick before its renewal.
    private sealed class EarlyStarts(KeyValueMachine store) : MachineDecorator(store)
    {
        public override void Tick(TimeSpan elapsed, DateTimeOffset time)
        {
            base.Tick(TimeSpan.Zero, time);
            base.Tick(elapsed, time);
        }
    }

    // The deletes of a revoked lease share their revision with the next change.
    private sealed class UncountedRevocations(KeyValueMachine store) : MachineDecorator(store)
    {
        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            var state = StateOf((KeyValueMachine)Inner);
            var (before, result) = (state.Revision, base.Apply(command));
            if (Request.KindOf(command.Body.Span) == RequestKind.RevokeLease) SetRevision(state, before);
            return result;
        }
    }

    // As in etcd's issue 18089: a watch that resumes at the compacted revision misses deletes.
    private sealed class LostDeletes(KeyValueMachine store) : MachineDecorator(store)
    {
        public override ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
        {
            if (Request.TryDecode(query.Span, out var request) && request.Watch is { Query.Only: null, Cursor.After: > 0 } watch
                && watch.Cursor.After == StateOf((KeyValueMachine)Inner).CompactedRevision)
                query = Request.Watching(watch with { Query = watch.Query with { Only = ChangeKind.Put } });
            return base.BeginPoll(query, wake);
        }
    }

    // Watches continue after a restored snapshot, and not in the history that it contains.
    private sealed class SkippedHistory(KeyValueMachine store) : MachineDecorator(store)
    {
        private long _restored;

        public override void Restore(Stream snapshot)
        {
            base.Restore(snapshot);
            _restored = ((KeyValueMachine)Inner).Revision;
        }

        public override ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake)
        {
            if (Request.TryDecode(query.Span, out var request) && request.Watch.Cursor.After < _restored)
                query = Request.Watching(request.Watch with { Cursor = new WatchCursor(_restored) });
            return base.BeginPoll(query, wake);
        }
    }

    // The conditions of a nested transaction see the operations before it, which run on a copy of the store for that.
    private sealed class LateCompares(KeyValueMachine store) : MachineDecorator(store)
    {
        private static readonly Condition Never = Condition.Compare("a", ConditionTarget.Version, Comparison.Less, 0);

        public override ReadOnlyMemory<byte> Apply(in CommittedCommand command) => base.Apply(
            Request.TryDecode(command.Body.Span, out var request) && request.Transaction is { } transaction
                ? command with { Body = Request.Transact(transaction with { Then = Decide(transaction.Then) }, request.Dialect) }
                : command);

        private Operation[] Decide(IReadOnlyList<Operation> branch) =>
        [
            .. branch.Select((operation, place) => operation is Operation.NestedOperation { Transaction: var nested }
                ? Operation.Run(nested with { If = HoldAfter(nested.If, [.. branch.Take(place)]) ? [] : [Never] })
                : operation),
        ];

        private bool HoldAfter(IReadOnlyList<Condition> conditions, Operation[] earlier)
        {
            using var snapshot = new MemoryStream();
            using (var source = CaptureSnapshot()) source.WriteTo(snapshot);
            snapshot.Position = 0;

            var copy = new KeyValueMachine();
            copy.Restore(snapshot);
            copy.Apply(new CommittedCommand
            {
                Body = Request.Transact(new Transaction { Then = earlier }, Dialect.Etcd), FeatureLevel = 1,
            });
            return ReplyReader.Transaction(copy.Query(Request.Transact(new Transaction { If = conditions })))!.Succeeded;
        }
    }
}
