using System.Runtime.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>A serialized command, query or answer. A null value has an empty name.</summary>
internal record TypedBytes(string Name, byte[] Bytes)
{
    public const int BytesMax = DecisionPlan.AnswerBytesMax;

    public static readonly TypedBytes Null = new("", []);

    /// <exception cref="SerializationException">The value would not round-trip, or is too large.</exception>
    public static TypedBytes Of(object? value, InputValues values)
    {
        if (value is null) return Null;

        var typed = new TypedBytes(values.Serializer.Manifest(value), values.ToBinary(value));
        return typed.Bytes.Length <= BytesMax ? typed : throw new SerializationException(
            $"The {typed.Name} has {typed.Bytes.Length} bytes; the limit is {BytesMax}. Make it smaller.");
    }

    public static TypedBytes Read(ref Unpacker fields) => new(fields.Text(), fields.Bytes().ToArray());

    public virtual Packer WriteTo(Packer fields) => fields.Text(Name).Bytes(Bytes);

    /// <exception cref="SerializationException">This release cannot read it as that type.</exception>
    public TAnswer ToAnswer<TAnswer>(TypedValueSerializer serializer) =>
        (Name is "" ? null : serializer.ReadAnswer(Bytes, Name)) switch
        {
            TAnswer answer => answer,
            null when default(TAnswer) is null => default!,
            _ => throw new SerializationException(
                $"It is {(Name is "" ? "null" : $"a {Name}")}, and no {typeof(TAnswer).Display()}."),
        };
}
