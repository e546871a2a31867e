using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Peers;
using RaftAkka.Server.Healing;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Log;

/// <summary>Which failures make a server give up its data, and how the files move.</summary>
public sealed class SetAsideTests : IDisposable
{
    private static readonly LogIdentity Owner = new(new("orders"), new("raft"), new("n1"));
    private static readonly LogErrors Errors = new(Owner, "/data");

    private static readonly Dictionary<string, Exception> Failures = new()
    {
        ["flipped bit"] = Errors.Damaged("1.seg", 600, "checksum 1, expected 2", "A mark follows."),
        ["missing segment"] = Errors.Missing("2.seg", "3.seg exists"),
        ["truncated segment"] = Errors.WrongLength("1.seg", 7, 4096),
        ["only snapshots"] = Errors.SnapshotsWithoutLog(),
        ["full disk"] = Errors.NotOpened(new DiskException("no space", DiskFailure.NoSpace)),
        ["failed sync"] = Errors.NotWritten(new DiskException("fdatasync", DiskFailure.Broken)),
        ["failed read"] = Errors.NotRead(new DiskException("read", DiskFailure.Broken)),
        ["newer segment"] = Errors.UnknownVersion("1.seg", 9),
        ["newer record"] = Errors.UnknownRecordVersion("1.seg", 600, 9),
        ["foreign file"] = Errors.ForeignFile("notes.txt"),
        ["foreign log"] = Errors.ForeignLog("1.seg", Owner with { Server = new("n2") }),
        ["unfinished restore"] = Errors.RestoreUnfinished(),
        ["other machine"] = StateErrors.WrongMachine(Owner.Server),
        ["exception of the machine"] = new InvalidDataException("the account is unknown"),
    };

    private readonly TempFolder _folder = new();

    public static TheoryData<string> Names => [.. Failures.Keys];

    private string Data => _folder["data"];

    private OldDataFolder OldData => DamagedDirectory.OldDataOf(Data);

    public void Dispose() => _folder.Dispose();

    [Theory, MemberData(nameof(Names))]
    public void Only_damage_that_is_found_twice_leads_to_a_new_identity(string failure)
    {
        var heals = failure is "flipped bit" or "missing segment" or "truncated segment" or "only snapshots";
        var identity = ServerWithPeer();

        Assert.Equal(heals, identity.TryHeal(Failures[failure]));
        Assert.Null(identity.NextStart(TimeSpan.Zero).Damage);
        identity.TryHeal(Failures[failure]);
        Assert.Equal(heals, identity.NextStart(TimeSpan.Zero).Damage is not null);
    }

    [Theory]
    [InlineData("1.seg", 600, 7u, true)]
    [InlineData("2.seg", 600, 7u, false)]
    [InlineData("1.seg", 640, 7u, false)]
    [InlineData("1.seg", 600, 8u, false)]
    public void File_offset_and_checksum_prove_damage_whatever_the_text(
        string file, long offset, uint checksum, bool isProven)
    {
        var identity = ServerWithPeer();

        identity.TryHeal(Errors.Damaged("1.seg", 600, "in these words", "", checksum: 7));
        identity.TryHeal(
            Errors.Damaged(file, offset, isProven ? "in others" : "in these words", "", checksum));

        Assert.Equal(isProven, identity.Damage.IsProven);
    }

    [Fact]
    public void Two_bad_reads_with_a_good_one_between_them_prove_no_damage()
    {
        var identity = ServerWithPeer();

        identity.TryHeal(Failures["flipped bit"]);
        identity.OnReady();
        identity.TryHeal(Failures["flipped bit"]);

        Assert.Null(identity.NextStart(TimeSpan.Zero).Damage);
    }

    [Fact]
    public void The_old_data_keeps_its_layout_and_other_files_stay()
    {
        Create(
            "data/00000001.seg", "data/00000000.new", "data/snapshots/state-on-disk", "data/state/c/1.sst",
            "data/journal/00000001.seg");

        Run(new DiskId(10));

        const string Place = "data/set-aside/000000000000000a";
        Assert.Equal(
            [
                "data/journal/00000001.seg", $"{Place}/00000000.new", $"{Place}/00000001.seg",
                $"{Place}/snapshots/state-on-disk", $"{Place}/state/c/1.sst",
            ],
            Files());
        Assert.Equal(_folder[Place], OldData.Find());
    }

