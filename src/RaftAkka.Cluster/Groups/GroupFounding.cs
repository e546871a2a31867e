using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Bootstraps the lease store and the journal without an operator. That succeeds only if all servers respond
/// and have empty directories, so neither a partition nor lost disks on a minority or a majority can
/// bootstrap a second group.
/// </summary>
internal sealed class GroupFounding(RaftClient store, GroupNode journal, ILoggingAdapter log)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public async Task RunAsync(LeaseStore leases, string clusterId)
    {
        // The lease store records that the journal exists, so that an empty journal never replaces it while
        // the store survives.
        var founded = $"{leases.Prefix}#journal/{clusterId}";
        while (!leases.IsDisposed)
        {
            try
            {
                if (await MayFoundAsync().ConfigureAwait(false))
                {
                    await FoundAsync(leases, founded).ConfigureAwait(false);
                    return;
                }
            }
            catch (RaftClientException e) when (e is NotPermittedException || e.Kind == FailureKind.Permanent)
            {
                log.Warning(LogId.GroupsNotFounded, "This node bootstraps no Raft group: {0}", e.Message);
                return;
            }
            catch (Exception e)
            {
                // Do not warn of an unknown outcome, which is normal while the other servers start.
                if (!leases.IsDisposed && e is not OutcomeUnknownException)
                    log.Warning(LogId.GroupsNotServing, "The Raft groups do not serve yet: {0}", e.Message);
            }

            await Task.Delay(RetryDelay).ConfigureAwait(false);
        }
    }

    // A journal that was restored, imported or moved here needs no permit, even to bootstrap its missing
    // lease store.
    private async Task<bool> MayFoundAsync() => journal.Server is { } own
        && (await own.Health.HasEntriesAsync(own.Settings.Cluster).ConfigureAwait(false)
            || own.Permit.IsValid(own.System.Scheduler.Now));

    private async Task FoundAsync(LeaseStore leases, string founded)
    {
        await InitAsync(store, "the store of the leases").ConfigureAwait(false);
        if (await leases.Client.GetAsync(founded).ConfigureAwait(false) is null)
        {
            await InitAsync(journal.Client, "the journal").ConfigureAwait(false);
            await leases.Client.PutAsync(founded, "").ConfigureAwait(false);
        }

        await AdoptRulesAsync(leases).ConfigureAwait(false);
    }

    // Adopts the feature level now, so that the first erase or reminder needs no answer from every server. A
    // leader of 0.8.0 refuses the level until every server has reported its release.
    private async Task AdoptRulesAsync(LeaseStore leases)
    {
        while (!leases.IsDisposed)
        {
            try
            {
                await journal.Client.ExecuteAsync(new AdoptRules().Encode()).ConfigureAwait(false);
                return;
            }
            catch (NotPermittedException)
            {
                return;
            }
            catch (RaftClientException e)
            {
                log.Debug("The journal has not adopted feature level 2 yet: {0}", e.Message);
            }

            await Task.Delay(RetryDelay).ConfigureAwait(false);
        }
    }

    private async Task InitAsync(RaftClient group, string name)
    {
        var isNew = await new RaftAdminClient(group).InitAsync(timeout: Timeout).ConfigureAwait(false);
        if (isNew) log.Info("All servers were empty, and have bootstrapped {0}.", name);
    }
}
