using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Persistence.Server.Groups;

/// <summary>Keeps a verb away from a cluster that runs another state machine.</summary>
internal static class JournalCheck
{
    public static async Task RequireJournalAsync(JournalClient journal, CancellationToken stop)
    {
        try
        {
            if (await journal.QueryAsync(new PingJournal(), stop)) return;
        }
        catch (QueryFailedException e) when (e.IsFinal)
        {
            // Another state machine cannot read the request.
        }

        throw ToolException.Failed(
            "The cluster is no journal: its servers run another state machine. Nothing was done. Use "
            + "raftakka for a key-value store.");
    }

    /// <summary>For a verb that needs neither a usable state nor the permission to read it.</summary>
    public static async Task RefuseOtherMachineAsync(JournalClient journal, CancellationToken stop)
    {
        try
        {
            await RequireJournalAsync(journal, stop);
        }
        catch (RaftClientException e) when (e is QueryFailedException or NotPermittedException)
        {
            // That proves nothing.
        }
    }
}
