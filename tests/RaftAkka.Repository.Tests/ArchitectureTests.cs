using System.Reflection;

namespace RaftAkka.Repository.Tests;

/// <summary>Boundaries that references do not guard, because they are transitive, or within one project.</summary>
public sealed class ArchitectureTests
{
    [Theory]
    [InlineData("RaftAkka.Protocol", "Akka"), InlineData("RaftAkka.Protocol", "Google.Protobuf")]
    [InlineData("RaftAkka", "Akka.Hosting"), InlineData("RaftAkka", "Microsoft.Extensions")]
    [InlineData("RaftAkka.KeyValue", "Google.Protobuf"), InlineData("RaftAkka.KeyValue", "Akka.Hosting")]
    [InlineData("RaftAkka.Hosting", "Microsoft.AspNetCore")]
    [InlineData("RaftAkka.Cluster", "Microsoft.AspNetCore")]
    [InlineData("RaftAkka.Persistence", "Microsoft.AspNetCore")]
    [InlineData("RaftAkka.Journal", "Akka")]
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
}
