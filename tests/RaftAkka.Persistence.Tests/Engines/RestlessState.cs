using RaftAkka.Persistence.Rocks;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Engines;

/// <summary>A state in the journal's engine, and all that a server does to it between two commands.</summary>
internal sealed class RestlessState : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly IStorageEngine _engine;
    private LogIndex _newest;

    public RestlessState()
    {
        _engine = new JournalMachine().CreateEngine(_folder.Path);
        Copy = (RocksWorkingCopy)_engine.Import(Pairs.Of());
    }

    public RocksWorkingCopy Copy { get; private set; }

    public string Root => _folder.Path;

    public string NewestPath => Directory.GetDirectories(Root, "checkpoint-*").Max(StringComparer.Ordinal)!;

    /// <summary>The bytes that a backup stores and a digest hashes.</summary>
    public static byte[] PairsOf(IStateReader state)
    {
        using var bytes = new MemoryStream();
        StatePairs.WriteAll(state, bytes);
        return bytes.ToArray();
    }

    public void AllAreUpgraded() => Copy.OnSharedLevel(new JournalMachine().FeatureLevelMax);

    /// <summary>Takes a checkpoint, and deletes the one before.</summary>
    public void Checkpoint()
    {
        Copy.Checkpoint(_newest = _newest.Next);
        _engine.Delete(new LogIndex(_newest.Value - 1));
    }

    /// <summary>Loses all since the last checkpoint.</summary>
    public void Crash() => Replace(_engine.Open(_newest));

    public IStateView ReadNewest() => ((IScrubbable)_engine).ReadFromDisk(_newest);

    /// <summary>Does one thing at random. None may change a key.</summary>
    public void Disturb(Random random)
    {
        switch (random.Next(8))
        {
            case < 3: AllAreUpgraded(); break;
            case 3 or 4: Copy.Flush(); break;
            case 5: Restart(); break;
            case 6: JoinByFiles(); break;
            default: RestoreBackup(); break;
        }
    }

    public Task PurgeAsync()
    {
        var through = _newest;
        return Within.Eventually("the files are clean", () =>
        {
            var stage = Copy.Purge(through, _newest);
            if (stage == PurgeStage.NeedsCheckpoint) Checkpoint();
            return stage == PurgeStage.Clean;
        });
    }

    /// <summary>Continues from a checkpoint as if another server had sent its files.</summary>
    public void JoinByFiles()
    {
        Checkpoint();
        Directory.Move(NewestPath, _folder["incoming"]);
        var files = ((IFileEngine)_engine).Files!;
        files.VerifyIncoming(_newest);
        files.AdoptIncoming(_newest);
        Crash();
    }

    public void Dispose()
    {
        Copy.Dispose();
        _engine.Dispose();
        _folder.Dispose();
    }

    private void Restart()
    {
        Checkpoint();
        Crash();
    }

    private void RestoreBackup()
    {
        Checkpoint();
        using var checkpoint = _engine.Read(_newest);
        using var pairs = StatePairs.Read(new MemoryStream(PairsOf(checkpoint)));
        Replace(_engine.Import(pairs));
    }

    private void Replace(IWorkingCopy copy)
    {
        Copy.Dispose();
        Copy = (RocksWorkingCopy)copy;
    }
}
