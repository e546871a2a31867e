using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>Who owns an assembly's code, which decides how it enters a <see cref="CodeHash"/>.</summary>
internal enum Origin
{
    /// <summary>
    /// .NET, Akka.NET or RaftAkka. It is not hashed, so a host can patch it without causing a replay.
    /// </summary>
    Platform,

    /// <summary>It is signed with a key that the application does not use. It is hashed as a whole.</summary>
    Library,

    /// <summary>Each method is hashed separately. That is also correct for an unsigned library.</summary>
    Application,
}

/// <summary>An application's assemblies and all that they reference, even those not loaded yet.</summary>
/// <remarks>
/// A code hash must miss nothing, so it covers every assembly that may be the application's. A check that
/// rejects code must be sure who owns it, so it uses <see cref="IsProject"/> instead.
/// </remarks>
internal sealed class ApplicationBuild
{
    // The build puts this key into the metadata of each RaftAkka assembly.
    private const string OwnMark = "IsPartOfRaftAkka";

    // The keys that sign .NET, ASP.NET Core, EF Core and Microsoft.Extensions.
    private static readonly FrozenSet<string> KeysOfDotNet =
    [
        "7cec85d7bea7798e", "b77a5c561934e089", "b03f5f7f11d50a3a", "cc7b13ffcd2ddd51", "31bf3856ad364e35",
        "adb9793829ddae60",
    ];

    private static readonly ConditionalWeakTable<Assembly, Facts> Known = [];
    private static readonly FrozenSet<string> ProjectNames = [.. ReadProjectNames()];

    // Loads all projects explicitly, because the compiler drops the reference to a project whose classes are
    // only found by an assembly scan or through configuration.
    private static readonly Lazy<Assembly[]> Projects = new(() =>
        [.. ProjectNames.Select(name => TryLoad(AssemblyLoadContext.Default, new(name))).OfType<Assembly>()]);

    private readonly HashSet<string> _ownKeys;
    private readonly List<Assembly> _all;

    /// <param name="own">Assemblies that are surely the application's.</param>
    /// <param name="others">Other assemblies that the application uses.</param>
    public ApplicationBuild(IReadOnlyList<Assembly> own, IEnumerable<Assembly> others)
    {
        // The projects come from the process's deps.json, so skip them for a program in another load context.
        if (own.Any(one => AssemblyLoadContext.GetLoadContext(one) == AssemblyLoadContext.Default))
            own = [.. own, .. Projects.Value];
        _ownKeys = ["", .. own.Select(one => FactsOf(one).Key)];
        _all = [.. WithReferences(own.Concat(others))];
    }

    /// <summary>All assemblies except those with the origin <c>Platform</c>.</summary>
    public IReadOnlyList<Assembly> Assemblies => _all;

    /// <summary>Those with the origin <see cref="Origin.Application"/>.</summary>
    public IEnumerable<Assembly> OwnAssemblies => _all.Where(one => OriginOf(one) == Origin.Application);

    /// <summary>The types of the application's assemblies, nested ones included.</summary>
    public IEnumerable<Type> OwnTypes => Own.SelectMany(one => one.Types);

    private IEnumerable<Facts> Own => OwnAssemblies.Select(FactsOf);

    /// <summary>
    /// Whether the program's <c>deps.json</c> lists an assembly as a project, and not as a package. A program
    /// that is published as a single file has no such file, and so no known project.
    /// </summary>
    public static bool IsProject(Assembly assembly) => ProjectNames.Contains(assembly.GetName().Name!);

    public static bool IsOfPlatform(Type? type) =>
        type is null || type.HasElementType || FactsOf(type.Assembly).IsPlatform;

    /// <summary>
    /// The module version ids of assemblies, and of all that they reference. The compiler derives these ids
    /// from the code, so they do not change when the program is copied, put into an image or published as one
    /// file.
    /// </summary>
    public static IEnumerable<string> VersionsOf(IEnumerable<Assembly> roots) => WithReferences(roots)
        .Select(one => $"{one.ManifestModule.ModuleVersionId}").Order(StringComparer.Ordinal);

