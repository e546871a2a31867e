using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The converters that an application lists for its messages. They change no shape, and only read what is
/// marked as theirs. So a value from before a converter was listed reads as it always did. Thread-safe.
/// </summary>
/// <param name="writing">The converters that write and read.</param>
/// <param name="readOnly">The converters that only read.</param>
internal sealed class ListedConverters(JsonConverter[] writing, JsonConverter[] readOnly)
{
    public static ListedConverters None { get; } = new([], []);

    public bool Write(Type type) => writing.Any(one => one.CanConvert(type));

    /// <returns>Null if no converter takes the type.</returns>
    /// <exception cref="NotSupportedException">Each list has another one for it.</exception>
    public JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions usual)
    {
        JsonConverter[] all = [.. writing, .. readOnly];
        if (!all.Any(one => one.CanConvert(type))) return null;
        if (Write(type) && readOnly.Except(writing).Any(one => one.CanConvert(type)))
        {
            throw new NotSupportedException(
                $"Converters and ReadOnlyConverters have different converters for {type.Display()}, but a "
                + "stored value does not say which one wrote it. List one converter that reads both forms.");
        }

        // One converter may call another, as that of an interval calls that of its instants.
        var options = new JsonSerializerOptions(usual);
        foreach (var (at, converter) in all.Index()) options.Converters.Insert(at, converter);
        return ShapeCatalog.Frozen(options).GetTypeInfo(type);
    }
}
