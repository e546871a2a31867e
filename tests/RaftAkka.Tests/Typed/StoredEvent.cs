using System.Text;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>What one release has written, for another to read.</summary>
internal sealed record StoredEvent(string Manifest, string Text)
{
    /// <summary>What the build of RaftAkka 0.5.0 wrote for Claims.cs and Unions.fs. Never edit it.</summary>
    public static IReadOnlyDictionary<string, StoredEvent> OfRelease050 { get; } = File
        .ReadLines(Path.Combine(AppContext.BaseDirectory, "Typed", "Release050.txt"))
        .Select(line => line.Replace("<CR>", "\r").Replace("<TAB>", "\t").Split('|'))
        .ToDictionary(columns => columns[0], columns => new StoredEvent(columns[1], columns[2]));

    public static StoredEvent Of(object value, TypedValueSerializer writer) =>
        new(writer.Manifest(value), Encoding.UTF8.GetString(writer.ToBinary(value)));

    public object ReadBy(TypedValueSerializer reader) =>
        reader.FromBinary(Encoding.UTF8.GetBytes(Text), Manifest);
}
