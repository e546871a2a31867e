using System.Runtime.Serialization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Typed;

namespace RaftAkka.TestKit;

/// <summary>
/// What a serializer wrote for one sample. The bytes are within a JSON string, so that neither git nor an
/// editor changes their white space. Bytes that are no text are in Base64.
/// </summary>
internal sealed record SampleFile(int Serializer, string Manifest, string? Text = null, byte[]? Bytes = null)
{
    private const string Extension = ".json";

    // The test of a plain state machine lacks that assembly.
    private const string MenderClass = "RaftAkka.Persistence.Calls.SampleMender, RaftAkka.Persistence";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Strict)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        WriteIndented = true,
    };

    /// <summary>A build may hide the paths of source files, so the folder is also sought upwards.</summary>
    public static string FindDirectory(string directory, string callerPath)
    {
        if (Path.IsPathFullyQualified(directory)) return directory;
        if (File.Exists(callerPath)) return Path.GetFullPath(directory, Path.GetDirectoryName(callerPath)!);

        for (var above = new DirectoryInfo(AppContext.BaseDirectory); above is not null; above = above.Parent)
            if (Path.GetFullPath(directory, above.FullName) is var found && Directory.Exists(found))
                return found;

        throw new DirectoryNotFoundException(
            $"The samples '{directory}' are not found: {callerPath} does not exist here, and no folder above "
            + $"{AppContext.BaseDirectory} has them. Copy them to the test's output, or give a full path.");
    }

    public static string PathOf(string directory, string name) => Path.Combine(directory, name + Extension);

    public static IEnumerable<string> NamesIn(string directory) => Directory.Exists(directory)
        ? Directory.GetFiles(directory, "*" + Extension)
            .Select(path => Path.GetFileNameWithoutExtension(path))
            .Order(StringComparer.Ordinal)
        : [];

    public static SampleFile Of(object value, ExtendedActorSystem system)
    {
        var serializer = system.Serialization.FindSerializerFor(value);
        var manifest = Serialization.ManifestFor(serializer, value);
        var bytes = system.Serialization.Serialize(value);
        return Utf8.IsValid(bytes)
            ? new(serializer.Identifier, manifest ?? "", Text: Encoding.UTF8.GetString(bytes))
            : new(serializer.Identifier, manifest ?? "", Bytes: bytes);
    }

    public static SampleFile Load(string path) =>
        JsonSerializer.Deserialize<SampleFile>(File.ReadAllText(path), Json)
        ?? throw new JsonException("It holds null.");

    public object? Read(ExtendedActorSystem system) =>
        system.Serialization.Deserialize(Content(), Serializer, Manifest);

    /// <summary>Reads the file as the journal reads an event.</summary>
    /// <returns>Null if the system's event mender returns no event.</returns>
    public object? ReadOrMend(string name, ExtendedActorSystem system)
    {
        try
        {
            return Read(system) ?? throw new SerializationException("The serializer returns null.");
        }
        catch (Exception e) when (e is not OutOfMemoryException && Type.GetType(MenderClass) is { } type)
        {
            var mender = (ISampleMender)Activator.CreateInstance(type)!;
            return mender.Mend(system, name, Serializer, Manifest, Content(), e);
        }
    }

    public void Save(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, JsonSerializer.Serialize(this, Json) + "\n");
    }

    private byte[] Content() => Bytes ?? Encoding.UTF8.GetBytes(Text ?? "");
}
