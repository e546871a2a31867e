using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Rollout;

/// <summary>
/// Finds the <see cref="ClusterPart"/>s of this copy that do not work yet. A region that all copies have is
/// about to reach its coordinator, so it delays the start for a while. A part that another copy lacks may
/// need the rest of a rollout, and that waits for this copy's readiness. So it only degrades the copy.
/// </summary>
/// <remarks>It asks other copies only Akka's <c>Identify</c>, which every release answers.</remarks>
internal sealed class WaitingParts : IExtension
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);
    private static readonly ProblemCode Rollout = new("rollout");
    private static readonly ProblemCode Coordinator = new("coordinator");

    private readonly ExtendedActorSystem _system;

    // For each part that has worked, the oldest copy at that time. Nobody is asked again until that changes.
    private readonly ConcurrentDictionary<ClusterPart, UniqueAddress> _workedWith = new();

    // For each region that has never worked, when this copy was first up without its coordinator.
    private readonly ConcurrentDictionary<ClusterPart, TimeSpan> _waitingSince = new();

    private WaitingParts(ExtendedActorSystem system) => _system = system;

    /// <summary>
    /// How long a region delays the start. A coordinator that cannot start is missing on all copies, and the
    /// release with the fix must still roll out.
    /// </summary>
    public TimeSpan GracePeriod { get; set; } = TimeSpan.FromMinutes(1);

    public static WaitingParts Of(ActorSystem system) => system.WithExtension<WaitingParts, Provider>();

    public async Task<IEnumerable<Problem>> FindAllAsync(CancellationToken stop) =>
        (await Task.WhenAll(ClusterPart.FindAll(_system).Select(part => CheckAsync(part, stop)))
            .ConfigureAwait(false)).OfType<Problem>();

    /// <summary>Says that a projection waits for other copies; null if it does not.</summary>
    public async Task<string?> FindRolloutAsync(string projection, CancellationToken stop)
    {
        var region = ClusterPart.FindAll(_system)
            .FirstOrDefault(part => part.Type == ClusterPart.ProjectionPrefix + projection);
        var problem = region is null ? null : await CheckAsync(region, stop).ConfigureAwait(false);
        return problem?.Code == Rollout ? problem.Text : null;
    }

    // A region passes this question on to its coordinator, and without one it names no region.
    private static async Task<bool> HasCoordinatorAsync(IActorRef region, CancellationToken stop) =>
        await AskAsync(region, GetCurrentRegions.Instance, stop).ConfigureAwait(false)
            is CurrentRegions { Regions.Count: > 0 };

    private static async Task<object?> AskAsync(ICanTell actor, object question, CancellationToken stop)
    {
        try
        {
            return await actor.Ask<object>(question, Timeout, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AskTimeoutException or OperationCanceledException)
        {
            return null;
        }
    }

    private static Problem Waits(ClusterPart part, Member lacking) => Rollout.Degraded(
        $"The {part.Name} waits, because the instance at {lacking.Address} does not have it. It runs when "
        + $"all instances{WithRole(part)} have it, as after a rollout.");

    private static string WithRole(ClusterPart part) =>
        part.Role is "" ? "" : $" with the role '{part.Role}'";

    private async Task<Problem?> CheckAsync(ClusterPart part, CancellationToken stop)
    {
        var cluster = Akka.Cluster.Cluster.Get(_system);
        var members = cluster.State.Members
            .Where(member => member.Status == MemberStatus.Up)
            .Where(member => part.Role is "" || member.HasRole(part.Role))
            .Order(Member.AgeOrdering).ToList();
        if (members is not [var oldest, ..])
            return part.IsProxy
                ? Rollout.Degraded($"The {part.Name} waits, because no instance{WithRole(part)} is up.")
                : NoCoordinator(part);
        if (_workedWith.GetValueOrDefault(part) == oldest.UniqueAddress) return null;

        // A coordinator also needs the younger copies: they store its state, in a replicator that only a
        // region of the same role starts.
        var asked = part.Region is null ? [oldest] : members;
        var asking = Task.WhenAll(asked.Select(member => HasPartAsync(member, part, stop)));
        var hasCoordinator =
            part.Region is { } region && await HasCoordinatorAsync(region, stop).ConfigureAwait(false);
        if (hasCoordinator || (part.Region is null && await asking.ConfigureAwait(false) is [true]))
        {
            _workedWith[part] = oldest.UniqueAddress;
            return null;
        }

        var lacking = Array.IndexOf(await asking.ConfigureAwait(false), false);
        return lacking >= 0 ? Waits(part, asked[lacking]) : NoCoordinator(part);
    }

    // Coordinators move in every deploy, and the regions hold their messages meanwhile. A proxy delays no
    // start, because the copies of two roles could wait for each other.
    private Problem? NoCoordinator(ClusterPart part)
    {
        if (part.Region is null || _workedWith.ContainsKey(part)) return null;

        var text = $"The {part.Name} has not reached its coordinator yet.";
        return part.IsProxy || IsOverdue(part)
            ? Coordinator.Degraded(text)
            : new Problem(Coordinator, ProblemSeverity.DelaysStart, text);
    }

    // The wait for the other copies at the first start does not count.
    private bool IsOverdue(ClusterPart part)
    {
        if (Akka.Cluster.Cluster.Get(_system).SelfMember.Status != MemberStatus.Up) return false;

        var now = _system.Scheduler.MonotonicClock;
        return now - _waitingSince.GetOrAdd(part, now) >= GracePeriod;
    }

    // Null if the member does not answer.
    private async Task<bool?> HasPartAsync(Member member, ClusterPart part, CancellationToken stop)
    {
        var manager = _system.ActorSelection($"{member.Address}{part.Manager}");
        var answer = await AskAsync(manager, new Identify(null), stop).ConfigureAwait(false);
        return answer is ActorIdentity identity ? identity.Subject is not null : null;
    }

    private sealed class Provider : ExtensionIdProvider<WaitingParts>
    {
        public override WaitingParts CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
