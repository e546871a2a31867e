using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace RaftAkka.Views.Models;

/// <summary>
/// Gives a context a model without global query filters. A filter would hide rows from a handler, which would
/// then lose an update, or keep a row that it has to erase. Contexts with this extension have services of
/// their own, so they share neither the model nor a compiled query with the application's queries.
/// </summary>
internal sealed class WithoutQueryFilters : ConventionExtension
{
    public static bool HasFilters(IReadOnlyModel model) =>
        model.GetEntityTypes().Any(type => type.GetDeclaredQueryFilters().Count > 0);

    public override void ApplyServices(IServiceCollection services) =>
        new EntityFrameworkServicesBuilder(services).TryAdd<IConventionSetPlugin, WithoutQueryFilters>();

    public override void ProcessModelFinalizing(
        IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context)
    {
        foreach (var type in ((IMutableModel)modelBuilder.Metadata).GetEntityTypes())
            foreach (var filter in type.GetDeclaredQueryFilters().ToList())
                if (filter.Key is { } key) type.SetQueryFilter(key, null);
                else type.SetQueryFilter(null);
    }
}
