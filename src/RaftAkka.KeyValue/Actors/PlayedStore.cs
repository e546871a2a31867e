using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Akka;
using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.AkkaInternals;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Actors;

/// <summary>Turns calls into messages to an actor: the reverse of <see cref="StoreClientActor"/>.</summary>
internal sealed class PlayedStore(IActorRef actor, Bytes? leasePrefix) : IKeyValueClient
{
    // The actor decides what a read returns.
    public IKeyValueClient WithReads(ReadConsistency consistency) => this;

    public IKeyValueClient WithLeasePrefix(ReadOnlyMemory<byte> prefix) =>
        new PlayedStore(actor, NullIfEmpty(prefix));

    public async Task<KeyValueEntry?> GetAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var got = await AskAsync<GetResult?>(new Get(key), timeout, cancellationToken).ConfigureAwait(false);
        return got?.Value is null
            ? null
            : new KeyValueEntry(got.Key.Memory, got.Value.Memory, got.KeyVersion);
    }

    public Task<KeyVersion> PutAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<KeyVersion>(new Put(key, value), timeout, cancellationToken);

    public Task<DeleteResult> DeleteAsync(
        ReadOnlyMemory<byte> key, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<DeleteResult>(new Delete(key), timeout, cancellationToken);

    public Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, byte[]? expected, ReadOnlyMemory<byte> value,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<CompareAndSwapResult>(new CompareAndSwap(key, expected, value), timeout, cancellationToken);

    public Task<CompareAndSwapResult> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, long expectedModRevision, ReadOnlyMemory<byte> value,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<CompareAndSwapResult>(
            new CompareAndSwap(key, expectedModRevision, value), timeout, cancellationToken);

    public Task<KeyValuePage> ListPageAsync(
        ReadOnlyMemory<byte> prefix, ReadOnlyMemory<byte> from, int limit,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<KeyValuePage>(new ListKeys(prefix, NullIfEmpty(from), limit), timeout, cancellationToken);

    public Task<TransactionResult> TransactAsync(
        Transaction transaction, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<TransactionResult>(transaction, timeout, cancellationToken);

    public Task<RangeResult> RangeAsync(
        RangeQuery query, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<RangeResult>(query, timeout, cancellationToken);

    public Task<long> CompactAsync(long revision, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<long>(new CompactStore(revision), timeout, cancellationToken);

    public Task ConfigureAsync(
        KeyValueSettings settings, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<Done>(new ConfigureStore(settings), timeout, cancellationToken);

    public Task<KeyValueStatus> StatusAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<KeyValueStatus>(new GetStoreStatus(), timeout, cancellationToken);

    public Task<LeaseId> GrantLeaseAsync(
        TimeSpan timeToLive, LeaseId id, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<LeaseId>(new LeaseGrant(timeToLive, id), timeout, cancellationToken);

    public Task<IReadOnlyList<LeaseId>> RenewLeasesAsync(
        IReadOnlyCollection<LeaseId> leases, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<LeaseId>>(new LeaseRenew([.. leases]), timeout, cancellationToken);

    public Task<DeleteResult> RevokeLeaseAsync(
        LeaseId lease, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<DeleteResult>(new LeaseRevoke(lease), timeout, cancellationToken);

    public Task<LeaseDetails?> GetLeaseAsync(
        LeaseId lease, ReadOnlyMemory<byte> afterKey,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<LeaseDetails?>(new LeaseGet(lease, NullIfEmpty(afterKey)), timeout, cancellationToken);

    public Task<IReadOnlyList<LeaseInfo>> ListLeasesPageAsync(
        LeaseId after, TimeSpan? timeout, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<LeaseInfo>>(new LeaseList(after), timeout, cancellationToken);

    public async IAsyncEnumerable<RevisionChanges> WatchAsync(
        WatchQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var system = ActorAccess.SystemOf(actor);
        var inbox = Channel.CreateUnbounded<RevisionChanges>();
        var subscriber = system.ActorOf(Props.Create(() => new Subscriber(inbox)).WithDeploy(Deploy.Local));
        try
        {
            var request = new WatchKeys(query, subscriber);
            var started =
                await AskAsync<WatchStarted>(request, null, cancellationToken).ConfigureAwait(false);
            await foreach (var changes in inbox.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
            {
                yield return changes;
                started.Watch.Tell(WatchAck.Instance, subscriber);
            }
        }
        finally
        {
            system.Stop(subscriber);
        }
    }

    private static Bytes? NullIfEmpty(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? null : (Bytes)bytes;

    private async Task<T> AskAsync<T>(object request, TimeSpan? timeout, CancellationToken token)
    {
        if (request is LeaseMessage lease) request = lease with { LeasePrefix = leasePrefix };
        var call = new PlayedCall(request, typeof(T), StoreClientActor.OnlyReads(request));
        return (T)(await call.AskAsync(actor, timeout, token).ConfigureAwait(false))!;
    }

    private sealed class Subscriber(Channel<RevisionChanges> inbox) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case RevisionChanges changes: inbox.Writer.TryWrite(changes); break;
                case WatchEnded ended: inbox.Writer.TryComplete(ended.Cause); break;
                default: Unhandled(message); break;
            }
        }

        protected override void PostStop() => inbox.Writer.TryComplete();
    }
}
