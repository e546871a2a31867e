using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Query;
using Microsoft.Extensions.DependencyInjection;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Lets a <see cref="QueryConnection"/> hand a whole query to another connection. An interceptor could not
/// tell a new query from the next command of a split query, which has to stay with its first one.
/// </summary>
internal sealed class NestedQueries : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => new ExtensionInfo(this);

    // Unlike ReplaceService, an extension also allows a context with UseInternalServiceProvider.
    public static void AddTo(DbContextOptionsBuilder options) =>
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new NestedQueries());

    public void ApplyServices(IServiceCollection services) =>
        services.AddScoped<IQueryContextFactory, QueryContexts>();

    public void Validate(IDbContextOptions options)
    {
        // It has no options.
    }

    private sealed class QueryContexts(
        QueryContextDependencies core, RelationalQueryContextDependencies relational) : IQueryContextFactory
    {
        public QueryContext Create()
        {
            var own = relational.RelationalConnection.DbConnection as QueryConnection;
            var other = own?.FindOtherForQuery();
            var chosen = other is null ? relational : relational with { RelationalConnection = other };
            return new RelationalQueryContext(core, chosen);
        }
    }

    private sealed class ExtensionInfo(NestedQueries extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
            other is ExtensionInfo;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) =>
            debugInfo[$"RaftAkka:{nameof(NestedQueries)}"] = "1";
    }
}
