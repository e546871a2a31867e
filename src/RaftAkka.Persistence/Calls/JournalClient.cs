using System.Diagnostics.CodeAnalysis;
using RaftAkka.Client;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the journal's requests. Calls beyond the client's limits queue in the client.</summary>
/// <param name="raft">The client.</param>
/// <param name="serverFailure">
/// Why the only server has failed, which is the real cause of later errors.
/// </param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls outlast it.")]
internal sealed class JournalClient(IRaftClient raft, Func<Exception?>? serverFailure = null)
{
    // A command's timeout begins when it is admitted. Few large ones keep the wait of all others short.
    private const int LargeBytes = 64 * 1024;
    private const int LargeCallsMax = 8;

    private static readonly Queueing Writes = Queueing.BeforeTimeout with { CancelsOnlyUnsent = true };

    private readonly SemaphoreSlim _largePlaces = new(LargeCallsMax);

    public ReadAhead ReadAhead { get; } = new();

    /// <param name="command">The request.</param>
    /// <param name="token">Only ends an unsent call: the next call of an id must see the outcome.</param>
    public Task<Result> ExecuteAsync(byte[] command, CancellationToken token) =>
        ActorHistory.Of(this, JournalCall.Decode(command)) is { } actor
            ? actor.ExecuteAsync(command, stamped => SendAsync(stamped, token))
            : SendAsync(command, token);

    private async Task<Result> SendAsync(byte[] command, CancellationToken token)
    {
        var isLarge = command.Length > LargeBytes;
        if (isLarge) await _largePlaces.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var sent = Writes.RunAsync(() => raft.ExecuteAsync(command, null, token));
            return Result.Decode((await sent.ConfigureAwait(false)).Span);
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
        finally
        {
            ReadAhead.Drop(JournalCall.Decode(command).Name);
            if (isLarge) _largePlaces.Release();
        }
    }

    /// <exception cref="EventsLostException">The query has a position that the journal has lost.</exception>
    public Task<ReadOnlyMemory<byte>> QueryAsync(byte[] query, CancellationToken token) =>
        NameLossAsync(query, AskAsync(query, token), token);

    /// <summary>Reads the gaps. Servers of 0.2.0 have none, and do not tell their end.</summary>
    /// <param name="token">Ends the wait.</param>
    /// <param name="id">An id that the client may read, if its role is limited to some.</param>
    public async Task<Gaps> GapsAsync(CancellationToken token, byte[]? id = null)
    {
        try
        {
            var query = new JournalCall(CallKind.Gaps, id).Encode();
            return Gaps.Decode((await AskAsync(query, token).ConfigureAwait(false)).Span);
        }
        catch (QueryFailedException e) when (e.Message.Contains("has format 2", StringComparison.Ordinal))
        {
            return new Gaps(0, 0, []);
        }
        catch (NotPermittedException) when (id is not null)
        {
            // A server of 0.2.0 cannot see that this query stays within the ids of the client's role.
            return new Gaps(0, 0, []);
        }
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(byte[] query, CancellationToken token)
    {
        try
        {
            return await Queueing.BeforeTimeout.RunAsync(() => raft.QueryAsync(query, null, token))
                .ConfigureAwait(false);
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
    }

    public async Task<Page> ReadAsync(
        Source source, byte[] name, long after, long to, CancellationToken token, long? knownOffset = null)
    {
        var read = new JournalCall(CallKind.Read, name) { Source = source, From = after, To = to };
        var actor = ActorHistory.Of(this, read);
        var query = (knownOffset ?? actor?.Offset) is { } known
            ? KnownOffset.Encode(read, known)
            : read.Encode();
        var page = Page.Decode(await QueryAsync(query, token).ConfigureAwait(false));
        actor?.OnRead(this, page);
        return page;
    }

    /// <summary>
    /// Waits for news. Polls are linearizable, so no server answers from behind the position.
    /// </summary>
    public async Task<Page> PollAsync(Source source, byte[] name, long after, CancellationToken token)
    {
        var query = new JournalCall(CallKind.Poll, name) { Source = source, From = after }.Encode();
        return Page.Decode(await PollAsync(query, token).ConfigureAwait(false));
    }

    public async Task<ReadOnlyMemory<byte>> PollAsync(byte[] query, CancellationToken token)
    {
        try
        {
            var poll = raft.LongPollAsync(query, ReadConsistency.Linearizable, token);
            return await NameLossAsync(query, poll, token).ConfigureAwait(false);
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
    }

    // The server fails such a query, so that clients of 0.2.0 get the error, too.
    private async Task<ReadOnlyMemory<byte>> NameLossAsync(
        byte[] query, Task<ReadOnlyMemory<byte>> answer, CancellationToken token)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (QueryFailedException e) when (e.Message.Contains(Gap.Cause, StringComparison.Ordinal))
        {
            var gaps = await GapsAsync(token, JournalCall.Decode(query).Name.ToArray()).ConfigureAwait(false);
            if (gaps.SeenBy(JournalCall.Decode(query)) is { } gap) throw new EventsLostException(gap);

            throw;
        }
    }

    private static Exception Explain(RaftClientException failed, Exception cause)
    {
        var message = $"The journal's embedded server has failed: {cause.Message.TrimEnd('.')}. It stays "
            + "down until the application starts again.";
        return failed is OutcomeUnknownException
            ? new OutcomeUnknownException($"{message} The write may be stored or not.", cause)
            : new InvalidOperationException(message, cause);
    }
}
