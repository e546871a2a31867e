using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.Operations;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Persistence.Tests.Operations;

/// <summary>An operator's work on real servers whose state is in RocksDB.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class MachineOnDiskTests : IAsyncLifetime, IDisposable
{
    // More than one step of a sender's first pass.
    private const int Values = 40;
    private const int ValueBytes = 256 * 1024;

    private readonly TempFolder _folder = new();
    private readonly List<IHost> _hosts = [];
    private readonly string[] _addresses = [.. FreePorts.Find(2).Select(port => $"127.0.0.1:{port}")];
    private RaftClient _first = null!;
    private StorageException? _failure;

    public async Task InitializeAsync()
    {
        _first = await StartAsync("old", 1, "n1");
        for (var number = 1; number <= Values; number++)
        {
            await AppendsAsync(_first, number);
            if (number % 10 == 0) await _first.TakeSnapshotAsync(_addresses[0], Patience.Limit);
        }
    }

    [Fact]
    public async Task A_server_joins_has_the_same_state_and_recovers_the_cluster_alone()
    {
        var admin = new RaftAdminClient(_first);
        await admin.AddAsync(new ServerId("n2"), _addresses[1], timeout: Patience.Limit);
        var second = await StartAsync("old", 2, "n2");
        using var deadline = new CancellationTokenSource(Patience.Limit);
        await admin.CaughtUpAsync(new ServerId("n2"), cancellationToken: deadline.Token);
        await AppendsAsync(second, Values + 1);

        await Within.Eventually(
            "both have compared their states", () => admin.VerifyAsync(),
            comparison => comparison.Servers.Count(server => server.State == ReplicaState.Equal) == 2);
        Assert.InRange(LargestSnapshotOf("n2"), 1, ValueBytes);   // It has got the files, and not the keys.

        await StopAllAsync();
        LostQuorum.Run(_folder["n2"], LostQuorum.Plan(_folder["n2"], address: null));
        await HasAllAsync(await StartAsync("old", 2, "n2"), Values + 1);
    }

    [Fact]
    public async Task A_backup_restores_every_value_and_an_inspection_misses_a_lost_file()
    {
        var backup = await _first.BackupAsync(_addresses[0], _folder["backup"]);
        Assert.InRange(backup.Bytes, Values * ValueBytes, (Values + 1) * ValueBytes);
        Assert.InRange(LargestSnapshotOf("n1"), 1, ValueBytes);
        await StopAllAsync();

        Restoration.Run(_folder["backup"], _folder["restored"], new ClusterId("new"), new ServerId("n1"));
        await HasAllAsync(await StartAsync("new", 1, "restored"), Values);

        Assert.Equal(DataVerdict.Valid, DataDirectory.Inspect(_folder["n1"]).Verdict);
        foreach (var table in Directory.GetFiles(_folder["n1"], "*.sst", SearchOption.AllDirectories))
            File.Delete(table);
        Assert.False(DataDirectory.Inspect(_folder["n1"]).IsUsable);
    }

    // The restarted server is needed for a majority, so its peer must reach it over the old connection.
    [Fact]
    public async Task A_command_that_lacks_a_file_descriptor_half_way_is_applied_once()
    {
        var admin = new RaftAdminClient(_first);
        await admin.AddAsync(new ServerId("n2"), _addresses[1], timeout: Patience.Limit);
        await StartAsync("old", 2, "n2");
        using var deadline = new CancellationTokenSource(Patience.Limit);
        await admin.CaughtUpAsync(new ServerId("n2"), cancellationToken: deadline.Token);
        _failure = new StorageException("read 000009.sst: Too many open files");

        await AppendsAsync(_first, Values + 1);

        Assert.Null(_failure);
        await HasAllAsync(_first, Values + 1);
    }

    public Task DisposeAsync() => StopAllAsync();

    public void Dispose() => _folder.Dispose();

    private static byte[] ValueOf(int number)
    {
        var value = new byte[ValueBytes];
        new Random(number).NextBytes(value);
        return value;
    }

    private static async Task AppendsAsync(RaftClient client, int number) =>
        Assert.Equal(number, (await client.ExecuteAsync(ValueOf(number), Patience.Limit)).Span[0]);

    private static async Task HasAllAsync(RaftClient client, int count)
    {
        for (var number = 1; number <= count; number++)
        {
            var value = await client.QueryAsync(new[] { (byte)number }, timeout: Patience.Limit);
            Assert.True(value.Span.SequenceEqual(ValueOf(number)), $"value {number}");
        }

        await AppendsAsync(client, count + 1);
    }

    // A file may be deleted meanwhile.
    private long LargestSnapshotOf(string directory) =>
        new DirectoryInfo(Path.Combine(_folder[directory], "snapshots")).GetFiles()
            .Max(file => file.Exists ? file.Length : 0);

    private async Task<RaftClient> StartAsync(string cluster, int server, string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddRaft(raft =>
        {
            (raft.Cluster, raft.Server, raft.DataDirectory) = (cluster, $"n{server}", _folder[directory]);
            for (var member = 1; member <= server; member++)
                raft.Members[$"n{member}"] = _addresses[member - 1];
            raft.StateMachine = () =>
                new Shelf(() => server == 1 ? Interlocked.Exchange(ref _failure, null) : null);
            raft.Tune = settings =>
                Patience.ForServer(settings) with { Joins = server > 1, SnapshotKeepEntries = 0 };
        });
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1].Services.GetRequiredService<RaftClient>();
    }

    private async Task StopAllAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        _hosts.ForEach(host => host.Dispose());
        _hosts.Clear();
    }

    /// <summary>Stores each command under the next number.</summary>
    private sealed class Shelf(Func<StorageException?> nextFailure) : IDiskStateMachine
    {
        private IStateWriter _state = null!;

        public IStorageEngine CreateEngine(string directory) => new RocksDbEngine(directory);

        public void Open(IStateWriter state) => _state = state;

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            using var last = _state.Scan([], [], descending: true);
            byte[] number = [(byte)(last.MoveNext() ? last.Key[0] + 1 : 1)];
            _state.Put(number, command.Body.Span);
            return nextFailure() is { } failure ? throw failure : number;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
            view.Find(query.Span);
    }
}
