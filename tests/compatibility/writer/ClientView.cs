using System.Security.Cryptography;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Compatibility;

/// <summary>
/// All that a client can read of a cluster, as lines in sections. Fixtures hold these lines, so a later
/// release may add a section, but never changes the lines of one.
/// </summary>
internal sealed class ClientView : Dictionary<string, List<string>>
{
    private const int ShownBytesMax = 40;

    public static async Task<ClientView> OfKeysAsync(RaftClient client)
    {
        var page = await new KeyValueClient(client).ListPageAsync("");
        if (page.Next is not null) throw new InvalidOperationException("The keys must fit into one page.");

        return new() { ["revision"] = [$"{page.Revision}"], ["keys"] = [.. page.Entries.Select(Line)] };
    }

    public static string Line(KeyValueEntry entry) =>
        $"{Text(entry.Key)} = {Text(entry.Value)}, created {entry.CreateRevision}, "
        + $"changed {entry.ModRevision}, version {entry.Version}";

    public static string Text(ReadOnlyMemory<byte> bytes) => bytes.Length > ShownBytesMax
        ? $"{bytes.Length} bytes with hash {Convert.ToHexString(SHA256.HashData(bytes.Span), 0, 8)}"
        : string.Concat(bytes.ToArray().Select(b => b is >= 32 and < 127 ? $"{(char)b}" : $"%{b:X2}"));

    /// <summary>Adds the members, without their addresses, which differ from run to run.</summary>
    public async Task AddMembersAsync(RaftClient client)
    {
        var members = await new RaftAdminClient(client).MembersAsync();
        this["members"] =
        [
            .. members.Members.Select(one => $"{one.Server} {one.Role}, priority {one.Priority}"),
            .. Release.RemovedOf(members).Select(server => $"{server} removed"),
        ];
    }
}
