using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Operations;

/// <summary>An erase command in a backed-up log. The journal may have rejected it.</summary>
/// <param name="Id">A key that is equal for all erasures of one persistence id.</param>
/// <param name="Request">The erase request, without any other data of its command.</param>
internal sealed record RequestedErase(string Id, byte[] Request);

/// <summary>What a restore needs from the journal's package to find and repeat erases.</summary>
internal interface IJournalErases
{
    /// <returns>Null if the command requests no erasure.</returns>
    RequestedErase? Find(ReadOnlyMemory<byte> command);

    IDiskStateMachine CreateMachine();

    /// <summary>Builds the payloads of the <see cref="LeaderCommandKind.RepeatErase"/> commands.</summary>
    /// <param name="erases">The requests.</param>
    /// <param name="later">A state after the requests, which shows whether they took effect.</param>
    List<byte[]> Describe(List<RequestedErase> erases, IStateReader later);
}
