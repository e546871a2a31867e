using System.Data.Common;
using System.Reflection;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// The database of a journal or a snapshot store of Akka.Persistence.Sql. In a statement,
/// <c>[journal]</c> and <c>[journal.ordering]</c> stand for the names in the plugin's table mapping.
/// </summary>
internal sealed partial class SqlLayout : IDisposable
{
    private readonly Config _mapping;
    private readonly string _address;
    private readonly DbConnection _connection;
    private readonly SqlLayout _owner;
    private DbTransaction? _transaction;

    /// <param name="system">The system with the plugin's section.</param>
    /// <param name="id">The path of the section.</param>
    /// <param name="journal">The journal, whose transaction a snapshot store in its database shares.</param>
    public SqlLayout(ActorSystem system, string id, SqlLayout? journal)
    {
        // By reflection, so that only applications that use that plugin need it, and a driver.
        var section = system.Settings.Config.GetConfig(id);
        var isJournal = section.GetString("class").Contains(".Journal.", StringComparison.Ordinal);
        Section = section.WithFallback((Config)TypeOf("SqlPersistence")!
            .GetField($"Default{(isJournal ? "Journal" : "Snapshot")}Configuration")!.GetValue(null)!);
        var mapping = Section.GetString("table-compatibility-mode") ?? Section.GetString("table-mapping");
        _mapping = Section.GetConfig(mapping).WithFallback(Section.GetConfig("default"));
        Schema = Section.GetConfig(mapping).GetString("schema-name");

        var made = Connect(system.Settings.Setup);
        _address = made.ConnectionString;
        (_owner, _connection) = journal?._address == _address ? (journal, journal._connection) : (this, made);
        if (_owner != this) made.Dispose();
    }

    public Config Section { get; }

    private string? Schema { get; }

    public static bool Owns(ActorSystem system, string id) =>
        system.Settings.Config.GetString($"{id}.class")?.Split(',')[0].Trim()
            is "Akka.Persistence.Sql.Journal.SqlWriteJournal"
            or "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore";

    /// <summary>Chooses by the driver.</summary>
    public T For<T>(T sqlite, T postgreSql, T sqlServer, T mySql) => _connection.GetType().Name switch
    {
        "SqliteConnection" or "SQLiteConnection" => sqlite,
        "NpgsqlConnection" => postgreSql,
        "SqlConnection" => sqlServer,
        "MySqlConnection" => mySql,
        var other => throw new InvalidOperationException(
            $"{other} is no connection to SQLite, PostgreSQL, SQL Server or MySQL. Nothing was copied."),
    };

    /// <summary>A value of the table mapping.</summary>
    public string Mapped(string path) => _mapping.GetString(path);

    public string Expand(string sql) => Names().Replace(sql, name =>
    {
        var (table, column) = (name.Groups[1].Value, name.Groups[2].Value);
        if (column != "") return Quote(Mapped($"{table}.columns.{column}"));

        var hasSchema = For(false, true, true, false) && !string.IsNullOrEmpty(Schema);
        return (hasSchema ? $"{Quote(Schema!)}." : "") + Quote(Mapped($"{table}.table-name"));
    });

    /// <summary>Runs a statement with the parameters <c>@p0</c>, <c>@p1</c> and so on.</summary>
    public IEnumerable<object[]> Rows(string sql, params object[] values)
    {
        using var command = _connection.CreateCommand();
#pragma warning disable CA2100   // Only quoted names from the application's configuration are inserted.
        command.CommandText = Expand(sql);
#pragma warning restore CA2100
        (command.Transaction, command.CommandTimeout) = (_owner._transaction, 0);
        foreach (var (index, value) in values.Index())
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{index}", value);
            if (value is DateTime) parameter.DbType = System.Data.DbType.DateTime2;
            command.Parameters.Add(parameter);
        }

        using var reader = command.ExecuteReader();
        for (var row = new object[reader.FieldCount]; reader.Read(); row = new object[row.Length])
        {
            reader.GetValues(row);
            yield return row;
        }
    }

    /// <summary>Runs a statement, and returns its first value; null if it has none.</summary>
    public long? Run(string sql, params object[] values) =>
        Rows(sql, values).ToList() is [[not DBNull and var value, ..], ..]
            ? Convert.ToInt64(value, null)
            : null;

    public void Insert(string table, List<(string Column, object Value)> row) => Run(
        $"insert into [{table}] ({string.Join(", ", row.Select(field => $"[{table}.{field.Column}]"))}) "
        + For("", "overriding system value ", "", "")
        + $"values ({string.Join(", ", row.Select((_, index) => $"@p{index}"))})",
        [.. row.Select(field => field.Value)]);

    /// <summary>Whether a column exists. A failure would end a transaction, so ask before it.</summary>
    public bool Has(string table, string column)
    {
        try
        {
            return Run($"select {column} from {table} where 1 = 0") is null;
        }
        catch (DbException)
        {
            return false;
        }
    }

    public void Begin() => _owner._transaction ??= _connection.BeginTransaction();

    public void Commit() => _transaction?.Commit();

    public void Dispose() => _connection.Dispose();

    [GeneratedRegex(@"\[(\w+)\.?([\w-]*)\]")]
    private static partial Regex Names();

    // SQLite would take an unknown name in double quotes for a text.
    private string Quote(string name) => For($"`{name}`", $"\"{name}\"", $"\"{name}\"", $"`{name}`");

    private static Type? TypeOf(string name) =>
        Type.GetType($"Akka.Persistence.Sql.{name}, Akka.Persistence.Sql");

    private static object? ValueOf(object? owner, string property) => owner?.GetType()
        .GetProperty(property, BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)!
        .GetValue(owner);

    // In the plugin's order: the DataOptions of this section, those of all sections, the connection string.
    private DbConnection Connect(ActorSystemSetup setups)
    {
        object?[] own = [Section.GetString("plugin-id") ?? "", null];
        if (Find("MultiDataOptionsSetup") is { } multi)
            multi.GetType().GetMethod("TryGetDataOptionsFor")!.Invoke(multi, own);
        object[] settings = (own[1] ?? ValueOf(Find("DataOptionsSetup"), "DataOptions")) is { } options
            ? [options]
            : [Section.GetString("provider-name"), Section.GetString("connection-string")];
        var type = Type.GetType("LinqToDB.Data.DataConnection, linq2db", throwOnError: true)!;
        var open = type.GetMethod("OpenDbConnection") ?? type.GetMethod("get_Connection")!;
        return (DbConnection)open.Invoke(
            Activator.CreateInstance(type, settings), BindingFlags.DoNotWrapExceptions, null, null, null)!;

        object? Find(string name) => TypeOf($"Config.{name}") is not { } setup ? null : ValueOf(
            typeof(ActorSystemSetup).GetMethod("Get")!.MakeGenericMethod(setup).Invoke(setups, null),
            "Value");
    }
}
