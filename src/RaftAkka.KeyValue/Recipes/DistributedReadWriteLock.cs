namespace RaftAkka.KeyValue.Recipes;

/// <summary>A lock with one writer, or any number of readers. Neither starves, because both wait in one line.</summary>
public sealed class DistributedReadWriteLock
{
    internal DistributedReadWriteLock(RecipeStore store, string prefix)
    {
        Read = new DistributedLock(new WaitingLine(store, $"{prefix}read/", rivals: $"{prefix}write/"));
        Write = new DistributedLock(new WaitingLine(store, $"{prefix}write/", rivals: prefix));
    }

    /// <summary>The shared side. A reader waits for the writers that arrived before it.</summary>
    public DistributedLock Read { get; }

    /// <summary>The exclusive side. A writer waits for everybody who arrived before it, so a reader cannot upgrade.</summary>
    public DistributedLock Write { get; }
}
