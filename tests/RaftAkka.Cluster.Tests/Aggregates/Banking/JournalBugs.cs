using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>Plants each <see cref="DeliveryBug"/> that belongs to the journal.</summary>
internal static class JournalBugs
{
    public static ReadOnlyMemory<byte> Apply(
        this DeliveryBug bug, CommittedCommand command, JournalMachine machine, IStateWriter state)
    {
        if (bug == DeliveryBug.None || CommandCheck.Decode(command.Body) is not EraseWithRecipients erase)
            return machine.Apply(command);

        var changed = bug == DeliveryBug.ErasesAtOnce ? erase with { Recipients = [] } : erase;
        var result = machine.Apply(command with { Body = changed.Encode() });
        if (ReplyCodec.Decode(erase, result) is not EraseContinues { HasRemovedId: true }) return result;

        var id = erase.Id.Span;
        if (bug == DeliveryBug.DropsSentMessages)
            machine.Apply(command with { Body = CancelSent(id, state) });
        if (bug == DeliveryBug.ForgetsErasedKeys) DeleteHashes(state);
        if (bug == DeliveryBug.RestartsVersions)
            EraseMarks.Put(state, id, EraseMarks.Find(state, id) with { SequenceNr = 0 });
        return result;
    }

    // A message without an identity gets its key from its random token.
    public static ReadOnlyMemory<byte> InAnswer(
        this DeliveryBug bug, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) =>
        bug == DeliveryBug.UsesRandomKeys && RequestDecoder.Decode(query) is ReadMessages read
            ? DecisionAnswers.Encode(
                AnswerCodec.Decode(read, answer).Select(one => one with { Identity = default }).ToList())
            : answer;

    private static void DeleteHashes(IStateWriter state)
    {
        var hashes = DecisionKeys.Key(ErasedKeys.Owner);
        foreach (var kind in (char[])[DecisionKeys.CallersOutcomes, DecisionKeys.GeneratedOutcomes])
        {
            using var outcomes = state.Scan([(byte)kind], [(byte)(kind + 1)]);
            while (outcomes.MoveNext())
                if (DecisionKeys.KeyOfOutcome(outcomes.Key).StartsWith(hashes)) state.Delete(outcomes.Key);
        }

        state.DeleteRange(hashes, DecisionKeys.Key(ErasedKeys.Owner + 1));
    }

    private static byte[] CancelSent(ReadOnlySpan<byte> id, IStateReader state)
    {
        var sender = Encoding.UTF8.GetString(id);
        var cancels = ReminderReads.List(new ListReminders(default, long.MaxValue), state)
            .Where(one => MessageKeys.SenderOf(one.Key) == sender)
            .Select(one => new ReminderEdit(ReminderAction.Cancel, new(one.Recipient, one.Key)));
        return new ChangeReminders(ReminderEdit.Encode(cancels)).Encode();
    }
}
