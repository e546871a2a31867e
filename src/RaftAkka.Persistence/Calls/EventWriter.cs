using System.Collections.Immutable;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Calls;

/// <summary>Writes and deletes events, in the order of the calls for each id.</summary>
internal sealed class EventWriter(Func<JournalClient> client, EventEncoder encoder)
{
    // Atomic writes of one call share a command up to this size.
    private const int SharedBytesMax = 512 * 1024;

    private readonly Turns _writes = new();
    private readonly List<(string Id, long To, Task Steps)> _longDeletes = [];

    // The last acknowledged sequence number of each id. The next write requires the journal to have it, so
    // that an actor cannot leave a gap in its events after a restore.
    private readonly StoredNumbers<long> _stored = new();

    /// <summary>
    /// Completes when the id's earlier calls can no longer change its events above a sequence number.
    /// </summary>
    public async Task EndedAsync(string id, long after)
    {
        await _writes.EndedAsync(id).ConfigureAwait(false);
        Task[] deletes;
        lock (_longDeletes)
            deletes = [.. from open in _longDeletes where open.Id == id && open.To > after select open.Steps];
        await Task.WhenAll(deletes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Writes on behalf of the actor whose message the plugin is handling.</summary>
    public Task<IImmutableList<Exception?>?> WriteAsync(
        IEnumerable<AtomicWrite> writes, CancellationToken token) =>
        WriteAsync([.. writes], ActorHistory.Current, token);

    /// <summary>Serializes the events before it returns. Call it from one thread at a time.</summary>
    /// <returns>Each write's rejection or null. The list itself may be null if none is rejected.</returns>
    public Task<IImmutableList<Exception?>?> WriteAsync(
        List<AtomicWrite> writes, ActorHistory? sender, CancellationToken token)
    {
        var (commands, rejections) = Encode(writes);
        return IsForOneId(commands)
            ? SendAsync(commands, rejections, sender, token)
            : SendForEachIdAsync(commands, rejections, sender, token);
    }

    public async Task DeleteAsync(string id, long to, CancellationToken token)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        if (to <= 0) return;

        // Later writes wait only for the first step, which determines the upper bound of the delete.
        var others = Task.CompletedTask;
        await _writes.RunAsync(id, async () =>
        {
            // Delete only up to the actor's last stored event. A rejected event uses up a sequence number,
            // and the actor's successor may have stored an event with it before the delete arrives.
            var own = Math.Min(to, ActorHistory.Of(client(), name)?.Highest ?? to);
            if (await StepAsync(own, token).ConfigureAwait(false) is not DeleteContinues first) return;

            others = FinishAsync(first);
            lock (_longDeletes) _longDeletes.Add((id, first.To, others));
        }).ConfigureAwait(false);
        await others.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_longDeletes) _longDeletes.RemoveAll(open => open.Steps.IsCompleted);
        await others.ConfigureAwait(false);

        // A delete that outlasts Akka's timeout is still finished.
        async Task FinishAsync(JournalReply step)
        {
            while (step is DeleteContinues more)
                step = await StepAsync(more.To, CancellationToken.None).ConfigureAwait(false);
        }

        Task<JournalReply> StepAsync(long bound, CancellationToken cancel) =>
            client().ExecuteAsync(new DeleteEvents(name, bound), cancel);
    }

    private static bool IsForOneId(List<WriteCommand> commands)
    {
        foreach (var command in commands)
            if (command.Id != commands[0].Id) return false;
        return commands.Count > 0;
    }

    private async Task<IImmutableList<Exception?>?> SendForEachIdAsync(
        List<WriteCommand> commands, Exception?[]? rejections, ActorHistory? sender, CancellationToken token)
    {
        var ids = commands.GroupBy(command => command.Id);
        await Task.WhenAll(ids.Select(ofId => SendAsync([.. ofId], rejections, sender, token)))
            .ConfigureAwait(false);
        return rejections?.ToImmutableList();
    }