    [Fact]
    public void Other_peoples_files_among_the_snapshots_stay()
    {
        var last = new EntryId(new Term(2), new LogIndex(7));
        string[] own =
        [
            SnapshotFileNames.Of(last), SnapshotFileNames.UnfinishedOf(last), "receive-7-2-100-0000abcd",
            SnapshotFileNames.SetAsideOf(last), "outvoted-at-7", "diverged-at-1", "state-on-disk",
        ];
        string[] foreign = ["data/snapshots/lost+found/1", "data/snapshots/my.backup"];
        Create(["data/00000001.seg", .. foreign, .. own.Select(name => $"data/snapshots/{name}")]);

        Run(new DiskId(10));

        Assert.Equal(foreign, Files().Where(file => !file.Contains("set-aside", StringComparison.Ordinal)));
        Assert.Equal(_folder["data/set-aside/000000000000000a"], OldData.Find());
    }

    [Fact]
    public void The_state_moves_also_without_snapshots_but_lost_and_found_stays()
    {
        Create("data/00000001.seg", "data/state/c/1.sst", "data/state/lost+found/1");

        Run(new DiskId(10));

        Assert.Contains("data/set-aside/000000000000000a/state/c/1.sst", Files());
        Assert.Contains("data/state/lost+found/1", Files());
    }

    [Fact]
    public void An_operators_folder_beside_the_old_data_is_no_old_data()
    {
        Create("data/set-aside/keep/00000001.seg");

        Assert.Null(OldData.Find());
    }

    [Fact]
    public void After_twenty_repairs_within_an_hour_the_next_one_waits()
    {
        var identity = ServerWithPeer();
        for (var minute = 1; minute <= 20; minute++)
        {
            Assert.Equal(TimeSpan.Zero, identity.NextStart(TimeSpan.FromMinutes(minute)).RejoinsAfter);
            identity.Change(new RestartAs(Owner.Server, new DiskId(10)), TimeSpan.FromMinutes(minute));
        }

        Assert.Equal(TimeSpan.FromMinutes(30), identity.NextStart(TimeSpan.FromMinutes(21)).RejoinsAfter);
        Assert.Equal(TimeSpan.Zero, identity.NextStart(TimeSpan.FromMinutes(62)).RejoinsAfter);
    }

    [Fact]
    public void Snapshots_on_another_volume_stay_there_behind_their_link()
    {
        Create("data/00000001.seg", "volume/last-offset");
        Directory.CreateSymbolicLink(Path.Combine(Data, "snapshots"), _folder["volume"]);

        Run(new DiskId(10));

        Assert.True(File.Exists(_folder["volume/set-aside/000000000000000a/last-offset"]));
        Assert.Equal(["set-aside"], new DirectoryInfo(Path.Combine(Data, "snapshots"))
            .GetFileSystemInfos().Select(one => one.Name));
    }

    [Fact]
    public void A_reserved_id_outlasts_the_process_until_it_is_replaced_or_used()
    {
        Create("data/00000001.seg", "data/snapshots/last-offset");

        Assert.Equal(new DiskId(10), Prepare(10));
        Assert.Equal(new DiskId(10), Prepare(11));
        Assert.Equal(new DiskId(12), Prepare(12, keepsEarlier: false));
        Assert.Equal(new DiskId(12), Prepare(13));
        Assert.Null(OldData.Find());

        OldData.EndReservation();
        Assert.Equal(["data/00000001.seg", "data/snapshots/last-offset"], Files());
    }

    [Theory]
    [InlineData("data/set-aside")]
    [InlineData("data/snapshots/set-aside")]
    [InlineData("data/state/set-aside")]
    public void No_id_is_reserved_while_a_file_is_in_the_way_of_the_old_data(string file)
    {
        Create("data/00000001.seg", file);

        var refusal = Assert.Throws<DiskException>(() => Prepare(10));

        Assert.Contains("set-aside", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["data/00000001.seg", file], Files());
    }

    [Fact]
    public void An_interrupted_move_counts_as_damage_and_goes_on_in_the_same_place()
    {
        const string Place = "data/set-aside/000000000000000a";
        Create("data/00000002.seg", "data/setting-aside-000000000000000a", $"{Place}/00000001.seg");
        using (var disk = FileDisk.At(Data))
            Assert.True(Assert.Throws<UnusableLogException>(
                () => SegmentedLog.Open(disk, Owner, new LogSettings())).IsDamage);

        Run(new DiskId(11));

        Assert.Equal([$"{Place}/00000001.seg", $"{Place}/00000002.seg"], Files());
    }

    [Theory]
    [InlineData("orders", "n2")]
    [InlineData("billing", "n1")]
    public void Damage_does_not_hide_that_a_log_is_another_servers(string cluster, string server)
    {
        using (var disk = FileDisk.At(Data))
            SegmentedLog.Open(disk, new(new(cluster), Owner.Group, new(server)), new LogSettings()).Dispose();
        Create("data/00000003.seg");

        Assert.True(
            Assert.Throws<UnusableLogException>(() => DamagedDirectory.RefuseForeign(Data, Owner)).IsForeign);
    }

