using Npgsql;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Servers;

/// <summary>
/// A new instance of Debian's PostgreSQL. It keeps the default of syncing commits.
/// </summary>
/// <param name="host">Its address: loopback, or one in a campaign's own network.</param>
internal sealed class Postgres(string host = "127.0.0.1") : IDisposable
{
    private const string Installed = "/usr/lib/postgresql";

    // PostgreSQL refuses to run as root.
    private static readonly string[] AsUser = Environment.IsPrivilegedProcess
        ? ["setpriv", "--reuid", "postgres", "--regid", "postgres", "--clear-groups"]
        : [];

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-postgres-").FullName;
    private readonly int _port = FreePorts.Find(1)[0];
    private ChildProcess? _server;

    public string ConnectionString => $"Host={host};Port={_port};Username=postgres;Max Auto Prepare=50";

    /// <summary>The parent of all its other processes.</summary>
    public int Process => _server!.Id;

    /// <summary>Settings that differ from the defaults, each as <c>name=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>The running instance on the same host whose standby this one is; null for none.</summary>
    public Postgres? Primary { get; init; }

    private string Log => Path.Combine(_directory, "log");

    /// <returns>Its version and its settings for syncs.</returns>
    public async Task<string> StartAsync()
    {
        var programs = Directory.Exists(Installed)
            ? Path.Combine(Directory.GetDirectories(Installed).Max()!, "bin")
            : throw new InvalidOperationException(
                $"{Installed} is missing: install Debian's package postgresql");
        var data = Path.Combine(_directory, "data");
        if (Environment.IsPrivilegedProcess) Run(["chown", "postgres", _directory]);
        string[] create = Primary is null
            ? [$"{programs}/initdb", "-A", "trust"]
            : [$"{programs}/pg_basebackup", "-h", host, "-p", $"{Primary._port}", "-R", "-c", "fast"];
        Run([.. AsUser, .. create, "-U", "postgres", "-D", data]);
        File.AppendAllLines(Path.Combine(data, "pg_hba.conf"), [$"host all all {host}/24 trust"]);
        string[] serve =
        [
            .. AsUser, $"{programs}/postgres", "-D", data, "-h", host, "-p", $"{_port}", "-k", "",
            "-N", "200", .. Settings.Select(setting => $"--{setting}"),
        ];
        _server = new ChildProcess(new(serve) { Log = Log });
        return (await Within.Eventually("PostgreSQL answers", DescribeAsync, text => text is not null))!;
    }

    public void Dispose()
    {
        _server?.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private void Run(string[] command) => ChildProcess.RunChecked(new(command) { Log = Log });

    private async Task<string?> DescribeAsync()
    {
        try
        {
            await using var source = NpgsqlDataSource.Create(ConnectionString);
            await using var command = source.CreateCommand(
                "select 'PostgreSQL ' || current_setting('server_version')"
                + " || ', fsync ' || current_setting('fsync')"
                + " || ', synchronous_commit ' || current_setting('synchronous_commit')");
            return (string?)await command.ExecuteScalarAsync();
        }
        catch (NpgsqlException)
        {
            return null;
        }
    }
}
