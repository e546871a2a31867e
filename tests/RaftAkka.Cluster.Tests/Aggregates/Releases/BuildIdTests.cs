using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.Loader;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Tests.Aggregates.Engine;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>The assemblies of these programs have no files, as in an application of a single file.</summary>
public sealed class BuildIdTests : IDisposable
{
    private static readonly AggregateType Carts = new(
        typeof(Cart), "cart", new AggregateOptions("cart"), new ServiceCollection().BuildServiceProvider());

    private readonly VirtualInstance _instance = new(type => type.Namespace == typeof(Cart).Namespace);

    [Fact]
    public void A_library_that_the_program_refers_to_counts_before_it_has_run()
    {
        var rules = Compile("Rules", typeof(object));
        var program = Compile("Program", Load("Rules", rules).GetType("Rules")!);

        var build = BuildOf(Load("Program", program, rules));

        Assert.Equal(build, BuildOf(Load("Program", program, rules)));
        Assert.NotEqual(build, BuildOf(Load("Program", program, Compile("Rules", typeof(object)))));
    }

    [Fact]
    public void A_missing_library_does_not_prevent_the_start()
    {
        var program = Compile("Program", Load("Rules", Compile("Rules", typeof(object))).GetType("Rules")!);

        Assert.NotEqual(BuildOf(entry: null), BuildOf(Load("Program", program)));
    }

    [Fact]
    public void The_settings_of_the_event_adapters_count_in_any_order()
    {
        const string First = "event-adapters.a = \"System.String\"\n";
        const string Second = "event-adapters.b = \"System.Int32\"\n";
        const string Binding = "event-adapter-bindings { \"Shop.Paid, Shop\" = [a, b] }";

        var build = BuildOf(entry: null, First + Second);

        Assert.Equal(build, BuildOf(entry: null, Second + First));
        Assert.NotEqual(build, BuildOf(entry: null, First));
        Assert.NotEqual(build, BuildOf(entry: null, First + Second + Binding));
    }

    [Fact]
    public void A_patch_of_DotNet_is_no_new_build()
    {
        var code = new ApplicationCode(_instance.Payloads, Config.Empty, entry: null);

        var counted = code.AssembliesOf(Carts).ToList();

        Assert.Contains(typeof(Cart).Assembly, counted);
        Assert.DoesNotContain(
            counted, one => Path.GetDirectoryName(one.Location)!.Contains(".App", StringComparison.Ordinal));
    }

    [Fact]
    public void The_build_stands_in_bits_that_the_last_release_does_not_read()
    {
        var stamp = new SnapshotStamp(new SnapshotLabel(5), new BuildId(int.MaxValue));
        using var head = new Packer();

        var bytes = stamp.WriteTo(head, serializerId: 4713).ToArray();

        Assert.Equal("018180808050E9A48080F0FFFFFF7F", Convert.ToHexString(bytes));
        Assert.Equal(stamp, SnapshotStamp.Of(bytes));
        Assert.Equal(default, SnapshotStamp.Of(Convert.FromHexString("018180808050E924")).Build);
    }

    public void Dispose() => _instance.Dispose();

    // Each call gives another module version id, as a change of the source does.
    private static byte[] Compile(string name, Type parent)
    {
        var assembly = new PersistedAssemblyBuilder(new AssemblyName(name), typeof(object).Assembly);
        assembly.DefineDynamicModule(name).DefineType(name, TypeAttributes.Public, parent).CreateType();
        using var image = new MemoryStream();
        assembly.Save(image);
        return image.ToArray();
    }

    private static Assembly Load(string name, byte[] image, byte[]? library = null)
    {
        var process = new AssemblyLoadContext(name);
        if (library is not null)
            process.Resolving += (_, _) => process.LoadFromStream(new MemoryStream(library));
        return process.LoadFromStream(new MemoryStream(image));
    }

    private BuildId BuildOf(Assembly? entry, string journal = "") =>
        new ApplicationCode(_instance.Payloads, ConfigurationFactory.ParseString(journal), entry)
            .BuildOf(Carts);
}
