using Manual;
using RaftAkka.Compatibility;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A backup tells which machine it is of, also where the state's bytes would mislead.</summary>
public sealed class StateLabelTests : IDisposable
{
    private readonly string _root = Fixture.NewRoot();

    private string Target => Path.Combine(_root, FixtureWriter.TargetName);

    private string Data => Path.Combine(_root, "data");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_journal_is_recognized_although_its_full_backup_precedes_its_first_write()
    {
        await using (var cluster = new LoopbackCluster(_root, () => new JournalMachine()))
        {
            cluster.Tune = settings =>
                settings with { BackupTarget = Target, BackupLossMax = TimeSpan.FromSeconds(1) };
            cluster.Start("n1");
            await FixtureWriter.WaitForObjectAsync(
                cluster, name => name.EndsWith(".verified", StringComparison.Ordinal));
            await using (var application = new JournalApplication(cluster))
                await application.WriteAsync("anna", ["opened"]);
            await FixtureWriter.WaitForPieceAsync(cluster, (await cluster.SettleAsync()).Last.Value);
        }

        await Tools.RaftAkkaAsync("restore", Target, "--data", Data, "--id", "n1");

        await MisplacedJournal.AssertIsRefusedAsync(Data);
        Assert.True(new JournalDirectory(Data).MayHaveEvents);
    }

    // The page "#" with one visit has the bytes of a journal's counters.
    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_machine_of_an_application_is_never_taken_for_a_journal()
    {
        var file = Path.Combine(_root, FixtureWriter.BackupName);
        await using var cluster = new LoopbackCluster(_root, () => new VisitMachine());
        cluster.Start("n1");
        await cluster.Client.ExecuteAsync("#"u8.ToArray());

        var taken = await cluster.Client.BackupAsync(cluster.AddressOf("n1"), file);

        Assert.Null(taken.LastOffset);
        Assert.Contains(
            "not replayed", await Tools.JournalAsync("backups", "check", OneBackupTarget.Write(file, Target)),
            StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_backup_of_an_unwritten_journal_has_no_last_offset()
    {
        await using var cluster = new LoopbackCluster(_root, () => new JournalMachine());
        cluster.Start("n1");
        await cluster.SettleAsync();

        var taken = await cluster.Client.BackupAsync(cluster.AddressOf("n1"), Path.Combine(_root, "backup"));

        Assert.Null(taken.LastOffset);
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task A_journal_that_release_0_4_0_has_restored_is_recognized()
    {
        using var fixture = new Fixture("460a43d6", "journal-views");
        await Tools.RaftAkkaAsync("restore", fixture.Target, "--data", Data, "--id", "n1");

        // That release wrote the same files, but not this one.
        File.Delete(Path.Combine(Data, SnapshotFileNames.Directory, OffsetMarker.Name));

        await MisplacedJournal.AssertIsRefusedAsync(Data);
    }

    [Theory]
    [InlineData("", null)]                     // Never written.
    [InlineData("21=", null)]                  // An import has just begun.
    [InlineData("21= 23=02AC020100", 300L)]    // An import is unfinished.
    [InlineData("23=03AC020100", 300L), InlineData("23=01000100", 0L)]
    public void A_file_without_a_label_is_a_journal_by_its_first_keys(string pairs, long? lastOffset) =>
        Assert.Equal(new(StateKind.Journal, lastOffset), LabelFoundIn(label: default, pairs));

    [Theory]
    [InlineData("23=04AC020100")]   // No release writes a later format without a label.
    [InlineData("23=01FFFFFF"), InlineData("41=01AC020100")]
    public void Any_other_file_without_a_label_is_of_an_unknown_machine(string pairs) =>
        Assert.Equal(new(StateKind.Unknown), LabelFoundIn(label: default, pairs));

    [Theory]
    [InlineData(null), InlineData(0L), InlineData(1L << 50)]
    public void A_label_counts_whatever_format_the_state_has(long? lastOffset)
    {
        var label = new StateLabel(StateKind.Journal, lastOffset);

        Assert.Equal(label, LabelFoundIn(label, "23=63AC020100"));
    }

    [Theory]
    [InlineData(0, ""), InlineData(1, ""), InlineData(2, "kind-journal"), InlineData(3, "kind-store")]
    public void A_restore_records_the_kind_of_a_built_in_machine(byte kind, string marker)
    {
        WriteBackup(new StateLabel(new StateKind(kind)), "41=01");

        Restoration.Run(Path.Combine(_root, FixtureWriter.BackupName), Data, new("new"), new("n1"));

        var markers = Directory.GetFiles(Path.Combine(Data, SnapshotFileNames.Directory), "kind-*");
        Assert.Equal(marker, string.Concat(markers.Select(Path.GetFileName)));
    }

    // Those releases compute it with a header that they encode again, from the fields that they know.
    [Theory]
    [InlineData(null), InlineData(0L), InlineData(300L), InlineData(long.MaxValue - 1)]
    public void A_label_leaves_a_file_the_checksum_that_earlier_releases_expect(long? lastOffset) =>
        Assert.Equal(
            WriteBackup(label: default, "23=03AC020100").Checksum,
            WriteBackup(new StateLabel(StateKind.Journal, lastOffset), "23=03AC020100").Checksum);

    private static void WritePairs(string pairs, Stream state)
    {
        using var writer = new BinaryWriter(state);
        writer.Write("RaftKeys"u8);
        writer.Write(StatePairs.Version);
        foreach (var pair in $"{pairs} =".Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = Array.ConvertAll(pair.Split('='), Convert.FromHexString);
            foreach (var part in parts) writer.Write(part.Length);
            foreach (var part in parts) writer.Write(part);
        }
    }

    /// <param name="label">The label in the header.</param>
    /// <param name="pairs">The keys on disk, each as KEY=VALUE in hexadecimal.</param>
    /// <returns>The label that a reader finds.</returns>
    private StateLabel LabelFoundIn(StateLabel label, string pairs)
    {
        WriteBackup(label, pairs);
        using var place = ReadOnlyDisk.Unlocked(_root);
        return Backup.Open(place, FixtureWriter.BackupName).ReadLabel();
    }

    private StoredSnapshot WriteBackup(StateLabel label, string pairs)
    {
        var head = new SnapshotHead(new EntryId(new Term(1), new LogIndex(1)), default) { Label = label };
        using var file = File.Create(Path.Combine(_root, FixtureWriter.BackupName));
        var header = new SnapshotFileHeader(new ClusterId("old"), new GroupName("raft"), head);
        var encoder = new SnapshotEncoder(header, file.Write);
        using (var sessions = new SessionTable().Capture())
            sessions.WriteTo(encoder.Begin(SnapshotSection.Sessions));
        WritePairs(pairs, encoder.Begin(SnapshotSection.Machine));
        return encoder.Finish();
    }
}
