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
    /// <exception cref="NotSupportedException">Two converters take it.</exception>
    public JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions usual)
    {
        var fitting = writing.Union(readOnly).Where(one => one.CanConvert(type)).ToList();
        if (fitting is []) return null;
        if (fitting is not [var converter])
        {
            var names = string.Join(" and ", fitting.Select(one => one.GetType().Display()));
            throw new NotSupportedException(
                $"{fitting.Count} listed converters take {type.Display()}: {names}. A stored value does not "
                + "say which one wrote it. List only one, either in Converters, which also read, or in "
                + "ReadOnlyConverters. It must read every form that is stored.");
        }

        // If it could call the other converters, a later one would change the meaning of its stored values.
        var options = new JsonSerializerOptions(usual);
        options.Converters.Insert(0, converter);
        return ShapeCatalog.Frozen(options).GetTypeInfo(type);
    }
}
