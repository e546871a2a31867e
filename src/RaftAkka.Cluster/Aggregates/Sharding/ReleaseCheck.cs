using Akka.Cluster;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Tells a <see cref="HeaderGate"/> the releases of the instances, and those of the servers until the journal
/// has its first headers.
/// </summary>
internal sealed class ReleaseCheck(IPeerReleases peers, HeaderGate gate)
{
    /// <summary>The pause after a check that has failed, or has left the gate closed.</summary>
    public const int RetryTicks = 10;

    private const int RepeatTicks = 50;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TickAfterFirstUse = TimeSpan.FromSeconds(2);

    private IReadOnlyList<UniqueAddress> _asked = [];
    private int _ticksLeft;

    public async Task RunAsync(Akka.Cluster.Cluster cluster)
    {
        using var timer = new PeriodicTimer(Tick);
        do
        {
            var members = cluster.State.Members.Where(member => member.Status != MemberStatus.Down);
            await OnTickAsync([.. members.Select(member => member.UniqueAddress)]).ConfigureAwait(false);
            if (gate.AreHeadersInUse) timer.Period = TickAfterFirstUse;
        }
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false) && !cluster.IsTerminated);
    }

    public async Task OnTickAsync(IReadOnlyList<UniqueAddress> members)
    {
        // Before its join, an instance knows no others. Afterwards, each new member is asked at once.
        if (members is [] || (--_ticksLeft > 0 && members.SequenceEqual(_asked))) return;

        var failure = await TryCheckAsync(members).ConfigureAwait(false);
        if (failure is not null) gate.OnCheckFailed(failure);

        _asked = members;
        _ticksLeft = gate.AreHeadersInUse ? 0
            : failure is null && gate.Obstacle is null ? RepeatTicks
            : RetryTicks;
    }

    /// <returns>Why the check has no result; null if the gate has got one.</returns>
    private async Task<string?> TryCheckAsync(IReadOnlyList<UniqueAddress> members)
    {
        try
        {
            if (!gate.AreHeadersInUse) await LookForFirstUseAsync(members).ConfigureAwait(false);

            var instances = await peers.AskInstancesAsync(members).ConfigureAwait(false);
            var servers = gate.AreHeadersInUse ? [] : await peers.AskServersAsync().ConfigureAwait(false);
            if (servers is [] && !gate.AreHeadersInUse)
                return "No server of the journal has told its status.";

            gate.OnChecked([.. servers, .. instances]);
            return null;
        }
        catch (Exception e)
        {
            return Outcome.ReasonOf(e);
        }
    }

    private async Task LookForFirstUseAsync(IReadOnlyList<UniqueAddress> members)
    {
        // If an older instance joins during an outage of the journal, the gate must close before the outage
        // ends. The instances answer without the journal, so they are asked first.
        if (gate.Obstacle is null)
            gate.OnChecked(await peers.AskInstancesAsync(members).ConfigureAwait(false));

        if (await peers.HasHeadersAsync().ConfigureAwait(false)) gate.OnHeadersInUse();
    }
}