    public Origin OriginOf(Assembly assembly) => FactsOf(assembly) switch
    {
        { IsPlatform: true } => Origin.Platform,
        { Key: var key } => _ownKeys.Contains(key) ? Origin.Application : Origin.Library,
    };

    public bool IsOwn(Type? type) =>
        type is { HasElementType: false } && OriginOf(type.Assembly) == Origin.Application;

    /// <summary>The application's types that derive from a type, or implement it.</summary>
    public IEnumerable<Type> SubtypesOf(Type type) =>
        type.IsSealed ? [] : Own.SelectMany(one => one.Subtypes[type.Definition()]);

    private static Facts FactsOf(Assembly assembly) => Known.GetValue(assembly, one => new Facts(one));

    private static string KeyOf(AssemblyName name) =>
        Convert.ToHexStringLower(name.GetPublicKeyToken() ?? []);

    private static bool IsOfDotNet(AssemblyName name) => KeysOfDotNet.Contains(KeyOf(name));

    // Dynamic assemblies are left out, because they get a new id in each process.
    private static IEnumerable<Assembly> WithReferences(IEnumerable<Assembly> roots) => Types.Walk(
        roots.Where(root => !root.IsDynamic && !FactsOf(root).IsPlatform), one => FactsOf(one).References);

    [SuppressMessage("ApiDesign", "RS0030", Justification = "The file is a constant part of the program.")]
    private static List<string> ReadProjectNames()
    {
        var path = (AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string)?.Split(';')[0];
        if (!File.Exists(path)) return [];

        using var file = JsonDocument.Parse(File.ReadAllText(path));
        var libraries = file.RootElement.GetProperty("libraries");

        // Exclude RaftAkka, which is also listed as a project if the application builds it from source.
        return
        [
            .. from target in file.RootElement.GetProperty("targets").EnumerateObject()
               from library in target.Value.EnumerateObject()
               where libraries.GetProperty(library.Name).GetProperty("type").ValueEquals("project")
                   && library.Value.TryGetProperty("runtime", out _)
               from assembly in library.Value.GetProperty("runtime").EnumerateObject()
               where !assembly.Name.StartsWith("RaftAkka.", StringComparison.Ordinal)
               select Path.GetFileNameWithoutExtension(assembly.Name),
        ];
    }

    private static Assembly? TryLoad(AssemblyLoadContext context, AssemblyName name)
    {
        try
        {
            return context.LoadFromAssemblyName(name);
        }
        catch (Exception e) when (e is FileNotFoundException or FileLoadException or BadImageFormatException)
        {
            return null;   // A library may refer to an optional one, whose code then cannot run either.
        }
    }

    private sealed class Facts(Assembly assembly)
    {
        private readonly AssemblyLoadContext _context =
            AssemblyLoadContext.GetLoadContext(assembly) ?? AssemblyLoadContext.Default;

        public string Key { get; } = KeyOf(assembly.GetName());

        public bool IsPlatform { get; } = IsOfDotNet(assembly.GetName())
            || assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Any(one => one.Key == OwnMark)
            || (assembly.GetName().Name!.StartsWith("Akka", StringComparison.Ordinal)
                && assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company == "Akka.NET Team");

        public Assembly[] References => field ??=
        [
            .. assembly.GetReferencedAssemblies().Where(name => !IsOfDotNet(name))
                .Select(name => TryLoad(_context, name)).OfType<Assembly>()
                .Where(one => !FactsOf(one).IsPlatform),
        ];

        public Type[] Types => field ??= [.. DerivedTypes.TypesOf(assembly)];

        public ILookup<Type, Type> Subtypes => field ??= Types
            .SelectMany(type => type.WithBases().Skip(1).Concat(type.GetInterfaces())
                .Select(parent => parent.Definition()).Distinct().Select(parent => (parent, type)))
            .ToLookup(pair => pair.parent, pair => pair.type);
    }
}
