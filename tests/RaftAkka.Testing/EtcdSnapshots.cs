using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace RaftAkka.Testing;

/// <summary>The files that tests/campaigns/etcd/snapshots.py has taken from real etcds.</summary>
internal static class EtcdSnapshots
{
    public static byte[] Read(string name)
    {
        using var archive = ZipFile.OpenRead(Path.Combine(AppContext.BaseDirectory, "snapshots.zip"));
        using var file = archive.GetEntry(name)!.Open();
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    /// <summary>The revision that etcd reported after it had sent a snapshot.</summary>
    public static long RevisionOf(string name) => long.Parse(
        (string)JsonNode.Parse(Read($"{name}.json"))!["header"]!["revision"]!, CultureInfo.InvariantCulture);

    /// <summary>A snapshot without its hash.</summary>
    public static byte[] Database(string name) => Read($"{name}.db")[..^SHA256.HashSizeInBytes];

    /// <summary>The snapshot that etcd would send for a database, damaged or not.</summary>
    public static byte[] WithHash(byte[] database) => [.. database, .. SHA256.HashData(database)];
}
