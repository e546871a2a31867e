using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Files;

/// <summary>How much a file leaves out at one offset. The numbers are part of the format.</summary>
internal enum SkipExtent
{
    Nothing = 0,
    OneEvent = 1,
    RestOfId = 2,
}

/// <summary>
/// The skips that apply to a file's rows. The file records each skip before it reaches the event. So if it
/// has passed a skip without a record, it has handled that event.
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
