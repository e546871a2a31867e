using System.Reflection;
using System.Xml.Linq;

namespace RaftAkka.Repository.Tests;

/// <summary>The allowed dependencies between projects, and between the server's roles.</summary>
public sealed class ArchitectureTests
{
    private static readonly Dictionary<string, Arrows> Allowed = new()
    {
        ["RaftAkka.Protocol"] = new([], []),
        ["RaftAkka"] = new(["RaftAkka.Protocol"], ["Akka", "Akka.Remote", "Google.Protobuf", "Grpc.Tools"]),
        ["RaftAkka.KeyValue"] = new(["RaftAkka.Protocol", "RaftAkka"], []),
        ["RaftAkka.AspNetCore"] = new(["RaftAkka.Cluster"], []),
        ["RaftAkka.Cluster"] = new(["RaftAkka.Coordination", "RaftAkka.Persistence"], ["Akka.Cluster.Hosting"]),
        ["RaftAkka.Coordination"] = new(["RaftAkka.Hosting", "RaftAkka.KeyValue"], ["Akka.Coordination"]),
        ["RaftAkka.Etcd"] = new(
            ["RaftAkka.Hosting", "RaftAkka.KeyValue"],
            ["BCrypt.Net-Next", "Grpc.Core.Api", "Grpc.Tools"]),
        ["RaftAkka.Hosting"] = new(["RaftAkka"], ["Akka.Hosting", "Akka.Remote.Hosting"]),
        ["RaftAkka.Persistence"] = new(
            ["RaftAkka.Hosting"],
            ["Akka.Persistence", "Akka.Persistence.Hosting", "Akka.Persistence.Query", "Akka.Streams", "RocksDB"]),
        ["RaftAkka.Persistence.Server"] = new(["RaftAkka.Persistence", "RaftAkka.Tool"], []),
        ["RaftAkka.S3"] = new(["RaftAkka"], ["AWSSDK.S3", "AWSSDK.SecurityToken"]),
        ["RaftAkka.Views"] = new(["RaftAkka.Persistence"], ["Microsoft.EntityFrameworkCore.Sqlite"]),
        ["RaftAkka.TestKit"] = new(["RaftAkka", "RaftAkka.Hosting"], []),
        ["RaftAkka.Tool"] = new(
            ["RaftAkka.Etcd", "RaftAkka.Hosting", "RaftAkka.KeyValue", "RaftAkka.S3"],
            ["System.CommandLine", "OpenTelemetry.Exporter.Prometheus.AspNetCore", "HdrHistogram", "PrettyPrompt", "Spectre.Console"]),
    };

    public static TheoryData<string> Projects => [.. Allowed.Keys];

    [Fact]
    public void Every_project_has_rules() =>
        Assert.Equal(
            Allowed.Keys.Order(StringComparer.Ordinal),
            Repository.ProjectsWithCode.Order(StringComparer.Ordinal));

    [Theory, MemberData(nameof(Projects))]
    public void A_project_references_only_allowed_projects(string project)
    {
        var file = XDocument.Load(Repository.PathOf("src", project, $"{project}.csproj"));
        var projects = Included(file, "ProjectReference").Select(path => Path.GetFileNameWithoutExtension(path));

        Assert.Empty(projects.Except(Allowed[project].Projects));
        Assert.Empty(Included(file, "PackageReference").Except(Allowed[project].Packages));
    }

    // References are transitive, so code can use a project that its project file does not name.
    [Theory, MemberData(nameof(Projects))]
    public void A_project_uses_only_allowed_assemblies(string project)
    {
        var used = Assembly.Load(project).GetReferencedAssemblies().Select(name => name.Name!)
            .Where(name => name.StartsWith("RaftAkka", StringComparison.Ordinal));

        Assert.Empty(used.Except(Reached(project)));
    }

    [Theory]
    [InlineData("RaftAkka.Protocol", "Akka"), InlineData("RaftAkka.Protocol", "Google.Protobuf")]
    [InlineData("RaftAkka", "Akka.Hosting"), InlineData("RaftAkka", "Microsoft.Extensions")]
    [InlineData("RaftAkka.KeyValue", "Google.Protobuf"), InlineData("RaftAkka.KeyValue", "Akka.Hosting")]
    [InlineData("RaftAkka.Hosting", "Microsoft.AspNetCore")]
    [InlineData("RaftAkka.Cluster", "Microsoft.AspNetCore")]
    [InlineData("RaftAkka.Persistence", "Microsoft.AspNetCore")]
    public void A_project_does_not_use_the_library(string project, string library) =>
        Assert.DoesNotContain(
            Assembly.Load(project).GetReferencedAssemblies(),
            name => name.Name!.StartsWith(library, StringComparison.Ordinal));

    [Fact]
    public void The_protocol_depends_only_on_dotnet() =>
        Assert.All(
            Assembly.Load("RaftAkka.Protocol").GetReferencedAssemblies(),
            name => Assert.StartsWith("System.", name.Name!, StringComparison.Ordinal));

    [Fact]
    public void No_role_keeps_another_role()
    {
        const BindingFlags all = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var role = Assembly.Load("RaftAkka").GetType("RaftAkka.Server.Roles.Role", throwOnError: true)!;
        var fields = role.Assembly.GetTypes().Where(role.IsAssignableFrom)
            .SelectMany(type => type.GetFields(all)).ToList();

        Assert.NotEmpty(fields);
        Assert.DoesNotContain(fields, field => HoldsRole(field.FieldType));

        bool HoldsRole(Type type) => role.IsAssignableFrom(type) || type.GenericTypeArguments.Any(HoldsRole);
    }

    private static IEnumerable<string> Reached(string project) =>
        Allowed[project].Projects.SelectMany(next => Reached(next).Prepend(next));

    private static IEnumerable<string> Included(XDocument file, string kind) =>
        file.Descendants(kind).Select(element => element.Attribute("Include")!.Value);

    private sealed record Arrows(string[] Projects, string[] Packages);
}
