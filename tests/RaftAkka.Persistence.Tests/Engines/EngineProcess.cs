using System.Diagnostics;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>
/// A process that writes, reads and checkpoints without a pause. Checkpoint N has the first N keys, and the
/// process prints each N when it is durable.
/// </summary>
internal static class EngineProcess
{
    public const int Status = 7;
    public const int KeysPerCheckpoint = 200;

    public static Process Start(string ending, string directory) => Process.Start(new ProcessStartInfo(
        Path.Combine(AppContext.BaseDirectory, "RaftAkka.Persistence.Tests"), ["engine", ending, directory])
    {
        RedirectStandardOutput = true,
        RedirectStandardInput = true,
    })!;

    /// <param name="ending">With <c>exit</c> it returns after a while, and disposes nothing.</param>
    /// <param name="directory">The engine's directory.</param>
    public static int Run(string ending, string directory)
    {
        var engine = new RocksDbEngine(directory);
        var keys = engine.ListCheckpoints() is [.., var newest] ? (int)newest.Value : 0;
        var state = keys == 0 ? engine.Import(Of()) : engine.Open(At(keys));
        var checkpoints = new SemaphoreSlim(0);
        Forever(() =>
        {
            for (var end = keys + KeysPerCheckpoint; keys < end; keys++)
                state.Put(KeyOf(keys), NoiseOf(keys, 4096));
            state.Checkpoint(At(keys));
            Console.WriteLine(keys);
            checkpoints.Release();
            foreach (var old in engine.ListCheckpoints().SkipLast(2)) engine.Delete(old);
        });
        Forever(() =>
        {
            using var view = state.OpenView();
            CountNoise(view);
        });
        Forever(() => engine.Import(Noise(10, 64)).Dispose());

        // The fourth table starts a compaction.
        if (ending == "exit") Repeat.Times(4, _ => checkpoints.Wait());
        else Console.ReadLine();
        return Status;
    }

    private static void Forever(Action work) => new Thread(() =>
    {
        try
        {
            while (true) work();
        }
        catch (StorageException failure)
        {
            Console.Error.WriteLine(failure.Message);
        }
    })
    { IsBackground = true }.Start();
}
