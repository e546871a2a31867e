using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Code;
using RaftAkka.Views.Files;
using RaftAkka.Views.Models;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views;

/// <summary>Creates the contexts of one view, for its handler and for queries.</summary>
/// <param name="services">Has the application's loggers.</param>
internal sealed class ViewContexts<TContext>(IServiceProvider services)
    where TContext : DbContext
{
    // Increment it when the layout of our own tables changes, or the meaning of a handler's queries.
    private const int FileFormat = 2;

    private static readonly Lazy<ObjectFactory<TContext>> Factory =
        new(() => ActivatorUtilities.CreateFactory<TContext>([typeof(DbContextOptions<TContext>)]));

    private ViewModel? _model;
    private bool _hasFilters;

    /// <summary>
    /// The model's obstacle to batching. It is valid once <see cref="Mistakes"/> has found no mistakes.
    /// </summary>
    public string? BatchObstacle => _model!.BatchObstacle;

    /// <summary>
    /// The classes of the application's interceptors. Also valid only after <c>Mistakes</c>.
    /// </summary>
    public IReadOnlyList<Type> Interceptors { get; private set; } = [];

    /// <summary>Says why the class cannot be a view's context.</summary>
    public IReadOnlyList<string> Mistakes()
    {
        // A context cannot inject services: no DI scope would fit both the long-lived handler and the
        // queries.
        var name = typeof(TContext).Name;
        if (typeof(TContext).GetConstructors() is not [var only] || only.GetParameters() is not [var options]
            || !options.ParameterType.IsAssignableFrom(typeof(DbContextOptions<TContext>)))
            return [$"{name} needs one public constructor, which takes only DbContextOptions<{name}>."];

        // Create the model in the invariant culture, because its defaults and seed data end up in rows.
        using var culture = InvariantScope.Enter();
        using var connection = new SqliteConnection();
        using var context = NewWithoutFile(connection);
        if (context.Database.GetDbConnection() != connection || connection.ConnectionString.Length > 0)
            return [$"{name} chooses its database in OnConfiguring. Remove that: the view chooses its file."];

        var added = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();
        Interceptors = [.. (added?.Interceptors ?? []).Select(one => one.GetType()).Distinct()];
        _model = new ViewModel(context);
        _hasFilters = WithoutQueryFilters.HasFilters(context.Model);
        using var writer = _hasFilters ? NewWriter(connectionString: "", interceptors: []) : null;
        return writer is not null && WithoutQueryFilters.HasFilters(writer.Model)
            ?
            [
                $"{name} has query filters in a model that it passes to UseModel, and they would hide rows "
                + "from the handler. Define the model in OnModelCreating.",
            ]
            : _model.Mistakes;
    }

    /// <summary>Call it after <see cref="Mistakes"/> has found none.</summary>
    public CodeHash CodeOf(Type handler, ViewOptions options, ReadingCode reading) => _model!.Code.HashWith(
        reading.NewRoots(), typeof(TContext), handler,
        isRegistered: services.GetService<IServiceProviderIsService>()?.IsService(handler) ?? true,
        options.EventTypes);

    /// <summary>Call it after <see cref="Mistakes"/> has found none.</summary>
    public FileLayout LayoutOf(ViewOptions options, CodeHash code) => _model!.LayoutWith(
    [
        new("the format of RaftAkka's files", [$"{FileFormat}"]),
        new("the code that computes its rows", [code.Text]),
        new(nameof(options.Version), [$"{options.Version}"]),
        new(nameof(options.AcceptsGaps), [$"{options.AcceptsGaps}"]),
        new("IdPrefixes or Tag", [Convert.ToHexString(options.Selection.Encode())]),
        new(nameof(options.EventTypes), AsSet(options.EventTypes.Select(type => $"{type}"))),
        new(nameof(options.EventManifests), AsSet(options.EventManifests)),
        .. options.ForeignPrefixes.Select(prefix => new LayoutPart($"the ids under '{prefix}'", ["unread"])),

        // Before 0.9.0, query filters hid rows from the handler, so such files must be rebuilt.
        .. _hasFilters ? [new("the rows that its handler sees", ["all"])] : (LayoutPart[])[],
    ]);

    /// <summary>
    /// EF Core completes a model at its first use, and that can fail on two threads at once, such as the
    /// handler's and a query's. So call this before the view starts.
    /// </summary>
    public void CompleteModel()
    {
        using var culture = InvariantScope.Enter();
        using var connection = new SqliteConnection();
        using var context = NewWithoutFile(connection);
        lock (Factory) context.Model.GetRelationalModel();
    }

    // The handler's context gets no logger, which would otherwise log every statement of a build.
    public TContext NewWriter(string connectionString, IInterceptor[] interceptors)
    {
        var options = NewOptions().UseSqlite(connectionString).AddInterceptors(interceptors).Options;
        var own = _hasFilters ? options.WithExtension(new WithoutQueryFilters()) : options;
        return Factory.Value(services, [own]);
    }

    public IDbContextFactory<TContext> ForQueries(QuerySource source, ViewGate gate)
    {
        var options = NewOptions()
            .UseApplicationServiceProvider(services)
            .UseSqlite(QueryConnection.NoFile)
            .UseQueryTrackingBehavior(QueryTrackingBehavior.NoTracking);
        var setup = new ConnectionSetup((context, _) => QueryConnection.Create(source, context));
        options.AddInterceptors(setup, new QueryInterceptor(source.Name), new DamageInterceptor(gate));
        return new QueryContexts(services, options.Options);
    }

    private static IEnumerable<string> AsSet(IEnumerable<string> names) =>
        names.Distinct().Order(StringComparer.Ordinal);

    // Libraries such as linq2db need EF Core's own services, so no context calls ReplaceService.
    private static DbContextOptionsBuilder<TContext> NewOptions() =>
        new((DbContextOptions<TContext>)new DbContextOptions<TContext>()
            .WithExtension(new InvariantConvention()));

    private TContext NewWithoutFile(SqliteConnection connection) =>
        Factory.Value(services, [NewOptions().UseSqlite(connection).Options]);

    private sealed class QueryContexts(IServiceProvider services, DbContextOptions<TContext> options)
        : IDbContextFactory<TContext>
    {
        public TContext CreateDbContext() => Factory.Value(services, [options]);
    }
}
