namespace RaftAkka.Persistence.Calls;

/// <summary>What this process has done to erase the id of an actor, since that actor's recovery.</summary>
internal enum LocalErase
{
    None,

    /// <summary>The actor has called the erase. It is no sharded entity, so it keeps running.</summary>
    CalledByActor,

    /// <summary>An erase has begun that restarts the actor before it returns.</summary>
    RestartsActor,
}
