using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Operations;

/// <summary>
/// The way out of an election that waits for voters which will never return: a stopped server's log stops
/// being doubtful, so its vote counts in full again. If the log has lost acknowledged entries that only the
/// absent voters have, the next leader overwrites them.
/// </summary>
internal static class DoubtfulLog
{
    /// <summary>Determines what the end of the doubt would give up.</summary>
    /// <exception cref="OperationRefusedException">The data is unusable, or there is no doubt.</exception>
    public static DoubtfulLogPlan Plan(DataReport report)
    {
        // A server without its state still votes, so only its log must be whole.
        if (report.Doubt is not { } doubt || report.Identity is not { } identity)
            throw new OperationRefusedException(LostQuorum.Problem(report) + " Nothing was changed.");
        if (doubt == Term.Zero)
            throw new OperationRefusedException(
                $"The log of {identity.Server} is not doubtful. 'raftakka status' names the doubtful "
                + "servers. Nothing was changed.");

        return new DoubtfulLogPlan(identity, report.LogLast, doubt);
    }

    /// <summary>Executes the plan. After a crash before the end, the log is still doubtful.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static void Run(string directory, DoubtfulLogPlan plan)
    {
        using var disk = FileDisk.At(directory);
        Run(disk, plan, new LogSettings());
    }

    /// <summary>Executes the plan on an open disk.</summary>
    public static void Run(IDisk disk, DoubtfulLogPlan plan, LogSettings settings)
    {
        var hadControlFile = disk.List().Contains(ControlFile.Name);
        using (var log = SegmentedLog.Open(disk, plan.Identity, settings))
        {
            if (log.Contents.Last != plan.Last || log.Doubt != plan.Doubt)
                throw new OperationRefusedException(
                    "A node has used the directory since you were asked. Nothing was changed. "
                    + "Repeat the command.");

            log.EndDoubt();
            log.Finish();
        }

        // The server creates a missing control file itself: it may run as another user than this command.
        if (!hadControlFile) disk.Delete(ControlFile.Name);
    }
}

/// <summary>The planned end of a doubt.</summary>
/// <param name="Identity">The doubtful server.</param>
/// <param name="Last">The last entry of its log.</param>
/// <param name="Doubt">The last term whose entries it may have lost.</param>
internal sealed record DoubtfulLogPlan(LogIdentity Identity, EntryId Last, Term Doubt);
