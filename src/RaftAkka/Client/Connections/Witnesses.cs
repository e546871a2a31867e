using Akka.Actor;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client.Connections;

/// <summary>
/// Chooses the followers that the client asks for their term to confirm a read, which saves the leader a
/// heartbeat round. Once a second and after a failure, a read asks all; other reads ask only the fastest.
/// </summary>
/// <remarks>It only selects the followers, and does not decide whether their replies form a quorum.</remarks>
internal sealed class Witnesses(ClientContext context)
{
    /// <summary>
    /// Extra time to wait for a witness once the leader has replied and twice the best recent round-trip time
    /// has passed.
    /// </summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(5);

    // The round-trip times of the latest confirmed reads. Deadlines use the minimum, so that one slow reply
    // does not extend them.
    private readonly TimeSpan[] _roundTrips = new TimeSpan[8];
    private Witness[] _followers = [];
    private Connection[] _winners = [];
    private int _needed;   // Followers needed for a majority with the leader; 0 to ask none.
    private long _reads;   // The number of reads since the last idle period.
    private TimeSpan _lastRead;
    private TimeSpan _nextRace;
    private TimeSpan _pausedUntil;
    private uint _confirmed;

    /// <summary>The leader; null while the client searches for one.</summary>
    public Connection? Leader { get; private set; }

    public void OnLeaderFound(Connection leader)
    {
        Leader = leader;
        OnLeaderView(leader.View);
    }

    public void OnLeaderLost() => (Leader, _followers, _winners, _needed) = (null, [], [], 0);

    /// <summary>Updates the list of voters from a view that the leader itself has sent.</summary>
    public void OnLeaderView(ClusterView view)
    {
        // A leader in this process needs no witnesses: its heartbeat round also takes two hops, and serves
        // all clients at once.
        if (Leader is not { SupportsWitnesses: true, IsLocal: false } leader) return;

        Witness[] followers =
        [
            .. view.Members.Where(member => member.Role == MemberRole.Voter && member.Server != leader.Server)
                .Select(member => Array.Find(_followers, known => known.Member == member)
                    ?? new Witness(context, member)),
        ];
        if (!followers.SequenceEqual(_followers)) (_followers, _winners) = (followers, []);
        _needed = view.Roster.Count(member => member.Role == MemberRole.Voter) / 2;
    }

    public void OnConnected(Connection server)
    {
        foreach (var follower in _followers) follower.Accept(server);
    }

    public void OnDisconnected(Address remote) => Drop(follower => follower.Connection!.IsAt(remote));

    /// <summary>Call when a server refuses the client, or has ended its session.</summary>
    public void OnRefused(IActorRef from) => Drop(follower => follower.Connection!.Session.Equals(from));

    /// <summary>Asks witnesses for an attempt. Call only after all of its reads have begun.</summary>
    /// <returns>Null if there are not enough witnesses, so the leader has to run a heartbeat round.</returns>
    public WitnessedTry? Ask(long number)
    {
        var now = context.Now;
        if (now - _lastRead >= context.Settings.KeepAliveInterval) _reads = 0;
        (_reads, _lastRead) = (_reads + 1, now);
        if (_needed == 0 || now < _pausedUntil) return null;

        var isRace = _winners.Length == 0 || now >= _nextRace;
        var asked = isRace ? BeginRace() : _winners;
        if (asked.Length == 0) return null;

        var question = new AskTerm(number);
        foreach (var follower in _followers)
            if (Array.IndexOf(asked, follower.Connection) >= 0) follower.Ask(question);
        return new WitnessedTry(number, asked, now) { IsRace = isRace };
    }

    /// <param name="from">The sender of a reply.</param>
    /// <param name="isInTime">Whether a read was still waiting for the reply.</param>
    public void OnReplied(IActorRef from, bool isInTime)
    {
        foreach (var follower in _followers)
            if (follower.Connection?.Session.Equals(from) == true) follower.OnReplied(isInTime);
    }

    /// <summary>
    /// When to stop waiting for the witnesses of an attempt whose answer has just been completed.
    /// </summary>
    public TimeSpan DeadlineOf(WitnessedTry attempt)
    {
        var usual = attempt.Sent + (2 * _roundTrips.Min());
        return (usual > context.Now ? usual : context.Now) + Grace;
    }

    public void OnConfirmed(WitnessedTry attempt, ReadQuorum quorum)
    {
        _roundTrips[_confirmed++ % _roundTrips.Length] = attempt.RoundTrip;
        if (!attempt.IsRace) return;

        var winners = attempt.WinnersFor(quorum);
        if (winners.All(winner => _followers.Any(follower => follower.Connection == winner)))
            _winners = winners;
    }

    public void OnFailed(WitnessedTry attempt, ReadQuorum quorum)
    {
        Drop(follower =>
            attempt.Asked.Contains(follower.Connection) && !attempt.Counts(follower.Connection!, quorum));
        _winners = [];

        // Even asking all followers did not confirm the read, perhaps because the voters have changed. So use
        // no witnesses for a while.
        if (attempt.IsRace) _pausedUntil = context.Now + context.Settings.WitnessInterval;
    }

    private Connection[] BeginRace()
    {
        Drop(static follower => follower.IsStale);
        var connected = 0;
        foreach (var follower in _followers)
        {
            if (_reads >= context.Settings.ReadsBeforeWitnesses) follower.ConnectIfDue();
            if (follower.Connection is not null) connected++;
        }

        if (connected < _needed) return [];

        _nextRace = context.Now + context.Settings.WitnessInterval;
        return [.. _followers.Select(follower => follower.Connection).OfType<Connection>()];
    }

    private void Drop(Func<Witness, bool> hasFailed)
    {
        foreach (var follower in _followers)
        {
            if (follower.Connection is not { } connection || !hasFailed(follower)) continue;

            follower.Drop();
            if (_winners.Contains(connection)) _winners = [];
        }
    }
}
