using Npgsql;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>A primary and two standbys. As in Raft, a commit waits for two of the three disks.</summary>
internal sealed class ReplicatedPostgres : IDisposable
{
    // All data stays in memory, and no checkpoint falls into a run.
    private static readonly string[] Settings =
    [
        "shared_buffers=256MB", "max_wal_size=4GB", "checkpoint_timeout=30min", "jit=off",
        "wal_keep_size=1GB", "synchronous_standby_names=ANY 1 (*)",
    ];

    private readonly List<Postgres> _servers = [];

    public string ConnectionString => _servers[0].ConnectionString;

    public IEnumerable<int> Processes => _servers.Select(server => server.Process);

    public async Task StartAsync()
    {
        while (_servers.Count < 3)
        {
            _servers.Add(new Postgres { Settings = Settings, Primary = _servers.FirstOrDefault() });
            Console.Error.WriteLine(await _servers[^1].StartAsync());
        }

        await using var source = NpgsqlDataSource.Create(ConnectionString);
        await using var standbys =
            source.CreateCommand("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'");
        await Within.Eventually(
            "both standbys are in the quorum", () => standbys.ExecuteScalarAsync(), count => count is 2L);
    }

    public void Dispose() => _servers.ForEach(server => server.Dispose());
}