    [Fact]
    public void The_founder_of_a_cluster_that_has_grown_asks_the_members_that_it_knew()
    {
        MemberAddress[] members = [new(Owner.Server, "a:1"), new(new("n2"), "b:1")];
        var settings = new RaftNodeSettings
        {
            Cluster = Owner.Cluster,
            Server = Owner.Server,
            Members = members[..1],
            DataDirectory = Data,
        };
        Create("data/00000001.seg");
        Assert.False(Heals());

        var book = new AddressBook(Data, ["a:1"]);
        book.Write(members);
        book.Flush();
        Run(new DiskId(10));

        Assert.True(Heals());

        // A copy at another address does not ask the servers of the original.
        settings = settings with { Members = [new(Owner.Server, "copy:1")] };
        Assert.False(Heals());

        bool Heals() => RaftNodeParts.OfProduction(settings, () => null!).IdentityOf(settings)
            .TryHeal(Failures["flipped bit"]);
    }

    [Fact]
    public void The_same_addresses_are_written_only_once()
    {
        Create("data/00000001.seg");
        var book = new AddressBook(Data, ["a:1"]);
        book.Write([new(Owner.Server, "a:1"), new(new("n2"), "b:1")]);
        book.Flush();
        File.Delete(_folder["data/peers/addresses"]);

        book.Flush();

        Assert.Equal(["data/00000001.seg"], Files());
    }

    [Fact]
    public void A_restart_leaves_unchanged_addresses_alone()
    {
        MemberAddress[] members = [new(Owner.Server, "a:1"), new(new("n2"), "b:1")];
        var (file, written) = (_folder["data/peers/addresses"], DateTime.UnixEpoch);
        Create("data/peers/addresses");
        File.WriteAllLines(file, ["a:1", "b:1"]);
        File.SetLastWriteTimeUtc(file, written);
        var book = new AddressBook(Data, ["a:1"]);

        book.Write(members);
        book.Flush();

        Assert.Equal(written, File.GetLastWriteTimeUtc(file));
    }

    [FactOn(Systems.Linux)]
    public void A_full_disk_keeps_the_former_addresses()
    {
        Create("data/peers/addresses");
        File.WriteAllLines(_folder["data/peers/addresses"], ["a:1", "b:1"]);
        File.CreateSymbolicLink(_folder["data/peers/addresses.new"], "/dev/full");
        var book = new AddressBook(Data, ["a:1"]);

        book.Write([new(Owner.Server, "a:1"), new(new("n3"), "c:1")]);
        book.Flush();

        Assert.Equal(["a:1", "b:1"], new AddressBook(Data, ["a:1"]).Read());
    }

    [Fact]
    public void The_next_process_reads_the_founding_id_beside_a_log()
    {
        Create("data/00000001.seg");
        var note = new FoundingNote(Data);

        note.Write(new FoundingId(7));
        note.Flush();
        new FoundingNote(Data).Flush();   // It has nothing to write.
        Assert.Equal(new FoundingId(7), new FoundingNote(Data).Read());

        Create("data/peers/founding");
        Assert.Equal(FoundingId.None, new FoundingNote(Data).Read());
    }

    private DiskId Prepare(long proposal, bool keepsEarlier = true)
    {
        using var disk = FileDisk.At(Data);
        var request = new ReserveDisk(new DiskId(proposal), keepsEarlier);
        return SetAside.Prepare(disk, new LogSettings { OldData = OldData }, request);
    }

    private void Run(DiskId newDisk)
    {
        using var disk = FileDisk.At(Data);
        SetAside.Run(disk, OldData, newDisk);
    }

    private void Create(params string[] files)
    {
        foreach (var file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);
            File.WriteAllText(_folder[file], file);
        }
    }

    private IEnumerable<string> Files() => Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(_folder.Path, file).Replace('\\', '/'))
            .Order(StringComparer.Ordinal);

    private static NodeIdentity ServerWithPeer()
    {
        MemberAddress[] members = [new(Owner.Server, "a:1"), new(new("n2"), "b:1")];
        var settings = new RaftNodeSettings
        {
            Cluster = Owner.Cluster,
            Server = Owner.Server,
            Members = members,
            DataDirectory = "d",
        };
        return new NodeIdentity(
            settings, () => Task.FromResult<IReadOnlyList<string>>([]), book: null, ServerRules.Default);
    }
}
