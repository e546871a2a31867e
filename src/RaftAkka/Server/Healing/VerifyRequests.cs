using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Handles an operator's requests to compare and to repair states. A repair compares, replaces the follower's
/// state with the leader's, and compares again. Clients repeat their requests, so a request that cannot start
/// now is dropped.
/// </summary>
internal sealed class VerifyRequests(
    ServerContext server, Followers followers, OwnReplica own, ReplicaComparisons comparisons,
    AutomaticRepairs automatic, Func<PeerProgress, RepairStream> createStream)
{
    // After this time without a request, the client has given up, and another one may take its place.
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(2);

    private Repair? _repair;
    private RepairStream? _stream;

    /// <summary>The snapshot stream of the repair in progress; null if there is none.</summary>
    public RepairStream? Stream => _stream ?? automatic.Stream;

    public void OnRequest(VerifyReplicas request, IActorRef client)
    {
        if (request.Repair is not { } target)
        {
            comparisons.Request(client, result => client.Tell(new ReplicasVerified(result, "")));
            return;
        }

        if (own.IsOutvoted) return;   // The next leader repairs.
        if (_repair is { } other && !other.Client.Equals(client) && server.Now < other.Expires) return;

        if (_repair is null || _repair.Request != request)
        {
            Stop();
            var repair = _repair = new Repair(request, server.View.Current.Resolve(target), client);
            comparisons.Request(repair, result => OnComparedBefore(repair, result));
        }

        (_repair.Client, _repair.Expires) = (client, server.Now + ClientTimeout);
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        if (own.IsOutvoted) Stop();
        if (_repair is null) automatic.Beat();
        if (_repair is not { IsReplacing: true } repair) return;

        if (!followers.TryFind(repair.Target, out var follower))
        {
            End(repair, "it was removed from the cluster");
        }
        else if (server.Settings.Heals && server.Now >= repair.Expires
            && server.Now - follower.LastHeard >= AutomaticRepairs.SilenceMax)
        {
            Stop();   // Nobody waits for it, and other servers may need a repair.
        }
        else if (_stream is null)
        {
            if (follower.Replica == ReplicaState.Outvoted) _stream = createStream(follower);
            else if (follower.Replica == ReplicaState.Restored) Stop();   // The verdict is outdated.
            else comparisons.Overrule(repair.Target);
        }
        else if (_stream.IsDone)
        {
            _stream.Stop();
            (_stream, repair.IsReplacing) = (null, false);
            comparisons.Request(repair, result => OnComparedAfter(repair, result));
        }
        else
        {
            _stream.Advance();
        }
    }

    public void OnSnapshotFailed(string problem)
    {
        automatic.OnSnapshotFailed();
        if (_stream is not null)
            End(_repair!, $"the leader {server.Id} could not take a snapshot: {problem}");
    }

    public void Stop()
    {
        automatic.Stop();
        _stream?.Stop();
        (_stream, _repair) = (null, null);
    }

    private void OnComparedBefore(Repair repair, ReplicaComparison result)
    {
        if (repair != _repair || own.IsOutvoted) return;

        repair.Comparison = result;
        var target = repair.Find(repair.Target);
        var isUndecided = target?.State == ReplicaState.Differs || own.State == ReplicaState.Differs;
        var outcome = target?.State switch
        {
            null => "it is not a member",
            ReplicaState.Equal => "",
            ReplicaState.NotCompared => $"it could not be compared: {target.Remark}",
            _ when repair.Target == server.Id =>
                "it leads. First transfer leadership to a server whose state is right",
            _ when isUndecided && !repair.Request.Force =>
                "the digests do not prove which state is right. Transfer leadership to the server that you "
                + $"trust ({server.Id} leads now), and force the repair",
            _ => null,
        };
        if (outcome is null) repair.IsReplacing = true;
        else End(repair, outcome);
    }

    private void OnComparedAfter(Repair repair, ReplicaComparison result)
    {
        if (repair != _repair) return;

        repair.Comparison = result;
        var differs =
            repair.Find(repair.Target) is { State: ReplicaState.Differs or ReplicaState.Outvoted } its
            && its.Digest != repair.Find(server.Id)?.Digest;
        End(repair, differs
            ? $"it has restored the snapshot of {server.Id}, and differs again at index {result.Index}. The "
                + "state machine is not deterministic, or its snapshots lose a part of the state"
            : "");
    }

    private void End(Repair repair, string problem)
    {
        repair.Client.Tell(new ReplicasVerified(repair.Comparison, problem));
        Stop();
    }

    private sealed class Repair(VerifyReplicas request, ServerId target, IActorRef client)
    {
        public VerifyReplicas Request => request;

        public ServerId Target => target;

        public IActorRef Client { get; set; } = client;

        public TimeSpan Expires { get; set; }

        public bool IsReplacing { get; set; }

        public ReplicaComparison Comparison { get; set; } = new(LogIndex.Zero, []);

        public ComparedReplica? Find(ServerId id) =>
            Comparison.Servers.FirstOrDefault(one => one.Server == id);
    }
}
