using Npgsql;

namespace Rivals.Contenders;

/// <summary>One prepared statement for each request. The table of keys is also the history.</summary>
internal class OnNpgsql : IContender
{
    // The lock lets three instances run this at once. Free space in a page spares an update its index.
    private const string Schema = """
        SELECT pg_advisory_xact_lock(1);
        CREATE TABLE IF NOT EXISTS counters (id text COLLATE "C" PRIMARY KEY, total int NOT NULL)
            WITH (fillfactor = 70);
        CREATE TABLE IF NOT EXISTS additions (
            counter text COLLATE "C", key text COLLATE "C", amount int NOT NULL, PRIMARY KEY (counter, key))
        """;

    private const string AddOnce = """
        WITH fresh AS (INSERT INTO additions VALUES ($1, $2, 1) ON CONFLICT DO NOTHING RETURNING amount)
        INSERT INTO counters SELECT $1, amount FROM fresh
        ON CONFLICT (id) DO UPDATE SET total = counters.total + excluded.total RETURNING total
        """;

    private string? _address;
    private NpgsqlDataSource? _database;

    public IReadOnlyList<string> Tunings { get; } =
        ["Maximum Pool Size=10", "Maximum Pool Size=3", "Maximum Pool Size=20", "Maximum Pool Size=43"];

    protected NpgsqlDataSource Database => _database!;

    public void AddTo(WebApplicationBuilder builder) => _address = builder.Configuration["Postgres"];

    public Task StartAsync(IServiceProvider services)
    {
        Tune(Tunings[0]);
        return RunAsync(Schema);
    }

    public void Tune(string tuning)
    {
        _database?.Dispose();
        _database = NpgsqlDataSource.Create($"{_address};No Reset On Close=true;{tuning}");
    }

    public async Task<int> AddAsync(string id, string key) =>
        await RunAsync(AddOnce, id, key) ?? await ReadAsync(id);

    public virtual async Task<int> ReadAsync(string id) =>
        await RunAsync("SELECT total FROM counters WHERE id = $1", id) ?? 0;

    private async Task<int?> RunAsync(string sql, params string[] values)
    {
        await using var command = Database.CreateCommand(sql);
        foreach (var value in values)
            command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = value });
        return await command.ExecuteScalarAsync() as int?;
    }
}
