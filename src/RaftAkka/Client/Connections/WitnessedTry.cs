using Akka.Actor;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Client.Connections;

/// <summary>
/// One attempt of a batch of queries for which the client has asked witnesses, with their replies so far.
/// </summary>
/// <param name="number">The number of the attempt.</param>
/// <param name="asked">The witnesses.</param>
/// <param name="sent">When they were asked.</param>
internal sealed class WitnessedTry(long number, Connection[] asked, TimeSpan sent)
{
    private readonly List<TermReply> _replies = new(asked.Length);   // In the order of their arrival.

    public long Number => number;

    public IReadOnlyList<Connection> Asked => asked;

    public TimeSpan Sent => sent;

    /// <summary>Whether all followers were asked, to find the fastest ones.</summary>
    public bool IsRace { get; init; }

    /// <summary>The time that the latest reply took.</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>The parts of the leader's answer that wait for witnesses, each with its quorum.</summary>
    public Queue<(BatchResults Part, IActorRef From)> Held { get; } = new(1);

    /// <summary>When the client stops waiting for witnesses; null until it has the whole answer.</summary>
    public TimeSpan? Deadline { get; set; }

    public bool HasAllReplies => _replies.Count == asked.Length;

    /// <summary>Adds a reply, unless it is a duplicate, or its sender was not asked.</summary>
    public void Add(TermReply reply, IActorRef from, TimeSpan now)
    {
        foreach (var earlier in _replies)
            if (earlier.Server == reply.Server) return;

        foreach (var witness in asked)
        {
            if (witness.Server != reply.Server || !witness.Session.Equals(from)) continue;

            _replies.Add(reply);
            RoundTrip = now - sent;
        }
    }

    public bool Confirms(ReadQuorum quorum) => ReadRule.ConfirmsAnswer(quorum, _replies);

    /// <summary>
    /// Whether a witness has replied with the term and the disk id that the quorum expects.
    /// </summary>
    public bool Counts(Connection witness, ReadQuorum quorum) =>
        _replies.Exists(reply => reply.Server == witness.Server && ReadRule.Counts(quorum, reply));

    /// <summary>The first witnesses whose replies were enough to confirm an answer.</summary>
    public Connection[] WinnersFor(ReadQuorum quorum)
    {
        var first = new List<TermReply>();
        foreach (var reply in _replies)
            if (ReadRule.Counts(quorum, reply) && !ReadRule.ConfirmsAnswer(quorum, first)) first.Add(reply);
        return [.. asked.Where(witness => first.Exists(reply => reply.Server == witness.Server))];
    }
}
