using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka.Tool.Node;

/// <summary>
/// Runs a server on a restored directory that is thrown away afterwards. It has no port and no backup target.
/// </summary>
internal static class TrialServer
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>The machine that has written a state; null if this program does not have it.</summary>
    /// <param name="data">The restored directory.</param>
    /// <param name="journal">This program's journal, if it has one.</param>
    public static NodeMachine? MachineOf(DataReport data, NodeMachine? journal)
    {
        using var place = ReadOnlyDisk.Unlocked(Path.Combine(data.Directory, SnapshotFileNames.Directory));
        var backup = Backup.Open(place, data.Snapshots[0].Name);
        var kind = backup.ReadLabel().Kind;
        if (kind == StateKind.Journal) return journal;

        var isStore = kind == StateKind.Unknown ? OpensAsStore(backup) : kind == StateKind.Store;
        return isStore ? NodeMachine.Store : null;
    }

    /// <summary>Opens the state, and applies the whole log.</summary>
    /// <returns>Why that has failed; null if it has not.</returns>
    public static async Task<string?> ReplayAsync(
        DataReport data, NodeMachine machine, CancellationToken stop)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = data.Identity!.Cluster,
            Group = data.Identity.Group,
            Server = data.Identity.Server,
            Members = [new(data.Identity.Server, Addresses.Placeholder)],
            DataDirectory = data.Directory,
            Heals = false,
        };
        var server = new ServerStarter(settings, machine.Defaults, machine.Create, new(data, Log: _ => { }))
        {
            HasPort = false,
            Memory = machine.Memory,
        }.Run();
        try
        {
            return await AwaitReplayAsync(server, stop);
        }
        finally
        {
            await server.LeaveAsync(handsOver: false);
        }
    }

    private static async Task<string?> AwaitReplayAsync(HostedGroup server, CancellationToken stop)
    {
        var actor =
            server.System.ActorSelection($"/user/{server.Settings.Group}/{MemberAddresses.ServerName}");
        var (health, still) = (server.Health, Stopwatch.StartNew());
        ReplayProgress? before = null;
        while (server.Failure is null)
        {
            if (await health.CatchUpAsync(AskTimeout, stop) is null) return null;

            var progress = await ProgressAsync(actor, stop) ?? before;
            if (progress?.Suspension is { } suspension) return suspension;
            if (progress != before) still.Restart();
            before = progress;

            // A large state takes long to open, so time alone is no failure. A full disk is one.
            if (still.Elapsed > Patience && await health.WarningsAsync(AskTimeout, stop) is [_, ..] found)
                return "it has applied nothing for a minute. "
                    + string.Join(' ', found.Select(problem => problem.Text));
            await Task.Delay(AskEvery, stop);
        }

        return server.Failure.Message;
    }

    private static async Task<ReplayProgress?> ProgressAsync(ICanTell server, CancellationToken stop)
    {
        try
        {
            return await server.Ask<ReplayProgress>(new AskReplayProgress(), AskTimeout, stop);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static bool OpensAsStore(Backup backup)
    {
        using var file = backup.Read();
        using var state = file.Open(SnapshotSection.Machine);
        try
        {
            new KeyValueMachine().Restore(state);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
