using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Hosts;

/// <summary>The groups whose servers run in an actor system, or have run there. Thread-safe.</summary>
internal sealed class LocalGroups
{
    private readonly Lock _adding = new();
    private ImmutableArray<(byte[] Name, LocalGroup Group)> _groups = [];

    /// <summary>Whether a server has started.</summary>
    public bool HasServer => _groups.Any(known => known.Group.Node is not null);

    /// <summary>The groups whose servers have started.</summary>
    public IReadOnlyList<GroupName> Started =>
    [
        .. _groups.Where(known => known.Group.Node is not null)
            .Select(known => new GroupName(Encoding.UTF8.GetString(known.Name))),
    ];

    /// <summary>Whether a group has access rules of its own.</summary>
    public bool HaveAccessRules => _groups.Any(known => known.Group.Access is not null);

    /// <summary>The group with this name. It is added if it is new.</summary>
    public LocalGroup this[string name]
    {
        get
        {
            var bytes = Encoding.UTF8.GetBytes(name);
            lock (_adding)
            {
                if (Find(bytes) is null) _groups = _groups.Add((bytes, new LocalGroup()));
                return Find(bytes)!;
            }
        }
    }

    public LocalGroup? Find(ReadOnlySpan<byte> name)
    {
        foreach (var known in _groups)
            if (name.SequenceEqual(known.Name)) return known.Group;
        return null;
    }

    /// <summary>The group of an actor below /user: that named GROUP, GROUP@… (a client) or GROUP-….</summary>
    public LocalGroup? OwnerOf(ReadOnlySpan<byte> actor)
    {
        while (true)
        {
            if (Find(actor) is { } group) return group;
            if (actor.LastIndexOfAny("@-"u8) is not (> 0 and var end)) return null;

            actor = actor[..end];
        }
    }

    /// <summary>Whether the actor system at an address runs a member of any group.</summary>
    public bool IsMember(Address address) => _groups.Any(known => known.Group.IsMember(address));
}
