using System.Globalization;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>A write of the singleton, of a shard's entity, or of the holder of the resolver's lease.</summary>
/// <param name="At">The machine's monotonic clock, which all processes share.</param>
/// <param name="Node">The writer's node.</param>
/// <param name="Resource">The name of the singleton, shard or resolver.</param>
/// <param name="Token">The fencing token with which the writer started; 0 for none.</param>
/// <param name="WasHeld">Whether the writer's lease was still held after it read the clock.</param>
internal sealed record SideEffect(long At, int Node, string Resource, long Token, bool WasHeld)
{
    public static SideEffect? Parse(string line, int node) => line.Split(' ') is ["effect", var at, var resource, var token, var held]
        ? new(long.Parse(at, CultureInfo.InvariantCulture), node, resource, long.Parse(token, CultureInfo.InvariantCulture), held == "True")
        : null;

    public static void Write(string resource, long? token, Func<long?> currentToken) =>
        Console.WriteLine($"effect {TimeProvider.System.GetTimestamp()} {resource} {token ?? 0} {currentToken() == token}");

    /// <summary>The writes whose token is older than that of the write before, or is shared with another node.</summary>
    public static IEnumerable<string> Conflicts(IEnumerable<SideEffect> effects) =>
        from writes in effects.OrderBy(effect => effect.At).GroupBy(effect => effect.Resource)
        from pair in writes.Zip(writes.Skip(1))
        where pair.Second.Token < pair.First.Token || (pair.Second.Token == pair.First.Token && pair.Second.Node != pair.First.Node)
        select $"{pair.Second} after {pair.First}";
}
