using System.Collections.Frozen;
using System.Text;
using RaftAkka.Access;
using RaftAkka.Wire;

namespace RaftAkka.Inbound;

/// <summary>Raft's messages by their manifests, with the roles that they require.</summary>
internal static class KnownMessages
{
    private static readonly FrozenDictionary<ulong, Roles> ByManifest =
        Manifests.Types.ToFrozenDictionary(
            message => KeyOf(Encoding.ASCII.GetBytes(message.Value)), message => RequiredRoles.Of(message.Key));

    /// <summary>Finds a message; false if it is not one of Raft's.</summary>
    /// <param name="manifest">The message's manifest.</param>
    /// <param name="required">The role that its sender needs.</param>
    public static bool TryFind(ReadOnlySpan<byte> manifest, out Roles required)
    {
        required = Roles.None;
        return manifest.Length <= sizeof(ulong) && ByManifest.TryGetValue(KeyOf(manifest), out required);
    }

    // A manifest has at most eight characters, which fit into one number.
    private static ulong KeyOf(ReadOnlySpan<byte> manifest)
    {
        var key = 0UL;
        foreach (var letter in manifest) key = (key << 8) | letter;
        return key;
    }
}
