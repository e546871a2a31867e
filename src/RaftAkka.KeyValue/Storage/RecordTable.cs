using System.Collections.Immutable;
using System.Text;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Storage;

/// <summary>A value in a <see cref="RecordTable"/>, with the table's version after its last change.</summary>
internal sealed record StoredRecord(long Version, byte[] Value);

/// <summary>
/// Data that etcd endpoints replicate for their own use, such as users. The records are separate from keys,
/// revisions and the store's limits. No query returns them, because they hold secrets. Immutable. The format:
/// <code>
/// i64 version, u32 number of records; for each, sorted by name:
///     u8 length of the name, the name in Latin-1, i64 version, u32 length of the value, the value
/// </code>
/// </summary>
/// <param name="Version">The number of changes; 0 for a store that has never had a record.</param>
/// <param name="Records">The records by their names.</param>
internal sealed record RecordTable(long Version, ImmutableSortedDictionary<string, StoredRecord> Records)
{
    public const int ValueBytesMax = 512 * 1024;
    public const int BytesMax = 2 * ValueBytesMax;

    /// <summary>The name of the record with the users, an <c>Accounts</c> of the endpoints' schema.</summary>
    public const string AccountsName = "auth";

    /// <summary>The answer to a native client without TLS, while authentication is on.</summary>
    public const string LoginRefusal =
        "etcd's authentication is on, and this port has no TLS, so it cannot tell who is calling. Use an "
        + "etcd client with a password, such as 'etcdctl get' or 'etcdctl snapshot save'. Or give all "
        + "servers and native clients a secret from 'raftakka secret', or certificates";

    private const int RecordHeadBytes = 13;

    public static readonly RecordTable Empty =
        new(0, ImmutableSortedDictionary.Create<string, StoredRecord>(StringComparer.Ordinal));

    /// <summary>Whether authentication is on. That flag is field 1, which protobuf writes first.</summary>
    public bool RequiresLogin => Find(AccountsName) is { Value: [0x08, 1, ..] };

    public bool IsWithinLimits =>
        Records.Sum(one => (long)RecordHeadBytes + one.Key.Length + one.Value.Value.Length) <= BytesMax
        && Records.Values.All(record => record.Value.Length <= ValueBytesMax);

    /// <exception cref="InvalidDataException">The bytes are not a valid table.</exception>
    public static RecordTable Read(Stream source)
    {
        using var reader = new BinaryReader(source, Encoding.Latin1, leaveOpen: true);
        var (version, count) = (reader.ReadInt64(), reader.ReadUInt32());
        var (records, last) = (Empty.Records.ToBuilder(), (string?)null);
        for (long room = BytesMax; count > 0; count--)
        {
            var name = new string(reader.ReadChars(reader.ReadByte()));
            var (changed, length) = (reader.ReadInt64(), reader.ReadUInt32());
            room -= RecordHeadBytes + name.Length + length;
            if (room < 0 || changed < 1 || changed > version || string.CompareOrdinal(last, name) >= 0)
                throw new InvalidDataException("The key-value store has an invalid record of its endpoints.");

            records.Add(last = name, new StoredRecord(changed, GrowingRead.ToArray(source, (int)length)));
        }

        return new RecordTable(version, records.ToImmutable());
    }

    public StoredRecord? Find(string name) => Records.GetValueOrDefault(name);

    /// <summary>The next version of the table. A value of null deletes the record.</summary>
    public RecordTable With(string name, byte[]? value) =>
        new(Version + 1,
            value is null ? Records.Remove(name) : Records.SetItem(name, new(Version + 1, value)));

    public void WriteTo(Stream destination)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        writer.Write(Records.Count);
        foreach (var (name, (version, value)) in Records)
        {
            writer.Write((byte)name.Length);
            writer.Write(Encoding.Latin1.GetBytes(name));
            writer.Write(version);
            writer.Write(value.Length);
            writer.Write(value);
        }

        bytes.WriteTo(destination);
    }
}
