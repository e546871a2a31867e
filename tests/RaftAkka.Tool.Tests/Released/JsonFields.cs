using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Event;
using HdrHistogram;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Operations;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Server;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;
using RaftAkka.Telemetry;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Bench;
using RaftAkka.Tool.Live;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Tool.Tests.Released;

/// <summary>Writes a sample of each JSON document of the tools, and lists its fields and types.</summary>
internal static class JsonFields
{
    private static readonly byte[] Text = [(byte)'k'];
    private static readonly byte[] Binary = [0xff];
    private static readonly ServerId N1 = new("n1");
    private static readonly EntryId Last = new(new Term(1), new LogIndex(1));
    private static readonly LeaseInfo Lease = new(new LeaseId(1), TimeSpan.Zero, TimeSpan.Zero, 1);

    public static IEnumerable<string> All() =>
    [
        .. OfKeys(Text),
        .. OfKeys(Binary),
        .. OfCoordination(),
        .. OfCluster(),
        .. OfStore(),
        .. OfInspection(),
        .. OfBackups(),
        .. OfGroups(),
        .. OfPlainEvent([.. "1"u8]),
        .. OfPlainEvent(Binary),
        .. OfBench(),
        .. OfLivePage(),
        .. Fields("log", LogLine.Write(LogFormat.Json, default, LogLevel.InfoLevel, "", "", LogId.Elected)),
    ];

    private static IEnumerable<string> OfKeys(byte[] key)
    {
        var entry = new KeyValueEntry(key, key, new KeyVersion(1, 1, 1) { Lease = Lease.Id });
        var entries = new[] { KeyEntry.Of(entry) }.ToAsyncEnumerable();
        OperationResult[] results =
        [
            new PutResult(entry.KeyVersion), new DeleteRangeResult(1), new RangeResult(1, [entry], 1, false),
            new TransactionResult(true, 1, []),
        ];
        return
        [
            .. Result("put", json => json.Put(key, 1)),
            .. Result("get", json => json.Got(KeyEntry.Of(entry))),
            .. Result("absent", json => json.Absent(key)),
            .. Result("del", json => json.Deleted(key, 1)),
            .. Result("cas", json => json.Swapped(key, 1)),
            .. Result("cas-failed", json => json.NotSwapped(key)),
            .. Result("list", json => json.ListedAsync(key, entries).GetAwaiter().GetResult()),
            .. Result("count", json => json.Counted(key, 1)),
            .. Result("txn", json => json.Transacted(new TransactionResult(true, 1, results))),
            .. Result("compact", json => json.Compacted(1)),
            .. Result("watch", json => json.Changed(new(1, [new(ChangeKind.Put, entry, entry)]))),
            .. Result("lease", json => json.Lease(Lease, [key])),
        ];
    }

    private static IEnumerable<string> OfCoordination() =>
    [
        .. Result("lease-grant", json => json.Granted(Lease.Id)),
        .. Result("lease-renew", json => json.Renewed(Lease.Id)),
        .. Result("lease-revoke", json => json.Revoked(Lease.Id, 1)),
        .. Result("lease-list", json => json.Leases([Lease])),
        .. Result("lock", json => json.Acquired(new Hold(null!, "k", 1))),
        .. Result("elect", json => json.Elected(new ElectedLeader("v", 1))),
    ];

