using System.Globalization;
using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Compatibility;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Storage;
using RaftAkka.Protocol;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>
/// Gives the samples of all versions to everything that reads stored data. A new reader gets a test here.
/// </summary>
[Collection(nameof(SharedSamples))]
[Needs(Need.RealTime | Need.Sockets)]
public sealed class FormatReadersTests(FormatSamples samples)
{
    public static TheoryData<string> All => [.. FormatSamples.All];

    public static TheoryData<string> Journals =>
        [.. FormatSamples.All.Where(sample => sample.Contains("/journal", StringComparison.Ordinal))];

    [Theory, MemberData(nameof(All))]
    public async Task A_server_opens_the_directory_and_sends_its_state_to_a_new_member(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        await using var cluster = fixture.Start("released", fixture.Servers);
        var view = await fixture.Scenario.Read(cluster);
        var (admin, joining) = (new RaftAdminClient(cluster.Client), new ServerId("joining"));

        // The leader gives an old cluster a founding id by itself, and refuses other changes meanwhile.
        await Within.Eventually(
            "it has a founding id", () => cluster.Client.StatusAsync(),
            status => status.FoundingId is not null);
        await Within.Eventually("it is settled", () => admin.MembersAsync(), members => members.IsSettled);
        cluster.Join(joining.Value);
        await admin.AddAsync(joining, cluster.AddressOf(joining.Value), staysReplica: true);
        await admin.CaughtUpAsync(joining);

        fixture.AssertTold(view, except: "members");
        var comparison = await Comparisons.OfAllAsync(admin);
        Assert.All(comparison.Servers, replica => Assert.Equal(ReplicaState.Equal, replica.State));
    }

    [Theory, MemberData(nameof(All))]
    public async Task Inspect_and_recover_read_the_directory(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        var directory = Path.Combine(fixture.Root, fixture.Servers[0]);

        await Tools.RaftAkkaAsync("inspect", directory);
        await Tools.RaftAkkaAsync("recover", "--data", directory, "--yes");

        await fixture.AssertSurvivedLossAsync("released", fixture.Servers[0]);
    }

    [Theory, MemberData(nameof(All))]
    public async Task Restore_reads_the_backup_file(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);

        await RestoreAsync(fixture, fixture.Backup, "r1");

        await fixture.AssertSurvivedLossAsync("restored", "r1");
    }

    [Theory, MemberData(nameof(All))]
    public async Task Restore_reads_the_target(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);

        await RestoreAsync(fixture, TargetOf(fixture), "r1");

        await fixture.AssertSurvivedLossAsync("restored", "r1");
    }

    [Theory, InlineData("460a43d6/target"), InlineData("16e8e4ab/target")]
    public async Task The_target_of_a_release_has_positions(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        var list = JsonElement.Parse(await Tools.RaftAkkaAsync("backups", "list", fixture.Target, "--json"));

        await Tools.RaftAkkaAsync(
            "restore", fixture.Target, "--data", Path.Combine(fixture.Root, "r1"), "--cluster", "restored",
            "--id", "r1", "--to", list.GetProperty("position").GetString()!);

        await fixture.AssertSurvivedLossAsync("restored", "r1");
    }

    [Theory, MemberData(nameof(All))]
    public async Task Check_replays_the_target_if_the_tool_has_its_machine(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        var (target, machine) = (TargetOf(fixture), fixture.Scenario.Machine());

        var ofStoreTool = await Tools.RaftAkkaAsync("backups", "check", target);
        var ofJournalTool = await Tools.JournalAsync("backups", "check", target);

        Assert.Equal(machine is KeyValueMachine, IsReplayed(ofStoreTool));
        Assert.Equal(machine is KeyValueMachine or JournalMachine, IsReplayed(ofJournalTool));

        static bool IsReplayed(string output) => output.Contains("\nreplayed:", StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Journals))]
    public async Task Each_reader_of_a_journal_finds_the_last_offset_that_its_server_tells(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);
        var taken = Path.Combine(fixture.Root, "new.backup");
        long end;
        await using (var cluster = fixture.Start("released", fixture.Servers))
        {
            var seed = cluster.AddressOf(fixture.Servers[0]);
            end = NumberIn(await Tools.JournalAsync("last-offset", "--seed", seed, "--cluster", "released"));
            Assert.Equal(end, (await cluster.Client.BackupAsync(seed, taken)).LastOffset);
        }

        Assert.InRange(end, 1, long.MaxValue);
        Assert.Equal(end, LastOffsetOfDownload(fixture));
        Assert.EndsWith(
            $"; last offset {end}\n", await RestoreAsync(fixture, fixture.Backup, "r1"),
            StringComparison.Ordinal);

        var restored = Path.Combine(fixture.Root, "r1");
        var inspected = JsonElement.Parse(await Tools.RaftAkkaAsync("inspect", "--json", restored));
        Assert.Equal(end, inspected.GetProperty("lastOffset").GetInt64());
        Assert.Contains(
            $"after offset {end},", await Tools.JournalAsync("last-offset", "--data", restored),
            StringComparison.Ordinal);
    }

    // The restore belongs into the folder "journal" of the application's directory.
    [Theory, MemberData(nameof(Journals))]
    public async Task An_application_does_not_start_empty_beside_the_restored_journal(string sample)
    {
        using var fixture = await samples.OpenAsync(sample);

        await RestoreAsync(fixture, TargetOf(fixture), "data");

        await MisplacedJournal.AssertIsRefusedAsync(Path.Combine(fixture.Root, "data"));
    }

    private static long NumberIn(string output) =>
        long.Parse(output.Split('\n')[0], CultureInfo.InvariantCulture);

    private static Task<string> RestoreAsync(Fixture fixture, string source, string folder) =>
        Tools.RaftAkkaAsync(
            "restore", source, "--data", Path.Combine(fixture.Root, folder), "--cluster", "restored",
            "--id", "r1");

    // A leader uploads the checkpoint of an earlier release with that release's formats.
    private static string TargetOf(Fixture fixture) => Directory.Exists(fixture.Target)
        ? fixture.Target
        : OneBackupTarget.Write(fixture.Backup, fixture.Target);

    // What a client of this build makes of the bytes that a server of the sample's release sends.
    private static long? LastOffsetOfDownload(Fixture fixture)
    {
        using var place = ReadOnlyDisk.Unlocked(fixture.Root);
        var sent = Backup.Open(place, FixtureWriter.BackupName);
        using var received = new BackupFile(
            FileDisk.At(Path.Combine(fixture.Root, "download")), "backup", "tag", overwrites: false);
        received.Write(File.ReadAllBytes(fixture.Backup));
        received.Finish(new LogIdentity(sent.Cluster, sent.Group, new ServerId("client")), sent.Snapshot);
        return received.LastOffset;
    }
}
