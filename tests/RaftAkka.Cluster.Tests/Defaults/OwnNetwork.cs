using System.Reflection;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>
/// Runs a part of a test in a child process with a network namespace of its own. There, it may listen on
/// <see cref="Host"/>, which is not loopback, and all listening ports are its own.
/// </summary>
internal static class OwnNetwork
{
    public const string Verb = "own-network";
    public const string Host = "192.0.2.1";

    private const string Setup = $"""
        PATH=$PATH:/usr/sbin:/sbin
        ip link set lo up
        ip address add {Host}/32 dev lo
        exec "$@"
        """;

    /// <summary>Fails with the child's output if a static method fails there.</summary>
    public static async Task RunAsync(Func<Task> part)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "only Linux has network namespaces");
        var (type, method) = (part.Method.DeclaringType!, part.Method.Name);
        var ended = await ChildProcess.RunAsync(
            new("unshare", "--map-root-user", "--net", "sh", "-ec", Setup, Verb,
                "dotnet", type.Assembly.Location, Verb, type.FullName!, method),
            within: Patience.Limit * 3);

        Assert.True(ended.Status == 0, $"{ended.Error}\n{ended.Out}");
    }

    /// <summary>The child's side.</summary>
    public static Task RunPartAsync(string type, string method) => (Task)Type.GetType(type)!
        .GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!.Invoke(null, null)!;
}
