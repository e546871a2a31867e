using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>Notes the requests, and can hold them, lose their replies, or change their time.</summary>
internal sealed class JournalLink(DirectJournal journal, TimeProvider clock) : IRaftClient
{
    private const int RequestsMax = 1_000;

    private readonly Dictionary<Type, Func<Task>> _beforeRequest = [];
    private readonly Dictionary<Type, Func<Task>> _beforeReply = [];

    public List<JournalRequest> Requests { get; } = [];

    /// <summary>An engine that repeats a request without end gets no more replies.</summary>
    public bool IsExhausted => Requests.Count > RequestsMax;

    /// <summary>The number of decisions in each write.</summary>
    public List<int> Writes { get; } = [];

    public Task Hold { get; set; } = Task.CompletedTask;

    public bool LosesNextReply { get; set; }

    public TimeSpan LeaderAhead { get; set; }

    /// <summary>Each request reaches the journal when its task has ended.</summary>
    public Func<JournalRequest, Task> BeforeEach { get; set; } = _ => Task.CompletedTask;

    /// <summary>Runs before the next such request reaches the journal. An exception fails it.</summary>
    public void BeforeNext<TRequest>(Action action) => _beforeRequest[typeof(TRequest)] = () =>
    {
        action();
        return Task.CompletedTask;
    };

    /// <returns>The action that lets the next such request reach the journal.</returns>
    public Action HoldNext<TRequest>() => HoldIn(_beforeRequest, typeof(TRequest));

    /// <returns>The action that delivers the reply to the next such request.</returns>
    public Action HoldReplyToNext<TRequest>() => HoldIn(_beforeReply, typeof(TRequest));

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        CarryAsync(command, request => request is StoreDecisions write
            ? WriteAsync(write, command)
            : Task.FromResult(journal.Apply(command.ToArray())));

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        CarryAsync(query, _ => journal.QueryAsync(query, consistency, timeout, cancellationToken));

    public Task<ReadOnlyMemory<byte>> LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default) =>
        CarryAsync(query, async _ =>
        {
            var woken = new TaskCompletionSource();
            using var poll = journal.Machine.BeginPoll(
                query, () => clock.CreateTimer(_ => woken.TrySetResult(), null, default, period: default))!;
            for (; ; woken = new())
            {
                if (poll.TryAnswer(out var answer)) return answer;
                await woken.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        });

    private static Action HoldIn(Dictionary<Type, Func<Task>> steps, Type request)
    {
        var hold = new TaskCompletionSource();
        steps[request] = () => hold.Task;
        return hold.SetResult;
    }

    private async Task<ReadOnlyMemory<byte>> CarryAsync(
        ReadOnlyMemory<byte> bytes, Func<JournalRequest, Task<ReadOnlyMemory<byte>>> send)
    {
        var request = RequestDecoder.Decode(bytes);
        Requests.Add(request);
        if (IsExhausted) await new TaskCompletionSource().Task;
        if (_beforeRequest.Remove(request.GetType(), out var step)) await step();
        await BeforeEach(request);
        var reply = await send(request);
        if (_beforeReply.Remove(request.GetType(), out step)) await step();
        return reply;
    }

    private async Task<ReadOnlyMemory<byte>> WriteAsync(StoreDecisions write, ReadOnlyMemory<byte> command)
    {
        Writes.Add(StoredDecision.ReadAll(write.Decisions).Count);
        await Hold;
        journal.Now = clock.GetUtcNow() + LeaderAhead;
        var reply = await journal.ExecuteAsync(command);
        if (!LosesNextReply) return reply;

        LosesNextReply = false;
        throw new OutcomeUnknownException("The reply is lost.");
    }
}
