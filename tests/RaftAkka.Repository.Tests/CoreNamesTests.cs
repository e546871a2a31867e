using System.Text.RegularExpressions;

namespace RaftAkka.Repository.Tests;

/// <summary>The core serves every state machine, so it names neither the key-value store nor etcd.</summary>
public sealed partial class CoreNamesTests
{
    // A section of the settings, metrics and log events, whose names were released.
    private static readonly (string File, string Start)[] Released =
    [
        ("ReferenceFiles.cs", "public const string EndpointSection ="),
        ("Instruments.cs", "Observe(\"raft.store."),
        ("LogId.cs", "Etcd"),
        ("LogId.cs", "StoreFilling ="),
        ("ServerEvents.cs", "public void StateIsFilling("),
    ];

    public static TheoryData<string> Projects => [.. Checkout.CoreProjects, "RaftAkka.Protocol"];

    [Theory, MemberData(nameof(Projects))]
    public void The_core_has_only_released_names_of_the_store_and_of_etcd(string project)
    {
        var found =
            from file in Checkout.Files(Checkout.PathOf("src", project), ".cs", ".proto", ".conf")
            where Path.GetFileName(file) != "etcd.conf"   // The released section raft.etcd.
            let folder = Path.GetFileName(Path.GetDirectoryName(file))
            let hasOtherStore = folder is "Snapshots" or "Tls" or "Shapes"   // Files, certificates, IL.
            from line in File.ReadLines(file).Select(line => line.Trim())
            where Named().IsMatch(line) || (!hasOtherStore && TheStore().IsMatch(line))
            where !Released.Any(name => name.File == Path.GetFileName(file)
                && line.StartsWith(name.Start, StringComparison.Ordinal))
            select $"{Checkout.Shown(file)}: {line}";

        Assert.Equal("", string.Join('\n', found));
    }

    [GeneratedRegex(@"(?i:etcd|key-value store|raftakka store|raft\.store)|KeyValue(?!Pair)")]
    private static partial Regex Named();

    [GeneratedRegex(
        @"\b([Tt]he|[Aa]|no) (\w+ )?(?<!snapshot )store('s|[.,;:])|[Tt]he store\b|\bStore[A-Z]|edStore\b")]
    private static partial Regex TheStore();
}
