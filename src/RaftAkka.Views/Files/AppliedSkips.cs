using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>Which events a view file skips at one offset. The numeric values are stored.</summary>
internal enum SkipExtent
{
    Nothing = 0,
    OneEvent = 1,
    RestOfId = 2,
}

/// <summary>
/// The skips that a view file has applied. Each skip is recorded before the file reaches the event. So if the
/// file is past an offset and has no record for it, that event was handled.
/// </summary>
internal sealed class AppliedSkips(SqliteConnection connection)
{
    private const string Table = "__RaftAkkaSkips";

    public Dictionary<long, SkipExtent> Read() =>
        connection.Run("SELECT 1 FROM sqlite_master WHERE name = @p0", Table) is null
            ? []
            : connection.Rows($"SELECT * FROM {Table}", row => (row.GetInt64(0), (SkipExtent)row.GetInt32(1)))
                .ToDictionary();

    public void Put(long offset, SkipExtent extent)
    {
        connection.Run($"CREATE TABLE IF NOT EXISTS {Table} (Offset INTEGER PRIMARY KEY, Extent)");
        connection.Run($"REPLACE INTO {Table} VALUES (@p0, @p1)", offset, (int)extent);
    }
}
