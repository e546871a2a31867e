using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>The ways on which a typed value becomes bytes and comes back.</summary>
internal static class Trips
{
    /// <summary>The trailer of a request or state in plain JSON.</summary>
    public const string End = "\r\r ";

    public static JsonStateMachineCodec Codec => JsonStateMachineCodec.Default;

    /// <summary>How versions without the field format decode commands.</summary>
    public static JsonSerializerOptions OlderServer { get; } = new()
    {
        IncludeFields = true,
        Converters = { new JsonStringEnumConverter() },
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    public static byte[] Request<T>(T value, IStateMachineCodec? codec = null) =>
        (codec ?? Codec).EncodeCheckedRequest(value!, typeof(T));

    public static T Receive<T>(byte[] request, IStateMachineCodec? codec = null) =>
        (T)(codec ?? Codec).DecodeRequest(request, typeof(T))!;

    /// <summary>Decodes a command that is already in the log.</summary>
    public static T Replayed<T>(byte[] request)
    {
        var machine = new Replayer<T>();
        ((IStateMachine)machine).Apply(new(new(1), default, default, Envelope.Wrap(request)));
        return machine.Last!;
    }

    public static T Sent<T>(T value, IStateMachineCodec? codec = null) =>
        Receive<T>(Request(value, codec), codec);

    public static T Answered<T>(T value, IStateMachineCodec? codec = null) =>
        (T)(codec ??= Codec).DecodeReply(
            codec.EncodeCheckedReply(value, typeof(T), Strictness.Strict), typeof(T))!;

    /// <summary>As an event, a snapshot or a message of Akka.</summary>
    public static T Told<T>(T value, JsonStateMachineCodec? codec = null) =>
        (T)(codec ??= Codec).Decode(
            codec.EncodeMessage(value, typeof(T)), typeof(T), new(ValueRole.Message))!;

    public static byte[] Snapshot<T>(T state, IStateMachineCodec? codec = null)
        where T : notnull => Bytes(((IStateMachine)new Keeper<T>(state, codec)).CaptureSnapshot());

    public static T Restore<T>(byte[] snapshot, IStateMachineCodec? codec = null) =>
        (T)(codec ?? Codec).ReadState(new MemoryStream(snapshot[Envelope.HeaderBytes..]), typeof(T));

    /// <summary>Also checks that the restored server has the digest of the others.</summary>
    public static T Restored<T>(T state, IStateMachineCodec? codec = null)
        where T : notnull
    {
        var restored = Restore<T>(Snapshot(state, codec), codec);
        Assert.Equal(Digest(state, codec), Digest(restored, codec));
        return restored;
    }

    public static T[] AllWays<T>(T value, IStateMachineCodec? codec = null)
        where T : notnull =>
        [Sent(value, codec), Answered(value, codec), Restored(value, codec), .. ToldTwice(value, codec)];

    // The second message relies on the proof alone.
    private static T[] ToldTwice<T>(T value, IStateMachineCodec? codec) =>
        (codec ?? Codec) is JsonStateMachineCodec json ? [Told(value, json), Told(value, json)] : [];

    public static (string? Format, string Hash) Digest<T>(T state, IStateMachineCodec? codec = null)
        where T : notnull
    {
        IStateDigest machine = new Keeper<T>(state, codec);
        return (machine.DigestFormat, Convert.ToHexString(Bytes(machine.CaptureDigest())));
    }

    public static byte[] Bytes(ISnapshotSource captured)
    {
        var bytes = new MemoryStream();
        using (captured) captured.WriteTo(bytes);
        return bytes.ToArray();
    }

    public static void IsRefused(string named, Func<object?> trip) =>
        Assert.Contains(
            named, Assert.ThrowsAny<NotSupportedException>(trip).Message, StringComparison.Ordinal);
}

internal sealed class Replayer<T>() : StateMachine<int, T, int>(0)
{
    public T? Last { get; private set; }

    public override int Apply(T command, CommandContext context)
    {
        Last = command;
        return 0;
    }
}

internal sealed class Keeper<T>(T state, IStateMachineCodec? codec = null)
    : StateMachine<T, int, int>(state, codec)
    where T : notnull
{
    public override int Apply(int command, CommandContext context) => command;
}
