using System.Diagnostics.CodeAnalysis;
using RaftAkka.Client;
using RaftAkka.Persistence.Copying;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Calls;

/// <summary>Sends the journal's requests. Calls beyond the client's limits queue in the client.</summary>
/// <param name="raft">The client.</param>
/// <param name="serverFailure">
/// Returns the embedded server's failure, if any, which is the real cause of later errors.
/// </param>
/// <param name="permit">Ends the pending commands when this node may no longer write.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle, and calls outlast it.")]
internal sealed class JournalClient(
    IRaftClient raft, Func<Exception?>? serverFailure = null, ISendPermit? permit = null)
{
    // Limits concurrent large commands, which keeps the wait of other commands short. A command's timeout
    // starts only when it is admitted.
    private const int LargeBytes = 64 * 1024;
    private const int LargeCallsMax = 8;

    private readonly Queueing _writes =
        Queueing.BeforeTimeout with { CancelsOnlyUnsent = true, Permit = permit };

    private readonly SemaphoreSlim _largePlaces = new(LargeCallsMax);
    private volatile bool _hasStrictRules;

    public ReadAhead ReadAhead { get; } = new();

    public DeleteGuard Deletes { get; } = new();

    /// <summary>Returns why this process must not send a request now; null if it may.</summary>
    public Func<JournalRequest, string?> Refusal { get; init; } = _ => null;

    /// <summary>
    /// Set for the application's client. Every request except a ping waits until the catalog admits the
    /// release, so no part of a refused release reads or writes anything.
    /// </summary>
    public ReleaseGate? Release { get; init; }

    /// <summary>
    /// How long a call waits for the release to be admitted or refused, once the journal has answered.
    /// </summary>
    public TimeSpan VerdictTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Waits until the catalog admits or refuses the release, or a reader that has its own gate.
    /// </summary>
    /// <exception cref="ReleaseRefusedException">The release or the reader is refused.</exception>
    /// <exception cref="QueryFailedException">There is no verdict; the message says why.</exception>
    public async Task PassAsync(ReleaseGate? gate, CancellationToken token)
    {
        if (gate is null || gate.Admitted.IsCompleted) return;

        // Ping first. If the journal is unreachable, the gate would only time out, whereas the ping reports
        // the cause.
        if (gate.Refusal is null) await QueryAsync(new PingJournal(), token).ConfigureAwait(false);
        await gate.WaitAsync(VerdictTimeout, token).ConfigureAwait(false);
    }

    /// <exception cref="CommandNotAppliedException">A command has a <see cref="Refusal"/>.</exception>
    /// <exception cref="InvalidOperationException">A query has a refusal.</exception>
    public void RefuseUnlessAllowed(JournalRequest request)
    {
        if (Refusal(request) is not { } reason) return;

        throw request is JournalCommand
            ? new CommandNotAppliedException(reason) { Kind = FailureKind.Permanent }
            : new InvalidOperationException(reason);
    }

    /// <param name="command">The request.</param>
    /// <param name="token">
    /// Cancels only an unsent command, because the id's next call must see the outcome of a sent one.
    /// </param>
    public Task<JournalReply> ExecuteAsync(JournalCommand command, CancellationToken token)
    {
        if (command is not ActorCommand own) return SendAsync(command, actor: null, token);

        var actor = ActorHistory.Of(this, own.Id.Span);
        return actor?.Offset is null ? SendAsync(own, actor, token) : actor.ExecuteAsync(own, token);
    }

    /// <exception cref="EventsLostException">The query has a position that the journal has lost.</exception>
    public Task<TAnswer> QueryAsync<TAnswer>(JournalQuery<TAnswer> query, CancellationToken token) =>
        AskAsync(
            query, bytes => Queueing.BeforeTimeout.RunAsync(() => raft.QueryAsync(bytes, null, token)),
            token);

    /// <summary>
    /// Long-polls for changes. Polls are linearizable, so no server replies from a state older than the
    /// query's position.
    /// </summary>
    /// <exception cref="EventsLostException">The query has a position that the journal has lost.</exception>
    public Task<TAnswer> PollAsync<TAnswer>(JournalQuery<TAnswer> query, CancellationToken token) =>
        AskAsync(query, bytes => raft.LongPollAsync(bytes, ReadConsistency.Linearizable, token), token);

    /// <summary>Reads the gaps that restores and forced recoveries have left in the offsets.</summary>
    /// <param name="token">Ends the wait.</param>
    /// <param name="id">An id that the client may read; needed if its role is limited to some ids.</param>
    public Task<Gaps> GapsAsync(CancellationToken token, byte[]? id = null) =>
        QueryAsync(new ReadGaps(id), token);

    /// <summary>
    /// Reads a page of events. If they are the calling actor's, uses and updates its history.
    /// </summary>
    public async Task<Page> ReadAsync(
        Source source, byte[] name, long after, long to, CancellationToken token, long? knownOffset = null)
    {
        var actor = ActorHistory.Of(this, name);
        var read = new ReadPage(source, name, after, to) { KnownOffset = knownOffset ?? actor?.Offset };
        var page = await QueryAsync(read, token).ConfigureAwait(false);
        actor?.OnRead(this, page);
        return page;
    }

    /// <summary>
    /// Switches the journal to the rules of feature level 2. Until this command, a journal keeps the earlier
    /// rules, so that its old log entries replay to the same state.
    /// </summary>
    public async Task AdoptRulesAsync(CancellationToken token)
    {
        try
        {
            await SendAsync(new AdoptRules(), actor: null, token).ConfigureAwait(false);
            _hasStrictRules = true;
        }
        catch (OutcomeUnknownException e)
        {
            throw new CommandNotAppliedException(
                "The command was not sent, because the servers did not confirm the step before it. "
                + "Try again.", e);
        }
    }

    /// <summary>
    /// As <see cref="AdoptRulesAsync"/>, for a command that also works under the earlier rules.
    /// </summary>
    /// <returns>
    /// False if the command is rejected, e.g. by a 0.8.0 leader that has not heard from every member.
    /// </returns>
    public async Task<bool> TryAdoptRulesAsync(CancellationToken token)
    {
        try
        {
            await AdoptRulesAsync(token).ConfigureAwait(false);
            return true;
        }
        catch (RaftClientException e) when (e.Kind == FailureKind.Permanent)
        {
            return false;
        }
    }

    private static bool NeedsStrictRules(JournalCommand command, ActorHistory? actor) => command switch
    {
        ContinueErasing => true,

        // The import's source, or a 0.3.0 client, may have left a snapshot that is ahead of its id's events.
        EndImport => true,
        StoreOffset store => store.Effects.Any(effect => effect is EmitEvent),
        WriteEvents => actor?.MayHaveSkippedSnapshot == true,

        ChangeReminders change => ReminderEdit.ReadAll(change.Edits.Span).Exists(edit => edit.Schedules),
        _ => false,
    };

    private static Exception Explain(RaftClientException failed, Exception cause)
    {
        var message = $"The journal's embedded server has failed: {cause.Message.TrimEnd('.')}. It stays "
            + "down until the application starts again.";
        return failed is OutcomeUnknownException
            ? new OutcomeUnknownException($"{message} The write may be stored or not.", cause)
            : new InvalidOperationException(message, cause);
    }

    /// <summary>Sends a command unchanged, without adding the actor's known offset.</summary>
    /// <remarks>
    /// <see cref="EventWriter"/> inlines these steps, to save one async state machine per write.
    /// </remarks>
    public async Task<JournalReply> SendAsync(
        JournalCommand command, ActorHistory? actor, CancellationToken token)
    {
        await PrepareAsync(command, actor, token).ConfigureAwait(false);
        var sent = SubmitAsync(command, token);
        await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ReplyTo(command, sent);
    }

    /// <summary>Completes when the command may be submitted, which is usually at once.</summary>
    public async Task PrepareAsync(JournalCommand command, ActorHistory? actor, CancellationToken token)
    {
        RefuseUnlessAllowed(command);
        try
        {
            await PassAsync(Release, token).ConfigureAwait(false);
            if (Release?.Holding is [_, ..] later)
                await AwaitVerdictsAsync(later, token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is QueryFailedException or ReleaseRefusedException)
        {
            var kind = (e as QueryFailedException)?.Kind ?? FailureKind.Permanent;
            throw new CommandNotAppliedException($"The request was not sent. {e.Message}", e) { Kind = kind };
        }

        if (command is DeleteEvents) await Deletes.WaitAsync(token).ConfigureAwait(false);
        if (!_hasStrictRules && NeedsStrictRules(command, actor))
            await TryAdoptRulesAsync(token).ConfigureAwait(false);
    }

    /// <summary>
    /// Submits a prepared command. Always pass the completed task to <see cref="ReplyTo"/>.
    /// </summary>
    public Task<ReadOnlyMemory<byte>> SubmitAsync(JournalCommand command, CancellationToken token)
    {
        var bytes = command.Encode();
        return bytes.Length > LargeBytes ? QueueLargeAsync(bytes, token) : QueueAsync(bytes, token);
    }

    /// <summary>Returns the reply of a completed command, or throws its failure.</summary>
    public JournalReply ReplyTo(JournalCommand command, Task<ReadOnlyMemory<byte>> ended)
    {
        try
        {
            var reply = ReplyCodec.Decode(command, ended.GetAwaiter().GetResult());

            // A restore may have brought the old rules back. It invalidates all slice claims and actor
            // histories, so one of these replies follows it.
            if (reply is HistoryLost or SlicesClaimed) _hasStrictRules = false;
            return reply;
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
        catch (CommandNotAppliedException e)
            when (command is DeleteEvents && e.Kind == FailureKind.DiskReserved)
        {
            var message = $"{e.Message} A delete needs room on the disks if a view reads its id, because the "
                + "journal then keeps the events. An erase of the id needs none.";
            throw new CommandNotAppliedException(message, e) { Kind = e.Kind };
        }
        finally
        {
            ReadAhead.Drop(command.Scope.Span);
        }
    }

    private async Task AwaitVerdictsAsync(IEnumerable<ReleaseGate> parts, CancellationToken token)
    {
        foreach (var gate in parts)
        {
            try
            {
                await PassAsync(gate, token).ConfigureAwait(false);
            }
            catch (ReleaseRefusedException)
            {
                // Only the refused part stays stopped, so the command proceeds.
            }
        }
    }

    private async Task<ReadOnlyMemory<byte>> QueueLargeAsync(byte[] command, CancellationToken token)
    {
        await _largePlaces.WaitAsync(token).ConfigureAwait(false);
        try
        {
            return await QueueAsync(command, token).ConfigureAwait(false);
        }
        finally
        {
            _largePlaces.Release();
        }
    }

    private Task<ReadOnlyMemory<byte>> QueueAsync(byte[] command, CancellationToken token)
    {
        try
        {
            using (_writes.Enter()) return raft.ExecuteAsync(command, null, token);
        }
        catch (Exception e)
        {
            return Task.FromException<ReadOnlyMemory<byte>>(e);
        }
    }

    private async Task<TAnswer> AskAsync<TAnswer>(
        JournalQuery<TAnswer> query, Func<byte[], Task<ReadOnlyMemory<byte>>> send, CancellationToken token)
    {
        RefuseUnlessAllowed(query);
        if (query is not PingJournal) await PassAsync(Release, token).ConfigureAwait(false);
        try
        {
            return AnswerCodec.Decode(query, await send(query.Encode()).ConfigureAwait(false));
        }
        catch (RaftClientException e) when (serverFailure?.Invoke() is { } cause)
        {
            throw Explain(e, cause);
        }
        catch (QueryFailedException e) when (e.IsFinal && query is IPositionedQuery positioned)
        {
            // A failed query has no error code, so read the gaps to find out whether data loss caused it.
            var gaps = await GapsAsync(token, query.Scope.ToArray()).ConfigureAwait(false);
            if (positioned.LostIn(gaps) is { } gap) throw new EventsLostException(gap);

            throw;
        }
    }
}
