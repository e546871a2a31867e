using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Code;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>An edited program. Its assemblies have no files, as in an application of a single file.</summary>
internal sealed class CompiledRelease : IDisposable
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.Linq;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private const string WebUsings = """
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.AspNetCore.Routing;
        global using Microsoft.Extensions.DependencyInjection;
        global using Microsoft.Extensions.Configuration;
        global using Microsoft.Extensions.Hosting;
        global using Microsoft.Extensions.Logging;
        """;

    private static readonly string[] Prefixes =
        ["System", "Microsoft.", "Akka", "RaftAkka", "netstandard", "Newtonsoft"];

    private static readonly ConcurrentDictionary<string, byte[]> Libraries = new();

    private static readonly MetadataReference[] Platform =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Prefixes.Any(Path.GetFileName(path).StartsWith))
            .Where(path => Path.GetFileName(path) != "System.Linq.Async.dll")   // It clashes with .NET's.
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private readonly AssemblyLoadContext _process = new("release");
    private readonly Dictionary<string, string> _edits;
    private readonly HashSet<string> _made = [];
    private readonly ServiceCollection _services = [];
    private readonly Assembly _program;
    private readonly Config _journal = Config.Empty;
    private readonly ExtendedActorSystem _system;

    private CompiledRelease(bool isTemplate, string[] edits, string? missing = null)
    {
        _edits = edits.Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);
        ActorSystemSetup setup;
        if (isTemplate)
        {
            string[] files = ["Order", "Customer", "Mailer", "OrderList", "OrderApi", "HttpErrors"];
            _program = Load(Compile("Shop", [WebUsings, .. files.Select(one => Read($"Template.{one}"))]));
            setup = new TypedValueOptions(_program).ToSetup();
        }
        else
        {
            var libraries = new List<MetadataReference>();
            foreach (var name in (string[])["Rules", "Library"])
            {
                var image = Libraries.GetOrAdd(Read(name), source => Compile(name, [source]));
                libraries.Add(MetadataReference.CreateFromImage(image));
                if (name != missing) Load(image);
            }

            _program = Load(Compile("Bank", [Read("Bank")], libraries));
            var program = Find("Program");
            setup = (ActorSystemSetup)program.GetMethod("Setup")!.Invoke(null, null)!;
            program.GetMethod("AddTo")!.Invoke(null, [_services]);
            _journal = (string)program.GetField("Journal")!.GetRawConstantValue()!;
        }

        Assert.Empty(_edits.Keys.Except(_made));
        _system = TimerlessSystem.Create(
            "release", setup.And(BootstrapSetup.Create().WithConfig("akka.loglevel = OFF")));
    }

    /// <param name="edits">Pairs of a text, which the sources have once, and its replacement.</param>
    public static CompiledRelease OfBank(params string[] edits) => new(isTemplate: false, edits);

    public static CompiledRelease OfBankWithout(string assembly) => new(isTemplate: false, [], assembly);

    /// <inheritdoc cref="OfBank"/>
    public static CompiledRelease OfTemplate(params string[] edits) => new(isTemplate: true, edits);

    public CodeHash HashOfAggregate(string name)
    {
        using var names = _process.EnterContextualReflection();
        var type = Find(name);
        var state = type.GetMethod("Apply", BindingFlags.Instance | BindingFlags.NonPublic)!.ReturnType;
        return new ApplicationCode(new Payloads(_system, null), _journal, _program).HashOf(type, state);
    }

    public CodeHash HashOfView(string context, string handler, params string[] events)
    {
        using var names = _process.EnterContextualReflection();
        var options = new ViewOptions { EventTypes = [.. events.Select(Find)] };
        var reading = new ReadingCode(new Payloads(_system, null), _journal, _program);
        return (CodeHash)new Func<Type, ViewOptions, ReadingCode, CodeHash>(HashOf<DbContext>).Method
            .GetGenericMethodDefinition().MakeGenericMethod(Find(context))
            .Invoke(this, [Find(handler), options, reading])!;
    }

    public void Dispose() => _system.Dispose();

    private CodeHash HashOf<TContext>(Type handler, ViewOptions options, ReadingCode reading)
        where TContext : DbContext
    {
        var contexts = new ViewContexts<TContext>(_services.BuildServiceProvider());
        Assert.Empty(contexts.Mistakes());
        return contexts.CodeOf(handler, options, reading);
    }

    private Type Find(string name) => _program.GetType($"{_program.GetName().Name}.{name}", true)!;

    private Assembly Load(byte[] image) => _process.LoadFromStream(new MemoryStream(image));

    private string Read(string resource)
    {
        using var reader = new StreamReader(GetType().Assembly.GetManifestResourceStream(resource)!);
        var source = reader.ReadToEnd();
        foreach (var (old, next) in _edits)
        {
            if (source.Split(old) is not [var before, var after] || !_made.Add(old)) continue;

            source = before + next + after;
        }

        return source;
    }

    public static byte[] Compile(string name, string[] sources, params List<MetadataReference> libraries)
    {
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release,
            nullableContextOptions: NullableContextOptions.Enable, deterministic: true,
            concurrentBuild: false);

        // Any key but that of .NET marks a library of another maker.
        if (name == "Library")
            options = options.WithPublicSign(true)
                .WithCryptoPublicKey([.. typeof(FactAttribute).Assembly.GetName().GetPublicKey()!]);

        var trees = sources.Append(Usings).Select(source => CSharpSyntaxTree.ParseText(source));
        using var image = new MemoryStream();
        var result = CSharpCompilation.Create(name, trees, [.. Platform, .. libraries], options).Emit(image);
        Assert.Empty(result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error));
        return image.ToArray();
    }
}
