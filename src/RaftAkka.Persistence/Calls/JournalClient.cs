using System.Diagnostics.CodeAnalysis;
using RaftAkka.Client;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the journal's requests. Calls beyond the client's limits wait here for a place.</summary>
/// <param name="raft">The client.</param>
/// <param name="callsMax">The number of open calls beyond which it refuses more.</param>
/// <param name="serverFailure">
/// Why the only server has failed, which is the real cause of later errors.
/// </param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores have no handles, and calls outlast it.")]
internal sealed class JournalClient(IRaftClient raft, int callsMax, Func<Exception?>? serverFailure = null)
{
    // A command's timeout begins when it has a place. Few large ones keep the wait of all others short.
    private const int LargeBytes = 64 * 1024;
    private const int LargeCallsMax = 8;

    // A quarter is left for calls that the client counts a moment longer than their callers. Queries have
    // their own places, because Akka gives a recovery less time than a burst of writes may take.
    private readonly SemaphoreSlim _commandPlaces = new(Math.Max(1, callsMax / 2));
    private readonly SemaphoreSlim _queryPlaces = new(Math.Max(1, callsMax / 4));
    private readonly SemaphoreSlim _largePlaces = new(LargeCallsMax);

    /// <param name="command">The request.</param>
    /// <param name="token">
    /// Only ends the wait for a place: the next call of an id must see the outcome.
    /// </param>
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
            await _commandPlaces.WaitAsync(token).ConfigureAwait(false);
            try
            {
                var result = await raft.ExecuteAsync(command, null, CancellationToken.None)
                    .ConfigureAwait(false);
                return Result.Decode(result.Span);
            }
            finally
            {
                _commandPlaces.Release();
            }
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
        finally
        {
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
    }

    private async Task<ReadOnlyMemory<byte>> AskAsync(byte[] query, CancellationToken token)
    {
        await _queryPlaces.WaitAsync(token).ConfigureAwait(false);
        try
        {
            // Not the token: the client would count a canceled call after its place is free.
            return await raft.QueryAsync(query, null, CancellationToken.None).ConfigureAwait(false);
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
        finally
        {
            _queryPlaces.Release();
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
        try
        {
            var poll = raft.LongPollAsync(query, ReadConsistency.Linearizable, token);
            return Page.Decode(await NameLossAsync(query, poll, token).ConfigureAwait(false));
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
