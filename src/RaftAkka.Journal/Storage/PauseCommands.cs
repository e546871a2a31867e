using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Pauses or resumes delivery for one recipient type, or all deliveries and projections.</summary>
internal sealed class PauseCommands(
    IStateReader state, ReminderTable reminders, ProjectionTable table, ProjectionCommands projections)
{
    public JournalReply Apply(PauseDeliveries command, long now)
    {
        var (name, pauses) = (Encoding.UTF8.GetString(command.Class.Span), reminders.Pauses);
        if (name is "" && command.IsPaused)
            PauseAll([.. table.ToArray().Where(one => !one.Value.IsPaused).Select(one => one.Key)], now);
        else if (name is "")
            ResumeAll();
        else if (!IsClass(name))
            return new UnknownRecipient(name);
        else
            reminders.SetPauses(pauses with
            {
                Classes = Sorted(
                    command.IsPaused ? pauses.Classes.Append(name) : pauses.Classes.Except([name])),
            });
        return Done.Instance;
    }

    public void PauseAfterRestore(PauseCause cause)
    {
        Apply(new PauseDeliveries(default, IsPaused: true), now: 0);
        reminders.SetPauses(reminders.Pauses with { Cause = cause });
    }

    public Done Import(ImportPauses import)
    {
        reminders.SetPauses(import.Pauses);
        return Done.Instance;
    }

    /// <summary>A projection that is registered during a global pause starts paused.</summary>
    public JournalReply Register(RegisterProjection register, long now)
    {
        var isNew = table.Find(register.Name.Span) is null;
        var reply = projections.Apply(register, now);
        if (isNew && reply is Done && reminders.Pauses.IsAll) PauseAll([register.Name.ToArray()], now);
        return reply;
    }

    /// <summary>A projection's own pause outlasts the global pause, even if it starts later.</summary>
    public JournalReply Pause(PauseProjection pause, long now)
    {
        var (name, pauses) = (Encoding.UTF8.GetString(pause.Name.Span), reminders.Pauses);
        if (pauses.Projections.Contains(name))
            reminders.SetPauses(pauses with { Projections = [.. pauses.Projections.Except([name])] });
        return projections.Apply(pause, now);
    }

    private static List<string> Sorted(IEnumerable<string> names) =>
        [.. names.Distinct().Order(StringComparer.Ordinal)];

    // An imported pause may name a class without reminders, and so without a queue.
    private bool IsClass(string name) => reminders.Pauses.Classes.Contains(name)
        || (!name.Contains('/', StringComparison.Ordinal)
            && (ReminderTable.FindQueue(state, name) ?? ReminderTable.FindQueue(state, $"{name}/")) is { });

    private void PauseAll(List<byte[]> running, long now)
    {
        foreach (var name in running) projections.Apply(new PauseProjection(name), now);
        var names = reminders.Pauses.Projections.Concat(running.Select(Encoding.UTF8.GetString));
        reminders.SetPauses(reminders.Pauses with { IsAll = true, Projections = Sorted(names) });
    }

    // A projection that had a pause of its own keeps it.
    private void ResumeAll()
    {
        foreach (var name in reminders.Pauses.Projections)
            projections.Unpause(Encoding.UTF8.GetBytes(name));
        reminders.SetPauses(reminders.Pauses with { IsAll = false, Cause = default, Projections = [] });
    }
}
