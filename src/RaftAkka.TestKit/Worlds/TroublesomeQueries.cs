using RaftAkka.Protocol;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>A user's machine that has a bug: one query throws, and another one takes long.</summary>
internal sealed class TroublesomeQueries(IStateMachine machine, World world) : MachineDecorator(machine)
{
    /// <summary>The query that throws.</summary>
    public static readonly byte[] Throws = [0xFF, 1];

    /// <summary>The query that takes as long as an election.</summary>
    public static readonly byte[] Stalls = [0xFF, 2];

    private static readonly TimeSpan StallTime = TimeSpan.FromMilliseconds(400);

    public override ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        if (query.Span.SequenceEqual(Throws))
        {
            world.QueriesThatThrew++;
            throw new InvalidOperationException("this query throws");
        }

        if (!query.Span.SequenceEqual(Stalls)) return base.Query(query);

        world.QueriesThatStalled++;
        Host.RunningOrNull?.Stall(StallTime);
        return new byte[] { 0 };
    }
}
