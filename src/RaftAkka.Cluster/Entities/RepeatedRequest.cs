using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Sends a command with an id until it has an outcome: again after a failure that can pass, and again if it
/// has no reply when a member is removed. A slow entity gets no repetitions, which would slow it further.
/// </summary>
/// <param name="request">The command, and its way.</param>
/// <param name="id">Its id.</param>
/// <param name="nextRemoval">Gives <see cref="MemberRemovals.Next"/>.</param>
/// <param name="pause">Waits for a time.</param>
internal sealed class RepeatedRequest(
    EntityRequest request, EntityCommandId id, Func<Task> nextRemoval,
    Func<TimeSpan, CancellationToken, Task> pause)
{
    private const double PauseGrowth = 1.5;
    private const double SilenceGrowth = 3;

    private readonly List<Task<object>> _attempts = [];
    private readonly List<Task<object>> _open = [];
    private TimeSpan _pause = TimeSpan.FromMilliseconds(50);
    private TimeSpan _silence = TimeSpan.FromSeconds(2);
    private EntityException? _lastFailure;
    private bool _mayBeStored;

    /// <summary>Whether the entity has said that an earlier run of the command is stored.</summary>
    public bool IsRepetition { get; private set; }

    /// <param name="timeout">As for <c>Ask</c>, no limit unless it is positive.</param>
    /// <param name="token">Ends the wait.</param>
    public async Task<object> RunAsync(TimeSpan timeout, CancellationToken token)
    {
        using var limit = EntityRequest.LimitOf(timeout, token);
        try
        {
            return await RepeatAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            token.ThrowIfCancellationRequested();
            throw _open is [] && _lastFailure is not null
                ? InViewOfOthers(_lastFailure)
                : Unanswered(request.Silence(timeout).Message);
        }
        finally
        {
            // This ends the attempts that have no reply.
            if (_open is not []) await limit.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task<object> RepeatAsync(CancellationToken limit)
    {
        var removal = nextRemoval();
        Task never = new TaskCompletionSource().Task;
        var resend = never;
        Send(limit);
        while (true)
        {
            var ended = await Task.WhenAny([.. _open, removal, resend]).ConfigureAwait(false);
            ended = _open.Find(attempt => attempt.IsCompleted) ?? ended;
            if (ended == removal)
            {
                if (removal.IsCanceled)
                    throw Unanswered("This node has stopped without an answer. The command may take effect.");

                // A region that has not heard of the removal yet loses this attempt, too.
                removal = nextRemoval();
                Send(limit);
                resend = pause(_silence, limit);
            }
            else if (ended == resend)
            {
                var isSilent = _open.Contains(_attempts[^1]);
                resend = isSilent ? pause(_silence *= SilenceGrowth, limit) : never;
                Send(limit);
            }
            else if (await TakeReplyAsync((Task<object>)ended, limit).ConfigureAwait(false) is not { } reply)
            {
                if (ended == _attempts[^1]) resend = pause(_pause *= PauseGrowth, limit);
            }
            else if (Conclude((Task<object>)ended, reply, limit) is { } answer)
            {
                return answer;
            }
            else if (_open.Contains(_attempts[^1]))
            {
                resend = never;   // The entity is within reach, and has the last attempt.
            }
        }
    }

    // An answer may say "no", and a later attempt that is under way may still store the command. So the
    // last attempt decides, unless an answer follows the write of its own attempt.
    private object? Conclude(Task<object> attempt, object reply, CancellationToken limit)
    {
        if (reply is AnswerAfterWrite marked) return marked.Answer;

        _mayBeStored = true;
        if (attempt != _attempts[^1]) return null;
        if (reply is not CommandIsStored) return reply;

        IsRepetition = true;
        Send(limit);
        return null;
    }

    private void Send(CancellationToken limit)
    {
        limit.ThrowIfCancellationRequested();
        var message = request.Route.Address(
            IsRepetition ? new RepeatedCommand(request.Route.Delivered) : request.With(id));
        _attempts.Add(request.Attempt(message, retries: true, limit));
        _open.Add(_attempts[^1]);
    }

    /// <returns>Null after a failure that can pass, or that a later attempt can overrule.</returns>
    private async Task<object?> TakeReplyAsync(Task<object> attempt, CancellationToken limit)
    {
        if (attempt.IsCanceled) limit.ThrowIfCancellationRequested();

        _open.Remove(attempt);
        try
        {
            return await request.ReadAsync(attempt).ConfigureAwait(false);
        }
        catch (EntityException e)
            when (e.Failure is EntityFailure.Unavailable or EntityFailure.OutcomeUnknown)
        {
            _mayBeStored |= e.Failure == EntityFailure.OutcomeUnknown;
            _lastFailure = e;
            return null;
        }
        catch (EntityException e) when (e.Failure == EntityFailure.Refused && attempt != _attempts[^1])
        {
            _lastFailure = e;
            return null;
        }
        catch (EntityException e)
        {
            throw InViewOfOthers(e);
        }
    }

    // A failure speaks only of its own attempt. Another one may have stored events, or may still do so.
    private EntityException InViewOfOthers(EntityException failure)
    {
        if (IsRepetition)
            return new(
                failure.Failure == EntityFailure.Faulted ? failure.Failure : EntityFailure.OutcomeUnknown,
                $"The command is stored, but the request for its answer has failed: {failure.Reason}");

        return !_mayBeStored && _open is [] ? failure : new(
            EntityFailure.OutcomeUnknown,
            "An attempt of the command may have taken effect, or may still do so. Repeat it with the id "
            + $"\"{id}\". The last attempt was {failure.Failure}: {failure.Reason}");
    }

    private EntityException Unanswered(string fact) => new(
        EntityFailure.OutcomeUnknown,
        $"{fact} Repeat it with the id \"{id}\".",
        _lastFailure is null ? null : $"An earlier attempt has failed: {_lastFailure.Reason}");
}
