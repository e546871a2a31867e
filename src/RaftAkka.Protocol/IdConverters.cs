using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Protocol;

/// <summary>Converts an id to a JSON number. The default conversion would follow its properties endlessly.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NumberConverter<T>(Func<T, long> toNumber, Func<long, T> toId) : JsonConverter<T>
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        toId(reader.GetInt64());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(toNumber(value));
}

/// <summary>Converts a <see cref="Term"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TermConverter() : NumberConverter<Term>(term => term.Value, value => new Term(value));

/// <summary>Converts a <see cref="LogIndex"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LogIndexConverter() : NumberConverter<LogIndex>(index => index.Value, value => new LogIndex(value));

/// <summary>Converts a <see cref="SequenceNumber"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SequenceNumberConverter()
    : NumberConverter<SequenceNumber>(sequence => sequence.Value, value => new SequenceNumber(value));

/// <summary>Converts a name to a JSON string.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NameConverter<T>(Func<T, string> toText, Func<string, T> toName) : JsonConverter<T> where T : notnull
{
    /// <inheritdoc/>
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return toName(reader.GetString() ?? "");
        }
        catch (ArgumentException e)
        {
            throw new JsonException(e.Message, e);
        }
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(toText(value));
}

/// <summary>Converts a <see cref="ServerId"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerIdConverter() : NameConverter<ServerId>(server => server.Value, text => new ServerId(text));

/// <summary>Converts a <see cref="ClusterId"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClusterIdConverter() : NameConverter<ClusterId>(cluster => cluster.Value, text => new ClusterId(text));

/// <summary>Converts a <see cref="GroupName"/>. It is public for source-generated JSON.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class GroupNameConverter() : NameConverter<GroupName>(group => group.Value, text => new GroupName(text));
