using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Decisions;

/// <summary>What <see cref="ErasedKeys"/> keeps of one key.</summary>
/// <param name="Name">The hash of the id and the key.</param>
/// <param name="Expiry">When the hash expires, by the <see cref="ExpiryClocks"/>.</param>
/// <param name="IsRefused">Whether its command was refused.</param>
internal sealed record KeyHash(byte[] Name, long Expiry, bool IsRefused)
{
    public static KeyHash Read(ref Unpacker fields) =>
        new(fields.Bytes().ToArray(), fields.Number(), fields.Number(1) == 1);

    public Packer WriteTo(Packer fields) => fields.Bytes(Name).Number(Expiry).Number(IsRefused ? 1 : 0);
}
