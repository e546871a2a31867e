using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Operations;

/// <summary>A command in a backed-up log that asks for an erase. The journal may have refused it.</summary>
/// <param name="Id">Equal for all erases of one persistence id.</param>
/// <param name="Request">The erase, without any other data of its command.</param>
internal sealed record RequestedErase(string Id, byte[] Request);

/// <summary>What a restore needs from the journal's package to find and repeat erases.</summary>
internal interface IJournalErases
{
    /// <returns>Null if the bytes ask for no erase.</returns>
    RequestedErase? Find(ReadOnlyMemory<byte> command);

    IDiskStateMachine CreateMachine();

    /// <summary>The data of each <see cref="LeaderCommandKind.RepeatErase"/>.</summary>
    /// <param name="erases">The requests.</param>
    /// <param name="later">A state after the requests, which shows whether they took effect.</param>
    List<byte[]> Describe(List<RequestedErase> erases, IStateReader later);
}
