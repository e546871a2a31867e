using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// How the servers of a new cluster agree on its members, from their settings or from <c>init</c>.
/// Deviation: the paper assumes that all servers start with the same configuration.
/// </summary>
internal static class FoundingRule
{
    /// <summary>Whether a server may vote for a candidate, as far as their lists of members go.</summary>
    /// <param name="own">The server's members.</param>
    /// <param name="awaitsBootstrap">Whether these are in no log yet.</param>
    /// <param name="joins">Whether the server has <c>raft.join = on</c>.</param>
    /// <param name="list">
    /// The candidate's list; null if its log already has the members, or its release does not send the list.
    /// </param>
    public static bool Agrees(Configuration own, bool awaitsBootstrap, bool joins, Configuration? list)
    {
        if (list is null) return true;

        // A server without a list is no founder, except in the released use of raft.join.
        if (own.IsEmpty) return joins;
        return !awaitsBootstrap || BootstrapLists.Difference(own, list) is null;
    }

    /// <summary>The list that <c>init</c> makes: all servers except the spares.</summary>
    /// <param name="own">The server that makes the list; null if it is a spare.</param>
    /// <param name="others">The addresses of all other servers.</param>
    /// <param name="answerOf">The answer from each of them.</param>
    public static Member[] Founders(
        Member? own, IEnumerable<string> others, Func<string, JoinAnswer> answerOf) =>
    [
        .. others.Where(address => !answerOf(address).IsSpare)
            .Select(address => new Member(answerOf(address).Header.Sender, address))
            .Concat(own is null ? [] : [own]),
    ];

    /// <summary>Whether an answer has a list from <c>init</c> that names a server at its address.</summary>
    public static bool Invites(JoinAnswer answer, ServerId server, string? address) =>
        answer.Standing == Standing.Founds && answer.Members.Find(server)?.Address == address;

    /// <summary>Whether an answer forbids its receiver to found a cluster.</summary>
    public static bool ShowsCluster(JoinAnswer answer) =>
        answer.Standing is Standing.KnowsCluster or Standing.Leads;

    /// <summary>Whether a message of any kind forbids its receiver to found a cluster.</summary>
    public static bool TellsOfCluster(MessageHeader header) => header.Founding != FoundingId.None;

    /// <summary>The answer of a server that does not lead. One that knows a cluster founds none.</summary>
    /// <param name="hasData">Whether it has, or has had, data of a cluster, or is meant to join one.</param>
    /// <param name="hasHeard">Whether an answer or a message has told it of a cluster.</param>
    /// <param name="isTold">Whether an operator has just run <c>init</c> on it.</param>
    public static Standing StandingOf(bool hasData, bool hasHeard, bool isTold) =>
        hasData || hasHeard ? Standing.KnowsCluster
        : isTold ? Standing.Founds
        : Standing.Unfounded;
}
