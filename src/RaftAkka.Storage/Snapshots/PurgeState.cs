using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>How far the files of a state are free of deleted data.</summary>
internal enum PurgeStage
{
    Working,
    NeedsCheckpoint,

    /// <summary>Only older checkpoints can have deleted data.</summary>
    Clean,

    /// <summary>The state is clean, but an older checkpoint stays until its reader has finished.</summary>
    OlderIsRead,
}

/// <summary>A working copy that can remove deleted data from its files.</summary>
internal interface IPurgeable
{
    /// <summary>Starts or continues a purge, without waiting. Runs on the thread of checkpoints.</summary>
    /// <param name="through">An applied entry. A higher one than before starts over.</param>
    /// <param name="newest">The checkpoint of the server's newest snapshot.</param>
    /// <exception cref="IOException">The purge has failed, and the state is unharmed.</exception>
    PurgeStage Purge(LogIndex through, LogIndex newest);
}

/// <summary>The server asks the <see cref="SnapshotWriter"/> for the next step of a purge.</summary>
internal sealed record PurgeState(LogIndex Through, EntryId Newest, IActorRef Requester)
{
    public StatePurging Continue(SnapshotStore store)
    {
        if (store.State.Copy is not IPurgeable copy) return Failed("its state machine has no purge");
        try
        {
            if (copy.Purge(Through, Newest.Index) == PurgeStage.Clean) store.DeleteOlder(Newest);
            var stage = copy.Purge(Through, Newest.Index);
            if (stage == PurgeStage.Clean && store.HasOlder(Newest.Index)) stage = PurgeStage.OlderIsRead;
            return new(this, stage, null);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return Failed(e is IOException ? e.Message : "a snapshot has replaced its state");
        }
    }

    private StatePurging Failed(string problem) => new(this, PurgeStage.Working, problem);
}

/// <summary>The answer to <see cref="PurgeState"/>.</summary>
internal sealed record StatePurging(PurgeState Request, PurgeStage Stage, string? Problem);
