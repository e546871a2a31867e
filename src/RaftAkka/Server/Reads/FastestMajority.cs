using RaftAkka.Protocol;
using RaftAkka.Server.Membership;

namespace RaftAkka.Server.Reads;

/// <summary>
/// The followers that a leader asks to confirm its reads. The first round after a heartbeat is a race among
/// all of them. The later ones only go to its winners, which halves the messages of a round. If a
/// winner stops answering, its round waits for the next heartbeat.
/// </summary>
/// <remarks>This decides who is asked, never which answers suffice.</remarks>
internal sealed class FastestMajority(ServerId leader, Members members)
{
    private readonly List<ServerId> _winners = [];

    /// <summary>The round that went to all followers; null if there was none since the heartbeat.</summary>
    public ReadRound? RaceRound { get; private set; }

    /// <summary>Whether the winners and the leader are a majority of the current voters.</summary>
    public bool HasMajority => members.Current.HasMajority(voter => voter == leader || Includes(voter));

    public bool Includes(ServerId follower) => _winners.Contains(follower);

    public void BeginRace(ReadRound round)
    {
        RaceRound = round;
        _winners.Clear();
    }

    public void OnAnswer(ServerId follower, ReadRound round)
    {
        if (round >= RaceRound && !Includes(follower) && !HasMajority) _winners.Add(follower);
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Forget()
    {
        RaceRound = null;
        _winners.Clear();
    }
}
