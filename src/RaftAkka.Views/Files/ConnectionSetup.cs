using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using RaftAkka.Views.Translating;

namespace RaftAkka.Views.Files;

/// <summary>
/// Prepares every connection to a view's file: for the handler, queries, checks and purges. It runs before
/// the application's interceptors and the constructor of its context, so those can replace what it registers.
/// </summary>
/// <param name="create">Returns a closed connection for a context and its connection string.</param>
internal sealed class ConnectionSetup(Func<DbContext, string?, SqliteConnection> create)
    : DbConnectionInterceptor
{
    // A regular expression that backtracks endlessly cannot be canceled, so it needs a timeout.
    private static readonly TimeSpan MatchTimeMax = TimeSpan.FromSeconds(1);

    public override InterceptionResult<DbConnection> ConnectionCreating(
        ConnectionCreatingEventData eventData, InterceptionResult<DbConnection> result)
    {
        var connection = create(eventData.Context!, eventData.ConnectionString);
        AddProviderFunctions(connection, eventData.Context!);
        Collations.AddTo(connection);
        DotNetFunction.AddTo(connection);

        // EF Core's own regexp function uses the thread's culture, and does not support backreferences.
        connection.CreateFunction<string?, string?, bool?>("regexp", IsMatch, isDeterministic: true);
        return InterceptionResult<DbConnection>.SuppressWithResult(connection);
    }

    // EF Core registers its functions on a connection from the options, but not on one from an interceptor.
    private static void AddProviderFunctions(SqliteConnection connection, DbContext context)
    {
        var provider = RelationalOptionsExtension.Extract(context.GetService<IDbContextOptions>());
        var options = new DbContextOptions<DbContext>().WithExtension(provider.WithConnection(connection));
        using var helper = new DbContext(options);
        helper.GetService<IRelationalConnection>();
    }

    private static bool? IsMatch(string? pattern, string? input) =>
        pattern is null || input is null
            ? null
            : Regex.IsMatch(input, pattern, RegexOptions.CultureInvariant, MatchTimeMax);
}