    private static IEnumerable<string> OfCluster()
    {
        var state = new ServerState("leader", 1, "n1", 1, 1, 1)
        {
            Disk = "",
            Healing = "",
            Version = "",
            LastRestorable = "",
            LastFullBackup = "",
            Level = new(7, false, "n2 holds it back"),
            Problems = [""],
        };
        var server = new ServerReport("n1", "n1:1", state, Problem: "") { SnapshotPercent = 1 };
        var status = new ClusterReport("n1", 1, true, [server])
        {
            FailuresTolerated = 1,
            FoundingId = "",
        };
        var member = new ClusterMember(N1, "n1:1", MemberRole.Voter, 0) { SnapshotPercent = 1 };
        var replica = new ComparedReplica(N1, ReplicaState.Equal, "", "");
        return
        [
            .. Result("status", json => json.Status(status)),
            .. Fields("init", InitVerb.Json(new ClusterId("orders"), isNew: true).ToJsonString()),
            .. Result("member", json => json.Members(new(N1, Last.Index, true, [member]) { Removed = [N1] })),
            .. Result("transfer", json => json.Transferred(N1, wasLeader: false)),
            .. Result("snapshot", json => json.Snapshot("n1", 1, wasThere: false)),
            .. Result("backup", json => json.Backup("file", new(N1, Last, 1) { LastOffset = 1 })),
            .. Result("verify", json => json.Compared(new(Last.Index, [replica]))),
        ];
    }

    private static IEnumerable<string> OfStore()
    {
        var report = new StoreReport(new KeyValueStatus(1, 1, 1, 1, 1, new()), quota: (1, 1));
        return Result("store", json => json.Store(report));
    }

    private static IEnumerable<string> OfInspection()
    {
        var report = new DataReport("data", DataVerdict.Valid)
        {
            Identity = new(new ClusterId("orders"), new GroupName("raft"), N1),
            Members = Configuration.Of([new Member(N1, "n1:1")]),
            HardState = new(Last.Term, N1),
            Segments = [new("segment", 1, Last, Last)],
            Snapshots = [new("snapshot", 1, Last, true)],
            JournalEnd = new(1, Last.Index),
            OldData = "",
            Leftovers = [""],
            Damages = [""],
        };
        return Printed("inspect", console => InspectionJson.Write(report, console));
    }

    private static IEnumerable<string> OfBackups()
    {
        using var folder = new TempFolder();
        using var target = new FolderTarget(folder.Path);
        new SampleBackups(target).WriteAll();
        return
        [
            .. Printed("backups-list", console =>
                BackupsListVerb.Make(console, "raftakka").Parse([folder.Path, "--json"]).Invoke()),
            .. Fields("backups-take", BackupsTakeVerb.Json("name").ToJsonString()),
        ];
    }

    // raftakka-journal puts the documents of raftakka into a list of groups.
    private static IEnumerable<string> OfGroups()
    {
        using var empty = new TempFolder();
        var failure = new OutcomeUnknownException("No leader answered.");
        var replica = new ComparedReplica(N1, ReplicaState.Equal, "", "");
        return
        [
            .. OfMemberVerb("journal-member", failure: null, "member", "list"),
            .. OfMemberVerb("journal-member-remove", failure: null, "member", "remove", "n2"),
            .. OfMemberVerb("journal-member-failed", failure, "member", "update", "n2", "n2:2"),
            .. OfMemberVerb("journal-transfer", failure: null, "transfer", "n1"),
            .. OfGroup("journal-snapshot", StateVerbs.SnapshotJson(N1, 1, wasThere: false)),
            .. OfGroup("journal-verify", ComparisonTable.ToJson(new(Last.Index, [replica]))),
            .. Printed("journal-inspect", console =>
                DirectoryVerbs.Inspect(console).Parse([empty.Path, "--json"]).Invoke()),
        ];
    }

    private static IEnumerable<string> OfGroup(string name, JsonObject json) => Printed(name, console =>
    {
        var group = new ServerGroup(new("raft"), new FakeCluster());
        var outcomes = new GroupOutcomes([group], isJson: true, console);
        outcomes.Add(group, new GroupOutcome(() => { }, json));
        outcomes.Write();
    });

