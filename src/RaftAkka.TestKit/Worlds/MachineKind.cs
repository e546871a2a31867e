using RaftAkka.Protocol;

namespace RaftAkka.TestKit.Worlds;

/// <summary>The state machine that the servers of a world run.</summary>
/// <param name="Create">Creates an empty machine, at each start of a server.</param>
/// <param name="Digest">Returns equal texts for machines with equal states.</param>
internal sealed record MachineKind(Func<World, ServerId, IStateMachine> Create, Func<IStateMachine, string> Digest)
{
    /// <summary>A command for forged messages. The checks of the workload should notice if it is applied.</summary>
    public byte[] ForgedCommand { get; init; } = [.. "forged"u8];

    /// <summary>
    /// Whether the simulator may intercept the queries of <see cref="TroublesomeQueries"/>, because the state
    /// machine does not use those byte sequences.
    /// </summary>
    public bool HasTroublesomeQueries { get; init; }

    /// <summary>Whether ticks may change the state in this workload, so that the checks have to count them.</summary>
    public bool CountsTicks { get; init; }

    /// <summary>Returns the memory that a server has for a store, at each start; null for no limit.</summary>
    public Func<World, ServerId, long>? Capacity { get; init; }
}
