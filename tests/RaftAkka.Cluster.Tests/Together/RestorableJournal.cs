using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// The journal's machine with two more commands, which back its state up and restore it. So a restore happens
/// under living clients and under all faults. The model hears of each command when the first server
/// applies it.
/// </summary>
internal sealed class RestorableJournal(Func<JournalModel> model, PlantedFault fault) : WrappedJournal
{
    public static readonly byte[] Backup = [(byte)'b'], Restore = [(byte)'r'];

    public override ReadOnlyMemory<byte> Apply(in CommittedCommand command)
    {
        var backup = new StateBackup(Machine, State);
        var count = backup.Add('c', 1);
        Action<JournalModel> tell;
        ReadOnlyMemory<byte> result = default;
        if (command.Body.Span.SequenceEqual(Backup))
        {
            backup.Take();
            tell = judge => judge.OnBackup();
        }
        else if (command.Body.Span.SequenceEqual(Restore))
        {
            backup.Restore(count);
            tell = judge => judge.OnRestore();
        }
        else
        {
            var request = CommandCheck.Decode(command.Body);
            result = Machine.Apply(command with { Body = WithFault(request).Encode() });
            var reply = ReplyCodec.Decode(request, result);
            tell = judge => judge.OnCommand(request, reply);
        }

        // A simulated disk may fail up to here, and another server then is the first.
        Machine.EndBatch(default);
        if (model().Applied >= count) return result;

        tell(model());
        model().Check(count, State);
        return result;
    }

    private JournalCommand WithFault(JournalCommand command) => (fault, command) switch
    {
        (PlantedFault.IgnoresLosses, ActorCommand own) => own with { KnownOffset = null },
        (PlantedFault.DropsReminders, WriteWithReminders write) =>
            new WriteEvents(write.Id, write.Known, write.Events) { KnownOffset = write.KnownOffset },
        (PlantedFault.KeepsOldRules, AdoptRules) => new DeleteEvents(default, 0),
        (PlantedFault.KeepsOldRules, StoreSnapshotAhead save) =>
            new StoreSnapshot(
                save.Id, save.SequenceNr, save.Ticks, save.LastBytes)
            { KnownOffset = save.KnownOffset },
        _ => command,
    };
}

/// <summary>A fault of the servers that the workload must find.</summary>
public enum PlantedFault
{
    None,

    /// <summary>The servers behave as those of 0.3.0.</summary>
    KeepsOldRules,
    IgnoresLosses,
    DropsReminders,
}