    private static IEnumerable<string> OfMemberVerb(string document, Exception? failure, params string[] verb)
    {
        ClusterMember[] members =
            [new(N1, "n1:1", MemberRole.Voter, 0), new(new("n2"), "n2:1", MemberRole.Voter, 0)];
        FakeCluster journal = new(), leases = new() { ChangeFailure = failure };
        foreach (var group in new[] { journal, leases })
            group.Members.Enqueue(new(N1, Last.Index, true, members) { Removed = [new("n3")] });
        ServerGroup[] groups = [new(new("raft"), journal), new(new("leases"), leases)];
        return Printed(document, console =>
        {
            var commands = new GroupMembers(groups, journal: null, isJson: true, console);
            JournalProgram.Make(console, (_, _, run, _) => run(commands), CancellationToken.None)
                .RunAsync([.. verb, "--json", "--seed", "n1:1"]).GetAwaiter().GetResult();
        });
    }

    private static IEnumerable<string> OfPlainEvent(byte[] payload)
    {
        var lines = new PlainEventLines(new ToolConsole(Stream.Null, Stream.Null, Stream.Null));
        var stored = new RawEvent(1, "a", 1, DateTime.UnixEpoch, "", ["t"], "", SerializerId: 1, "", payload);
        return Fields("journal-events-plain", lines.Format(stored with { CommandId = "c" }));
    }

    private static IEnumerable<string> OfBench()
    {
        var second = TimeSpan.FromSeconds(1);
        var result = new BenchResult
        {
            Settings = new BenchSettings { Rate = 1 },
            Elapsed = second,
            Latencies = new LongHistogram(1000, 1),
            Failures = new Dictionary<BenchFailure, long>(),
            Reasons = new Dictionary<BenchFailure, string> { [BenchFailure.Busy] = "" },
            WrongReads = 0,
            NeverBegun = 0,
            Seconds = [new(second, 1, 1, 1, 1)],
            Cpu = new(second, [("n1", second)]),
            UnseenNodes = [],
            ReadBack = new(1, 1, 0, 0, 0, 0),
        };
        result.Latencies.RecordValue(1);
        return Fields("bench", Encoding.UTF8.GetString(BenchJson.Write(result)));
    }

    private static IEnumerable<string> OfLivePage()
    {
        var (load, change) = (new LoadSample(default, 1, 1, 1), new ClusterChange(default, ""));
        var server = new ServerPicture("n1", "n1:1", MemberRole.Voter) { Healing = "" };
        var picture = new ClusterPicture("orders", "n1", default, "n1", 1, true, [server], load, [change])
        {
            FailuresTolerated = 1,
            Local = new(1, 1, 1, 1, 1, [new("host", 1)]),
        };
        return
        [
            .. Event("picture", picture),
            .. Event("picture", picture with { Groups = [new("journal", "n1", HasQuorum: true)] }),
            .. Event("history", new EarlierObservations([load], [change])),
        ];
    }

    private static IEnumerable<string> Event<T>(string type, T data) => Fields(
        $"events-{type}", Encoding.UTF8.GetString(LiveEvent.Encode(type, data).Span).Split("data: ")[1]);

    private static IEnumerable<string> Result(string document, Action<JsonResults> write) =>
        Printed(document, console => write(new JsonResults(console)));

    private static IEnumerable<string> Printed(string document, Action<ToolConsole> write)
    {
        using var output = new MemoryStream();
        write(new ToolConsole(Stream.Null, output, Stream.Null));
        return Fields(document, Encoding.UTF8.GetString(output.ToArray()));
    }

    private static IEnumerable<string> Fields(string document, string json) =>
        Leaves($"json {document} ", JsonElement.Parse(json));

    private static IEnumerable<string> Leaves(string path, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            value.EnumerateObject().SelectMany(field => Leaves($"{path}.{field.Name}", field.Value)),
        JsonValueKind.Array =>
            value.EnumerateArray().SelectMany(item => Leaves($"{path}[]", item)).DefaultIfEmpty($"{path}[]"),
        JsonValueKind.String => [$"{path} string"],
        JsonValueKind.Number => [$"{path} number"],
        JsonValueKind.True or JsonValueKind.False => [$"{path} boolean"],
        _ => [path],
    };
}
