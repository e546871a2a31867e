// Only hosts call this, and the simulator has none.
#pragma warning disable RS0030

using Akka;
using Akka.Actor;
using Akka.Remote;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;

namespace RaftAkka;

/// <summary>Lets a node complete its backups and its files before it stops.</summary>
internal static class NodeShutdown
{
    /// <summary>The longest time that <see cref="FinishBackupsAsync"/> takes.</summary>
    public static readonly TimeSpan BackupsLimit = BackupStop.Limit + TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The longest time that <see cref="FinishFilesAsync"/> takes. It counts towards the 5 s that a host
    /// allows for a stop.
    /// </summary>
    public static readonly TimeSpan FilesLimit = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Asks the node to complete its backups. Never fails: a node that does not reply has stopped or hangs.
    /// </summary>
    public static Task FinishBackupsAsync(IActorRef node) =>
        Task.WhenAny(node.Ask(new FinishBackups(), BackupsLimit), node.WatchAsync());

    /// <summary>
    /// Replaces deleted files, and saves the application's state machine. Never fails. Call it after the
    /// backups, because it may compact the log.
    /// </summary>
    public static Task FinishFilesAsync(IActorRef node) =>
        Task.WhenAny(ReplaceAndSaveAsync(node), node.WatchAsync());

    /// <summary>
    /// Registers a coordinated-shutdown task for a node without a host. Akka's timeout for the phase also
    /// limits the task.
    /// </summary>
    public static void Add(ActorSystem system, IActorRef node) => CoordinatedShutdown.Get(system).AddTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "raft-finish-backups", async () =>
        {
            await FinishInShutdownAsync(system, node).ConfigureAwait(false);
            return Done.Instance;
        });

    /// <summary>Completes the backups and the files, unless the node outlives the shutdown.</summary>
    public static async Task FinishInShutdownAsync(ActorSystem system, IActorRef node)
    {
        if (OutlivesShutdown(system)) return;

        await FinishBackupsAsync(node).ConfigureAwait(false);
        await FinishFilesAsync(node).ConfigureAwait(false);
    }

    private static async Task ReplaceAndSaveAsync(IActorRef node)
    {
        using var limit = new CancellationTokenSource(FilesLimit);
        var files = await node.Ask<FilesFinished>(new FinishFiles(), FilesLimit, limit.Token)
            .ConfigureAwait(false);
        await node.Ask(new SaveState(files.IsDirectoryAway), FilesLimit, limit.Token).ConfigureAwait(false);
    }

    // Akka's own transport runs the coordinated shutdown when a TLS handshake fails. With node.conf, the node
    // keeps running after that, so it must still be able to lead.
    private static bool OutlivesShutdown(ActorSystem system) =>
        !system.Settings.CoordinatedShutdownTerminateActorSystem
        && CoordinatedShutdown.Get(system).ShutdownReason?.GetType().Assembly
            == typeof(RemoteSettings).Assembly;
}
