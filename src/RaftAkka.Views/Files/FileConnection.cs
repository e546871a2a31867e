using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace RaftAkka.Views.Files;

/// <summary>Creates the application's context with a connection string and the view's interceptors.</summary>
internal delegate DbContext ContextSource(string connectionString, IInterceptor[] interceptors);

/// <summary>
/// An open connection that can write a view's file, with the application's context that has opened it. So it
/// has that context's collations and functions, without which SQLite would check or sort an index wrongly.
/// </summary>
internal sealed class FileConnection : IDisposable
{
    /// <summary>SQLite cuts a larger write-ahead log back to this size when the log starts over.</summary>
    public const long LogBytesKept = 16 * 1024 * 1024;

    // A power cut loses only whole commits. The application's interceptors may have had queries in mind.
    private static readonly string Settings =
        $"PRAGMA query_only = OFF; PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = {LogBytesKept}";

    private FileConnection(SqliteConnection sqlite, DbContext context) =>
        (Sqlite, Context) = (sqlite, context);

    public SqliteConnection Sqlite { get; }

    public DbContext Context { get; }

    /// <summary>Opens a connection without a pool.</summary>
    public static FileConnection Open(ContextSource contexts, string path, SqliteOpenMode mode) =>
        Open(contexts, path, mode, new SqliteConnection());

    /// <summary>The same with a new connection of the caller's own class.</summary>
    public static FileConnection Open(
        ContextSource contexts, string path, SqliteOpenMode mode, SqliteConnection sqlite)
    {
        var text = new SqliteConnectionStringBuilder { DataSource = path, Mode = mode, Pooling = false }
            .ConnectionString;
        sqlite.ConnectionString = text;
        DbContext? context = null;
        try
        {
            // EF Core asks for another connection to see whether the file exists.
            var setup = new ConnectionSetup((_, asked) => asked == text ? sqlite : new(asked));
            context = contexts(text, [setup]);

            // An interceptor may have only the synchronous or only the asynchronous method. The connection
            // remembers the collations and functions of its first opening.
            context.Database.OpenConnection();
            context.Database.CloseConnection();
            context.Database.OpenConnectionAsync().GetAwaiter().GetResult();
            sqlite.Run(Settings);
            return new FileConnection(sqlite, context);
        }
        catch
        {
            sqlite.Dispose();
            context?.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Sqlite.Dispose();
        Context.Dispose();
    }
}
