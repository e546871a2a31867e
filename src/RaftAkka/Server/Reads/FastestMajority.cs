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

    // The round that went to all followers; null if there was none since the heartbeat.
    private ReadRound? _race;

    private bool HasMajority =>
        members.Current.HasMajority(voter => voter == leader || _winners.Contains(voter));

    public bool IsRace(ReadRound round) => round == _race;

    /// <summary>Whether a follower gets a round.</summary>
    public bool Asks(ServerId follower, ReadRound round) => IsRace(round) || _winners.Contains(follower);

    /// <summary>The round is a race, unless the winners and the leader are a majority.</summary>
    public void OnRoundBegan(ReadRound round)
    {
        if (HasMajority) return;

        _race = round;
        _winners.Clear();
    }

    public void OnAnswer(ServerId follower, ReadRound round)
    {
        if (round >= _race && !_winners.Contains(follower) && !HasMajority) _winners.Add(follower);
    }

    /// <summary>Call with each heartbeat.</summary>
    public void Forget()
    {
        _race = null;
        _winners.Clear();
    }
}
