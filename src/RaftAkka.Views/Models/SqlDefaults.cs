using Microsoft.Data.Sqlite;

namespace RaftAkka.Views.Models;

/// <summary>
/// Lets SQLite judge the default of a column. It refuses a clock or chance in a generated column, and knows
/// that <c>datetime()</c> has one, while <c>datetime('2020-01-01')</c> and <c>'random'</c> have none.
/// </summary>
internal static class SqlDefaults
{
    private const string UnknownFunction = "no such function: ";

    public static bool Varies(string sql)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        using var trial = connection.CreateCommand();
        trial.CommandText =
            $"CREATE TABLE IF NOT EXISTS trial (a, b AS ({sql}\n) STORED); INSERT INTO trial (a) VALUES (1)";
        var standIns = new HashSet<string>();
        while (true)
        {
            try
            {
                trial.ExecuteNonQuery();
                return false;
            }
            catch (SqliteException e)
            {
                // SQLite has one code for all of these errors.
                if (e.Message.Split(UnknownFunction) is not [_, var rest])
                    return e.Message.Contains("non-deterministic", StringComparison.Ordinal);

                // The application's own function proves nothing, but its arguments may.
                var name = rest.TrimEnd('\'', '.');
                if (!standIns.Add(name)) return false;

                connection.CreateFunction(name, (object?[] _) => 0, isDeterministic: true);
            }
        }
    }
}
