using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace RaftAkka.Views.Models;

/// <summary>An extension of a context's options that has no settings, and changes its final model.</summary>
internal abstract class ConventionExtension
    : IDbContextOptionsExtension, IConventionSetPlugin, IModelFinalizingConvention
{
    public DbContextOptionsExtensionInfo Info => new ExtensionInfo(this);

    /// <summary>An override must register its own class as an <see cref="IConventionSetPlugin"/>.</summary>
    public abstract void ApplyServices(IServiceCollection services);

    public abstract void ProcessModelFinalizing(
        IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context);

    public void Validate(IDbContextOptions options)
    {
    }

    public ConventionSet ModifyConventions(ConventionSet conventionSet)
    {
        conventionSet.Add(this);
        return conventionSet;
    }

    private sealed class ExtensionInfo(IDbContextOptionsExtension extension)
        : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
            other.Extension.GetType() == Extension.GetType();

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo)
        {
        }
    }
}
