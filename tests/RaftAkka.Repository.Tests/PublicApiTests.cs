using System.Reflection;
using PublicApiGenerator;

namespace RaftAkka.Repository.Tests;

/// <summary>
/// The public API equals an approved text, <c>PublicApi/*.approved.txt</c>, so that a review shows each addition.
/// </summary>
public sealed class PublicApiTests
{
    private const string Folder = "tests/RaftAkka.Repository.Tests/PublicApi";

    private static readonly ApiGeneratorOptions Options = new()
    {
        IncludeAssemblyAttributes = false,
        IncludeForwardedTypes = false,
        ExcludeAttributes =
        [
            "System.Runtime.CompilerServices.CompilerGeneratedAttribute",
            "System.ComponentModel.EditorBrowsableAttribute",
        ],
    };

    [Theory]
    [InlineData("RaftAkka.Protocol"), InlineData("RaftAkka"), InlineData("RaftAkka.KeyValue"), InlineData("RaftAkka.Coordination")]
    [InlineData("RaftAkka.Hosting"), InlineData("RaftAkka.TestKit"), InlineData("RaftAkka.Tool"), InlineData("RaftAkka.Etcd")]
    [InlineData("RaftAkka.Persistence"), InlineData("RaftAkka.Cluster"), InlineData("RaftAkka.S3")]
    [InlineData("RaftAkka.Views"), InlineData("RaftAkka.AspNetCore")]
    [InlineData("RaftAkka.Runtime"), InlineData("RaftAkka.Values"), InlineData("RaftAkka.Storage")]
    [InlineData("RaftAkka.Journal")]
    public void The_public_api_is_approved(string assembly)
    {
        var approvedFile = Checkout.PathOf(Folder, $"{assembly}.approved.txt");
        var receivedFile = Checkout.PathOf(Folder, $"{assembly}.received.txt");
        var approved = File.Exists(approvedFile) ? Lines(File.ReadAllText(approvedFile)) : [];
        var received = ApiOf(assembly);

        if (approved.SequenceEqual(received))
        {
            File.Delete(receivedFile);   // Left over from a reverted change.
            return;
        }

        File.WriteAllLines(receivedFile, received);
        Assert.Fail(
            $"""
            The public API of {assembly} is not the approved one:
            {string.Join('\n', Difference(approved, received))}
            What it is now lies in {Checkout.Shown(receivedFile)}.
            If the change is meant, accept it, here for all projects, from
            the repository's root:
              for f in {Folder}/*.received.txt; do mv "$f" "$(echo "$f" | sed s/received/approved/)"; done
            """);
    }

    private static List<string> ApiOf(string assembly) =>
        Lines(Assembly.Load(assembly).GeneratePublicApi(Options));

    private static List<string> Lines(string text) =>
        [.. text.Split('\n').Select(line => line.TrimEnd()).Where(line => line.Length > 0)];

    private static IEnumerable<string> Difference(List<string> approved, List<string> received) =>
        approved.Except(received).Select(line => $"  - {line.Trim()}")
            .Concat(received.Except(approved).Select(line => $"  + {line.Trim()}"));
}
