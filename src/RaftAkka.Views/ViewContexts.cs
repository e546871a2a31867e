using System.Security.Cryptography;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>Creates the contexts of one view, for its handler and for queries.</summary>
/// <param name="services">Has what a constructor takes beside its options.</param>
internal sealed class ViewContexts<TContext>(IServiceProvider services)
    where TContext : DbContext
{
    // A new layout of our own tables needs a new number.
    private const int FileFormat = 1;

    private static readonly Lazy<ObjectFactory<TContext>> Factory =
        new(() => ActivatorUtilities.CreateFactory<TContext>([typeof(DbContextOptions<TContext>)]));

    /// <summary>Says why the class cannot be a view's context; null if it can.</summary>
    public string? FindMistake()
    {
        var name = typeof(TContext).Name;
        var parameters = typeof(TContext).GetConstructors().SelectMany(one => one.GetParameters());
        if (!parameters.Any(one => one.ParameterType.IsAssignableTo(typeof(DbContextOptions))))
            return $"{name} has no public constructor that takes DbContextOptions<{name}>. Add one, and pass "
                + "the options to its base class.";

        using var connection = new SqliteConnection();
        using var context = NewWriter(connection);
        return context.Database.GetDbConnection() == connection && connection.ConnectionString.Length == 0
            ? null
            : $"{name} chooses its database in OnConfiguring. Remove that call: the view chooses its file.";
    }

    public string FingerprintOf(ViewOptions options)
    {
        using var connection = new SqliteConnection();
        using var context = NewWriter(connection);
        string[] parts =
        [
            $"{FileFormat} {options.Version} {options.AcceptsGaps}",
            Convert.ToHexString(options.Selection.Encode()),
            .. options.EventTypes.Select(type => $"{type}").Distinct().Order(StringComparer.Ordinal),
            context.Database.GenerateCreateScript(),
        ];
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', parts)));
        return Convert.ToHexStringLower(hash, 0, 8);
    }

    // It has no logger, which would get each statement of a build.
    public TContext NewWriter(SqliteConnection connection)
    {
        var options = new DbContextOptionsBuilder<TContext>().UseSqlite(connection).Options;
        var context = Factory.Value(services, [options]);

        // A failure rolls back the whole transaction.
        context.Database.AutoSavepointsEnabled = false;
        return context;
    }

    public IDbContextFactory<TContext> ForQueries(QueryInterceptor interceptor)
    {
        var options = new DbContextOptionsBuilder<TContext>().UseApplicationServiceProvider(services);
        interceptor.AddTo(options);
        return new QueryContexts(services, options.Options);
    }

    private sealed class QueryContexts(IServiceProvider services, DbContextOptions<TContext> options)
        : IDbContextFactory<TContext>
    {
        public TContext CreateDbContext() => Factory.Value(services, [options]);
    }
}
