using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Tool.Live;

/// <summary>
/// A server-sent event, encoded once for all viewers, and the one after it. As a linked list, the events need no queue for
/// each viewer.
/// </summary>
internal sealed class LiveEvent(long number, ReadOnlyMemory<byte> bytes)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = LiveJson.Default,
        Converters = { ByName<ServerRole>(), ByName<MemberRole>(), ByName<DiskState>() },
    };

    private readonly TaskCompletionSource<LiveEvent> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public long Number => number;

    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Ends when there is a later event.</summary>
    public Task<LiveEvent> Next => _next.Task;

    /// <summary>Adds the next event.</summary>
    public LiveEvent Append(ReadOnlyMemory<byte> next)
    {
        var added = new LiveEvent(number + 1, next);
        _next.SetResult(added);
        return added;
    }

    /// <summary>Encodes an event.</summary>
    /// <param name="type">The type, by which the page's script selects its handler.</param>
    /// <param name="data">The data, as JSON.</param>
    public static ReadOnlyMemory<byte> Encode<T>(string type, T data) =>
        Encoding.UTF8.GetBytes($"event: {type}\ndata: {JsonSerializer.Serialize(data, Json)}\n\n");

    private static JsonStringEnumConverter<T> ByName<T>() where T : struct, Enum => new(JsonNamingPolicy.KebabCaseLower);
}

/// <summary>Generated at compile time, so that a node needs no reflection for its first viewer.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ClusterPicture))]
[JsonSerializable(typeof(EarlierObservations))]
internal sealed partial class LiveJson : JsonSerializerContext;
