using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Metadata.Conventions;
using Microsoft.EntityFrameworkCore.Metadata.Conventions.Infrastructure;
using Microsoft.EntityFrameworkCore.Query;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using RaftAkka.Typed.Shapes;
using RaftAkka.Views.Translating;

namespace RaftAkka.Views.Models;

/// <summary>
/// Makes the application's converters in a model run in the invariant culture, and gives columns the
/// <see cref="Collations"/> of their types. As an extension of a context's options, it adds itself to that
/// context's conventions, and adds the translation of its queries.
/// </summary>
internal sealed class InvariantConvention : ConventionExtension
{
    public override void ApplyServices(IServiceCollection services)
    {
        new EntityFrameworkRelationalServicesBuilder(services)
            .TryAdd<IConventionSetPlugin, InvariantConvention>()
            .TryAdd<IRelationalTypeMappingSourcePlugin, StoredForms>()
            .TryAdd<IMethodCallTranslatorPlugin, MarkerTranslator>()
            .TryAdd<IAggregateMethodCallTranslatorPlugin, MarkerTranslator>();
        services.Replace(
            ServiceDescriptor.Scoped<IQueryTranslationPreprocessorFactory, RewritingPreprocessors>());
    }

    public override void ProcessModelFinalizing(
        IConventionModelBuilder modelBuilder, IConventionContext<IConventionModelBuilder> context)
    {
        // A foreign key has the converter of its principal, so read all converters before changing any.
        var properties = Types.Walk<IMutableTypeBase>(
                ((IMutableModel)modelBuilder.Metadata).GetEntityTypes(),
                type => type.GetDeclaredComplexProperties().Select(one => one.ComplexType))
            .SelectMany(type => type.GetDeclaredProperties())
            .Select(one => (one, one.GetValueConverter(), one.GetElementType()?.GetValueConverter()))
            .ToList();
        foreach (var (property, ofValue, ofElements) in properties)
        {
            if (Wrap(ofValue) is { } value) property.SetValueConverter(value);
            if (Wrap(ofElements) is { } elements) property.GetElementType()!.SetValueConverter(elements);
            Complete(property, ofValue?.ProviderClrType ?? property.GetProviderClrType());
        }
    }

    private static void Complete(IMutableProperty property, Type? converted)
    {
        // EF Core gets this converter from the type mapping. Libraries such as linq2db only look at the
        // property.
        var stored = (converted ?? property.ClrType).Plain();
        if (converted is null && stored == typeof(DateTime)) property.SetValueConverter(StoredForms.Utc);
        if (property.DeclaringType.IsMappedToJson()) return;

        var own = property[RelationalAnnotationNames.Collation];
        if (own is null && Collations.For(stored) is { } collation) property.SetCollation(collation);

        var declared = $"{own} {property[RelationalAnnotationNames.ColumnType]}".Split(' ');
        if (converted is null && stored == typeof(string) && declared.Any(Collations.IsNoCase))
            property.SetTypeMapping(StoredForms.NoCase);
    }

    // EF Core's built-in converters are not wrapped: they specify their culture, and providers recognize some
    // by their class.
    private static ValueConverter? Wrap(ValueConverter? converter) =>
        converter is null || (converter.GetType().Namespace == typeof(ValueConverter).Namespace
            && !converter.GetType().IsMadeFrom(typeof(ValueConverter<,>)))
            ? null
            : (ValueConverter)Activator.CreateInstance(
                typeof(InvariantConverter<,>).MakeGenericType(
                    converter.ModelClrType, converter.ProviderClrType),
                converter)!;
}
