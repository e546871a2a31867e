using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// The progress of an erase whose id has more keys than one step can hash. Lookups read the id's original
/// keys until <see cref="ErasedKeys"/> has hashed them all.
/// </summary>
/// <param name="Owner">The number that the id had before the erase.</param>
/// <param name="IdHash">The hash of the id.</param>
/// <param name="Until">When the hashes of its permanent keys expire, by the callers' clock.</param>
/// <param name="From">The first key in the state that has no hash yet.</param>
internal sealed record UnhashedKeys(long Owner, byte[] IdHash, long Until, byte[] From)
{
    public static List<UnhashedKeys> ReadAll(IStateReader view)
    {
        var all = new List<UnhashedKeys>();
        using var rows = view.Scan(DecisionKeys.Unhashed(0), DecisionKeys.Unhashed(long.MaxValue));
        while (rows.MoveNext())
        {
            var fields = new Unpacker(rows.Value);
            all.Add(
                new(Keys.Owner(rows.Key), fields.Bytes().ToArray(), fields.Number(), fields.Rest.ToArray()));
        }

        return all;
    }

    /// <summary>When the hash of a key expires: never before the key's outcome would have expired.</summary>
    public long ExpiryOf(KeyRecord key) => key.IsPermanent ? Math.Max(key.Expiry, Until) : key.Expiry;

    public void Write(IStateWriter state)
    {
        using var value = new Packer();
        state.Put(DecisionKeys.Unhashed(Owner), value.Bytes(IdHash).Number(Until).Raw(From).Written);
    }

    public void Delete(IStateWriter state) => state.Delete(DecisionKeys.Unhashed(Owner));
}
