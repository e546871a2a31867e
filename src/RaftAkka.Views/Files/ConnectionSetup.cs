using System.Data.Common;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace RaftAkka.Views.Files;

/// <summary>
/// Prepares every connection to a view's file: for the handler, queries, checks and purges. It runs before
/// the application's interceptors and the constructor of its context, so those can replace what it registers.
/// </summary>
/// <param name="create">Returns a closed connection for a context and its connection string.</param>
internal sealed class ConnectionSetup(Func<DbContext, string?, SqliteConnection> create)
    : DbConnectionInterceptor
{
    public const string DecimalCollation = "EF_DECIMAL";

    public override InterceptionResult<DbConnection> ConnectionCreating(
        ConnectionCreatingEventData eventData, InterceptionResult<DbConnection> result)
    {
        var connection = create(eventData.Context!, eventData.ConnectionString);
        AddProviderFunctions(connection, eventData.Context!);

        // EF Core's own two follow the thread's culture.
        connection.CreateCollation(DecimalCollation, CompareDecimals);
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

    // An exception in a collation ends the process, so a text that is no number sorts last.
    private static int CompareDecimals(string left, string right) => (Parse(left), Parse(right)) switch
    {
        ({ } first, { } second) => decimal.Compare(first, second),
        (null, null) => string.CompareOrdinal(left, right),
        (null, _) => 1,
        (_, null) => -1,
    };

    private static decimal? Parse(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;

    private static bool? IsMatch(string? pattern, string? input) =>
        pattern is null || input is null
            ? null
            : Regex.IsMatch(input, pattern, RegexOptions.CultureInvariant);
}
