using System.Reflection;
using System.Runtime.Loader;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Identifies the build of an application by the module version ids of its assemblies. The compiler derives
/// them from the code, so they survive a copy, an image and a single file.
/// </summary>
/// <remarks>
/// A needless difference costs each aggregate one replay, and a missed one gives a wrong state. So all that
/// the application refers to counts, even if it has not run yet, except .NET and what this package refers to.
/// </remarks>
internal sealed class ApplicationCode
{
    // The keys that sign .NET, ASP.NET Core and Microsoft.Extensions. A host may patch those under a build.
    private static readonly HashSet<string> KeysOfDotNet =
    [
        "7cec85d7bea7798e", "b77a5c561934e089", "b03f5f7f11d50a3a", "cc7b13ffcd2ddd51", "31bf3856ad364e35",
        "adb9793829ddae60",
    ];

    private static readonly HashSet<string?> OwnLibraries =
    [
        typeof(Aggregate).Assembly.GetName().Name,
        .. typeof(Aggregate).Assembly.GetReferencedAssemblies().Select(name => name.Name),
    ];

    private readonly TypedValueSerializer _serializer;
    private readonly HashSet<Assembly> _assemblies;

    // One assembly may have several upcasters and adapters, of which a setting chooses some.
    private readonly string _readers;

    /// <param name="payloads">Has the typed values and the upcaster.</param>
    /// <param name="journal">The section of the journal's plugin, with its event adapters.</param>
    /// <param name="entry">The program, which provides the aggregates' services; null if unknown.</param>
    public ApplicationCode(Payloads payloads, Config journal, Assembly? entry)
    {
        _serializer = payloads.TypedValues!;
        var (options, mender) = (_serializer.Names.Options, payloads.Mender?.Method);
        var adapters = SettingsOf(journal, "event-adapters");
        Assembly?[] roots =
        [
            entry, mender?.Module.Assembly, .. options.Assemblies,
            .. options.Converters.Concat(options.ReadOnlyConverters).Select(one => one.GetType().Assembly),
            .. adapters.Select(adapter => Type.GetType(adapter.Value, throwOnError: false)?.Assembly),
        ];
        _assemblies = [.. WithReferences(roots.OfType<Assembly>(), known: [])];
        _readers = $"{mender?.DeclaringType}.{mender?.Name} "
            + string.Join(' ', adapters.Concat(SettingsOf(journal, "event-adapter-bindings")));
    }

    /// <summary>The assemblies that count for a class of aggregates.</summary>
    public IEnumerable<Assembly> AssembliesOf(AggregateType type)
    {
        var classes = Types.Walk([type.Class, type.State], one => one.GenericTypeArguments);
        return _assemblies.Concat(WithReferences(classes.Select(one => one.Assembly), known: _assemblies));
    }

    /// <summary>The build also has the initial state, which a setting may change.</summary>
    public BuildId BuildOf(AggregateType type)
    {
        var modules = AssembliesOf(type).Select(one => one.ManifestModule.ModuleVersionId).Order();
        var initialState = InitialStateCheck.HashOf(type, _serializer);
        var description = $"{type.Class}\n{initialState:x}\n{_readers}\n{string.Join(' ', modules)}";
        return new BuildId(SnapshotLabel.Of(description).Hash);
    }

    private static List<(string Path, string Value)> SettingsOf(Config journal, string section) =>
    [
        .. HoconTree.Leaves(journal.HasPath(section) ? journal.GetValue(section) : null, "")
            .Select(leaf => (leaf.Path, Value: leaf.Value.IsArray()
                ? string.Join(',', leaf.Value.GetStringList())
                : leaf.Value.GetString() ?? ""))
            .OrderBy(leaf => leaf.Path, StringComparer.Ordinal),
    ];

    private static IEnumerable<Assembly> WithReferences(IEnumerable<Assembly> roots, HashSet<Assembly> known)
    {
        // An assembly that a process emits has another id each time.
        return Types.Walk(
            roots.Where(root => !root.IsDynamic && Counts(root.GetName()) && !known.Contains(root)),
            ReferencesOf);

        IEnumerable<Assembly> ReferencesOf(Assembly assembly) => assembly.GetReferencedAssemblies()
            .Where(Counts).Select(name => TryLoad(name, assembly)).OfType<Assembly>().Except(known);
    }

    private static bool Counts(AssemblyName name) => !OwnLibraries.Contains(name.Name)
        && !KeysOfDotNet.Contains(Convert.ToHexStringLower(name.GetPublicKeyToken() ?? []));

    private static Assembly? TryLoad(AssemblyName name, Assembly user)
    {
        try
        {
            return (AssemblyLoadContext.GetLoadContext(user) ?? AssemblyLoadContext.Default)
                .LoadFromAssemblyName(name);
        }
        catch (Exception e) when (e is FileNotFoundException or FileLoadException or BadImageFormatException)
        {
            return null;   // A library may refer to an optional one, whose code then cannot run either.
        }
    }
}
