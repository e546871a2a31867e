using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>The names of the groups whose servers have started in an actor system. Thread-safe.</summary>
internal sealed class HostedGroups
{
    private static readonly ConditionalWeakTable<ActorSystem, HostedGroups> BySystem = [];

    private ImmutableArray<byte[]> _names = [];

    /// <summary>The names that an actor system's servers and transports share.</summary>
    public static HostedGroups Of(ActorSystem system) => BySystem.GetOrCreateValue(system);

    public bool IsEmpty => _names.IsEmpty;

    public void Add(string group)
    {
        var name = Encoding.UTF8.GetBytes(group);
        if (!Contains(name)) ImmutableInterlocked.Update(ref _names, names => names.Add(name));
    }

    public bool Contains(ReadOnlySpan<byte> group)
    {
        foreach (var name in _names)
            if (group.SequenceEqual(name)) return true;
        return false;
    }
}
