using System.Runtime.CompilerServices;
using Akka.Actor;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Remembers whether an entity looks each command's id up before its handler. That costs a read, so it begins
/// only when a duplicate's write has cost a restart. This outlives the entity's restarts.
/// </summary>
internal sealed class IdLookups
{
    private static readonly ConditionalWeakTable<IActorRef, IdLookups> ByEntity = [];

    private CommandWithId? _foundNew;

    /// <returns>Null unless the journal has rejected a duplicate of the entity.</returns>
    public static IdLookups? Find(IActorRef entity) => ByEntity.TryGetValue(entity, out var one) ? one : null;

    public static void Begin(IActorRef entity) => ByEntity.TryAdd(entity, new IdLookups());

    public void OnFoundNew(CommandWithId command) => _foundNew = command;

    /// <summary>True once, because another attempt may store the id while this one is in a stash.</summary>
    public bool TakeResult(CommandWithId command)
    {
        var isNew = ReferenceEquals(_foundNew, command);
        _foundNew = null;
        return isNew;
    }
}
