using System.ComponentModel;
using System.Reflection;
using System.Text.RegularExpressions;
using RaftAkka.Protocol;

namespace RaftAkka.Repository.Tests;

/// <summary>Rules and wire formats were released as public types, but editors do not offer them.</summary>
public sealed class HiddenTypesTests
{
    private static readonly Type[] Types =
        [.. typeof(IStateMachine).Assembly.GetExportedTypes().Where(type => !type.IsNested)];

    [Theory]
    [InlineData("Rules"), InlineData("Entries"), InlineData("Sessions"), InlineData("Messages.Peers")]
    public void The_types_of_the_protocol_are_hidden_from_completion(string folder)
    {
        var types = Types.Where(type => type.Namespace == $"RaftAkka.Protocol.{folder}").ToList();

        Assert.NotEmpty(types);
        Assert.All(types, type => Assert.True(IsHidden(type), $"Make {type} internal, or hide it."));
    }

    [Theory]
    [InlineData("RaftAkka"), InlineData("RaftAkka.KeyValue"), InlineData("RaftAkka.Hosting")]
    [InlineData("RaftAkka.Coordination"), InlineData("RaftAkka.TestKit"), InlineData("RaftAkka.Etcd")]
    [InlineData("RaftAkka.Persistence"), InlineData("RaftAkka.Cluster"), InlineData("RaftAkka.Views")]
    [InlineData("RaftAkka.AspNetCore")]
    [InlineData("RaftAkka.Runtime"), InlineData("RaftAkka.Journal")]
    public void An_api_for_applications_needs_no_hidden_type(string assembly)
    {
        var api = string.Join('\n', PublicApiTests.ApiOf(assembly));

        Assert.DoesNotContain(
            Types.Where(IsHidden), type => Regex.IsMatch(api, $@"{Regex.Escape(type.FullName!)}\b"));
    }

    private static bool IsHidden(Type type) =>
        type.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never;
}
