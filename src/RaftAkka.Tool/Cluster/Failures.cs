using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Cluster;

/// <summary>Maps the exceptions of a call to an exit status and a message.</summary>
internal static class Failures
{
    /// <summary>
    /// The exit status and message for an expected failure; null for a bug, which must not be hidden.
    /// </summary>
    public static (int ExitCode, string Message)? Explain(Exception exception) => exception switch
    {
        // A journal's servers have no other way to say what they are.
        RaftClientException or KeyValueException
            when exception.Message.Contains("stores a journal of Akka.", StringComparison.Ordinal) => (
                ExitCode.Failed, "This cluster stores a journal of Akka.Persistence, not keys. Nothing was "
                + "done. Use 'raftakka-journal ids' or 'raftakka-journal events'."),
        ToolException tool => (tool.ExitCode, tool.Message),
        RaftConfigurationException mistakes => (ExitCode.Usage, mistakes.Message),
        CallCanceledException stopped => (stopped.OutcomeUnknown ? ExitCode.Unknown : ExitCode.Failed, "Stopped. "
            + $"{stopped.Message}"),
        OutcomeUnknownException unknown => (ExitCode.Unknown, unknown.Message),
        HoldLostException lost => (ExitCode.Unknown, lost.Message),
        OperationRefusedException refused => (ExitCode.Usage, refused.Message),
        DiskException disk => (
            ExitCode.Failed, disk.Message.EndsWith('.') ? disk.Message : $"{disk.Message}. {disk.Advice}"),
        DamagedSnapshotException or UnusableLogException or UnusableBackupException or BackupTargetException =>
            (ExitCode.Failed, exception.Message),
        IOException broken => (
            ExitCode.Failed, $"The output could not be written: {broken.Message} What the command changed in the cluster remains."),
        NotPermittedException denied => (ExitCode.NotPermitted, denied.Message),
        RaftClientException refused => (ExitCode.Failed, refused.Message),
        KeyValueRefusedException refused => (ExitCode.Failed, refused.Message),
        KeyValueException { IsDefinite: true } refused => (ExitCode.Failed, refused.Message),
        // The answer is invalid, so the change may have been made.
        KeyValueException odd => (ExitCode.Unknown, odd.Message),
        _ => AkkaRefusals.Explain(exception) is { } setting ? Explain(setting) : null,
    };
}