    // Sends the commands sequentially, so that no later command is stored after a failed one.
    private async Task<IImmutableList<Exception?>?> SendAsync(
        List<WriteCommand> commands, Exception?[]? rejections, ActorHistory? sender, CancellationToken token)
    {
        using var turn = _writes.Take(commands[0].Id);
        await turn.Begun.ConfigureAwait(false);
        var stored = 0L;
        try
        {
            foreach (var command in commands)
            {
                var journal = client();
                var actor = sender?.IfAbout(journal, command.Request.Id.Span);
                var request = Stamp(command, actor);
                JournalReply reply;
                if (actor?.LoneSnapshot is { } lone)
                {
                    reply = await lone.WriteAsync(request, token).ConfigureAwait(false);
                }
                else
                {
                    await journal.PrepareAsync(request, actor, token).ConfigureAwait(false);
                    var sent = journal.SubmitAsync(request, token);
                    await ((Task)sent).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    reply = journal.ReplyTo(request, sent);
                    if (request.KnownOffset is not null)
                        reply = await actor!.SettleAsync(request, reply, token).ConfigureAwait(false);
                }

                if (reply is WriterConflict conflict)
                    throw new WriterConflictException(command.Id, request.Known, conflict.Highest);
                if (reply is IdOfAggregate taken)
                    throw WriterConflictException.WithAggregate(command.Id, taken.Highest);

                if (reply is JournalRefusal refusal)
                    rejections![command.Attached!.Index] = command.Attached.Explain(refusal);
                else _stored.Set(command.Id, stored = command.Last);
            }
        }
        catch (CommandNotAppliedException e) when (stored > 0)
        {
            // Akka reports one failure for all events of a call, so "not applied" would be wrong here.
            throw new OutcomeUnknownException($"Only events up to {stored} are stored. {e.Message}", e);
        }

        return rejections?.ToImmutableList();
    }

    // After a rejected event, the write skips a sequence number, and must fail if another writer has used it.
    private WriteEvents Stamp(WriteCommand command, ActorHistory? actor)
    {
        var request = command.Request;
        var known = Math.Min(request.Known, actor?.Known ?? long.MaxValue);

        // Cap the last acknowledged sequence number, because it may date from before an erasure.
        var required = Math.Min(Math.Min(_stored.Of(command.Id), known), actor?.RequiredMax ?? known);
        return request with { Known = known, Required = required, KnownOffset = actor?.Offset };
    }

    private (List<WriteCommand> Commands, Exception?[]? Rejections) Encode(List<AtomicWrite> writes)
    {
        var commands = new List<WriteCommand>(1);
        Exception?[]? rejections = null;
        using var events = new Packer();
        (string Id, byte[] Name, long Known, long Last, Attached? Attached) open = ("", [], 0, 0, null);
        for (var index = 0; index < writes.Count; index++)
        {
            var (write, start) = (writes[index], events.Length);
            var all = (IImmutableList<IPersistentRepresentation>)write.Payload;
            var known = Math.Max(write.LowestSequenceNr, 1) - 1;
            var reminders = WriteAttachments.Take(all[0]);
            try
            {
                var name = Packer.Name(write.PersistenceId, "persistence id", JournalLimits.IdBytesMax);
                encoder.Write(events, all);
                var attached = reminders is null ? null : new Attached(reminders, index);
                attached?.RequireSpace(events.Length - start);
                if (attached is not null) rejections ??= new Exception?[writes.Count];

                // A write with reminders gets its own command, so that a refusal of the reminders does not
                // fail the other writes.
                var joins = write.PersistenceId == open.Id && known >= open.Last
                    && events.Length <= SharedBytesMax && (attached ?? open.Attached) is null;
                if (start > 0 && !joins) Close(start);
                if (start == 0 || !joins) open = (write.PersistenceId, name, known, 0, attached);
                open.Last = write.HighestSequenceNr;
            }
            catch (Exception e)
            {
                events.Length = start;
                (rejections ??= new Exception?[writes.Count])[index] = e;
            }
        }

        if (events.Length > 0) Close(events.Length);
        return (commands, rejections);

        // Moves the first `length` bytes of events into a command, and keeps the rest in the buffer.
        void Close(int length)
        {
            var bytes = events.Written[..length].ToArray();
            var request = open.Attached?.Edits is { } edits
                ? new WriteWithReminders(open.Name, open.Known, bytes, edits)
                : new WriteEvents(open.Name, open.Known, bytes);
            commands.Add(new WriteCommand(open.Id, open.Last, request, open.Attached));
            var others = events.Written[length..];
            events.Clear().Raw(others);
        }
    }

    private readonly record struct WriteCommand(
        string Id, long Last, WriteEvents Request, Attached? Attached);

    // The encoded reminders of one write, and that write's index in its call.
    private sealed class Attached(EventWithReminders reminders, int index)
    {
        public int Index => index;

        public byte[] Edits { get; } = reminders.TakeEdits();

        public Exception Explain(JournalRefusal refusal) => reminders.Explain(refusal);

        public void RequireSpace(int eventBytes)
        {
            if (eventBytes + Edits.Length > JournalLimits.WriteBytesMax)
                throw new ArgumentException(
                    $"The write has {eventBytes} bytes of events and {Edits.Length} of reminders; the limit "
                    + $"for both is {JournalLimits.WriteBytesMax}. Nothing of it was stored. Split it.");
        }
    }
}
