using System.Reflection;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed.Code;

namespace RaftAkka.Persistence.Catalog;

/// <summary>The assemblies that have run on a journal, by their module version ids.</summary>
internal sealed record BuildList(IReadOnlyList<Guid> Modules)
{
    public bool HasAll(IEnumerable<Assembly> assemblies) =>
        assemblies.All(one => Modules.Contains(one.ManifestModule.ModuleVersionId));
}

/// <summary>Records this build in the catalog, so that a rollback to it is never refused.</summary>
internal sealed class KnownBuilds(Payloads payloads)
{
    private const string Name = "builds";

    // Each build in Development adds some modules. The limit still covers hundreds of releases.
    private const int ModulesMax = 4000;

    private IReadOnlyList<Guid> Own => field ??= FindOwn();

    public static BuildList In(CatalogContent catalog) => catalog.Find(Name)?.As<BuildList>() ?? new([]);

    /// <returns>The updated entry; null if the list already contains this build.</returns>
    public CatalogEntry? EntryBeside(BuildList known) => Own.Except(known.Modules).Any()
        ? CatalogValues.EntryOf(Name, new BuildList([.. Own.Union(known.Modules).Take(ModulesMax)]))
        : null;

    /// <summary>
    /// Identifies this build if the catalog has recorded only other builds. It is null if this build has run
    /// before, or if none has.
    /// </summary>
    public string? NameIfNew(CatalogContent catalog) =>
        In(catalog).Modules is [_, ..] known && Own.Except(known).Any()
            ? CatalogValues.HashOf(Own.Order())
            : null;

    private List<Guid> FindOwn()
    {
        Assembly?[] roots =
            [Assembly.GetEntryAssembly(), .. payloads.TypedValues?.Names.Options.Assemblies ?? []];
        return [.. ApplicationBuild.VersionsOf(roots.OfType<Assembly>()).Select(Guid.Parse)];
    }
}
