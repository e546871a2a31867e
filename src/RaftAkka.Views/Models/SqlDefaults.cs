using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Models;

/// <summary>
/// Lets SQLite judge the default of a column. A generated column takes the same expressions as a default, but
/// none with a clock or chance. SQLite knows that <c>datetime()</c> has one, while
/// <c>datetime('2020-01-01')</c> and <c>'random'</c> have none.
/// </summary>
internal static partial class SqlDefaults
{
    public static bool Varies(string sql)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();

        // The application's own function proves nothing, but its arguments may.
        var known = connection.Rows("SELECT name FROM pragma_function_list", row => row.GetString(0));
        var called = Calls().Matches(sql).Select(call => call.Groups["name"].Value);
        foreach (var name in called.Except(known, StringComparer.OrdinalIgnoreCase))
            connection.CreateFunction(name, (object?[] _) => 0, isDeterministic: true);

        return Accepts(connection, "plain", $"DEFAULT ({sql}\n)")
            && !Accepts(connection, "strict", $"AS ({sql}\n) STORED");
    }

    private static bool Accepts(SqliteConnection connection, string table, string column)
    {
        try
        {
            connection.Run($"CREATE TABLE [{table}] (a, b {column}); INSERT INTO [{table}] (a) VALUES (1)");
            return true;
        }
        catch (SqliteException)
        {
            return false;
        }
    }

    [GeneratedRegex("""(?<name>\w{1,63})["\]`]?\s*\(""")]
    private static partial Regex Calls();
}
