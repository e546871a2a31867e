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

    /// <summary>The pause after any other check, unless a member joins or leaves.</summary>
    public const int RepeatTicks = 50;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TickAfterFirstUse = TimeSpan.FromSeconds(2);

    private IReadOnlyList<UniqueAddress> _asked = [];
    private Task<bool>? _hasHeaders;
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

        // An open question fails at the stop, and .NET would report that as an unobserved exception.
        if (_hasHeaders is Task open) await open.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async Task OnTickAsync(IReadOnlyList<UniqueAddress> members)
    {
        // Before its join, an instance knows no others.
        if (members is []) return;

        if (_hasHeaders is null)
        {
            if (--_ticksLeft > 0 && members.SequenceEqual(_asked)) return;

            // The journal gets a tick to answer. If it has headers, an older instance then closes no gate.
            _hasHeaders = gate.AreHeadersInUse ? Task.FromResult(true) : peers.HasHeadersAsync();
            if (!_hasHeaders.IsCompleted) return;
        }

        var hasEnded = _hasHeaders.IsCompleted;
        var failure = await TryCheckAsync(members, hasEnded ? _hasHeaders : null).ConfigureAwait(false);
        if (failure is not null) gate.OnCheckFailed(failure);
        if (!hasEnded) return;

        (_asked, _hasHeaders) = (members, null);
        _ticksLeft = gate.AreHeadersInUse ? 0
            : failure is null && gate.Obstacle is null ? RepeatTicks
            : RetryTicks;
    }

    /// <param name="members">The instances to ask.</param>
    /// <param name="hasHeaders">The journal's answer or its failure; null while the question is open.</param>
    /// <returns>Why the check has failed; null if it has not.</returns>
    private async Task<string?> TryCheckAsync(IReadOnlyList<UniqueAddress> members, Task<bool>? hasHeaders)
    {
        try
        {
            // If an older instance joins during an outage of the journal, the gate must close before the
            // outage ends. The instances answer without the journal, but they alone cannot open the gate.
            if (hasHeaders is not { IsCompletedSuccessfully: true } && gate.Obstacle is null)
                gate.OnChecked(await peers.AskInstancesAsync(members).ConfigureAwait(false));
            if (hasHeaders is null) return null;

            if (await hasHeaders.ConfigureAwait(false) && !gate.AreHeadersInUse) gate.OnHeadersInUse();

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
}
