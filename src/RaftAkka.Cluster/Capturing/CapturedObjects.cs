using System.Runtime.ExceptionServices;
using Akka.Persistence.Journal;

namespace RaftAkka.Cluster.Capturing;

/// <summary>
/// The events or messages that an application hands over for one write. It may change them before the write
/// is made: it fills an object after the call, or uses one object again. This class chooses between the state
/// at the call and the last one, and warns if they differ. One caller at a time.
/// </summary>
/// <remarks>
/// Release 0.3.0 stored the last state, and 0.4.0 the state at the call. Programs rely on both.
/// </remarks>
internal sealed class CapturedObjects(ChangeWarnings warnings)
{
    // A stored part takes at least a byte. So this limit only hides large parts that are not stored.
    private const int UnstoredPartsMax = 200;

    private readonly List<Capture> _captures = [];
    private readonly Dictionary<object, ObjectState> _lastStates = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _changedBetweenCalls = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<object> _overwrittenBetweenCalls = new(ReferenceEqualityComparer.Instance);

    /// <summary>Encodes an object. It may be incomplete, so a failure only counts if it stays.</summary>
    /// <param name="value">The application's object.</param>
    /// <param name="destination">The id or the recipient that it is for.</param>
    /// <param name="encode">Encodes the object as it is then.</param>
    public Capture Add(object value, string destination, Func<byte[]> encode)
    {
        byte[]? bytes = null;
        ExceptionDispatchInfo? failure = null;
        try
        {
            bytes = encode();
        }
        catch (Exception e)
        {
            failure = ExceptionDispatchInfo.Capture(e);
        }

        // After the serializer, which may fill the object's caches.
        var state = ObjectState.Of(Untagged(value), (bytes?.Length ?? 0) + UnstoredPartsMax);
        foreach (var part in state.Objects())
        {
            var change = _lastStates.GetValueOrDefault(part.Value!)?.FindChange() & ~ObjectChange.Unknown;
            if (change > ObjectChange.None) _changedBetweenCalls.Add(part.Value!);
            if (change == ObjectChange.Overwritten && part == state)
                _overwrittenBetweenCalls.Add(part.Value!);
            _lastStates[part.Value!] = part;
        }

        _captures.Add(new Capture(destination, encode, state, bytes, failure));
        return _captures[^1];
    }

    /// <summary>The bytes to store. Call it when the application has finished with all objects.</summary>
    /// <exception cref="Exception">The state to store cannot be encoded.</exception>
    public byte[] Finish(Capture capture)
    {
        var change = capture.State.FindChange();
        if (change == ObjectChange.None) return capture.RequireBytesAtCall();

        if (IsUsedAgain(capture.State.Value!) || IsStepOfSeries(capture))
            return KeepStateAtCall(capture, change);

        if (capture.BytesAtCall is not { } first) return KeepLastState(capture, change, capture.Encode());

        if (change != ObjectChange.Unknown && (change.HasFlag(ObjectChange.Overwritten) || IsReused(capture)))
            return EncodesAsAtCall(capture) ? first : KeepStateAtCall(capture, change);

        var last = capture.Encode();
        if (first.AsSpan().SequenceEqual(last)) return last;

        // The hidden part may have been filled, or be a sequence that the first reading has used up.
        return change == ObjectChange.Unknown && first.Length > last.Length
            ? KeepStateAtCall(capture, change)
            : KeepLastState(capture, change, last);
    }

    private static bool EncodesAsAtCall(Capture capture)
    {
        try
        {
            return capture.Encode().AsSpan().SequenceEqual(capture.BytesAtCall);
        }
        catch (Exception)
        {
            return false;   // The last state is not stored, so it need not be valid.
        }
    }

    private static object Untagged(object value) => value is Tagged tagged ? Untagged(tagged.Payload) : value;

    private byte[] KeepStateAtCall(Capture capture, ObjectChange change)
    {
        var bytes = capture.RequireBytesAtCall();
        warnings.Warn(capture, change, StoredState.AtCall);
        return bytes;
    }

    private byte[] KeepLastState(Capture capture, ObjectChange change, byte[] last)
    {
        warnings.Warn(capture, change, StoredState.Last);
        return last;
    }

    private bool IsReused(Capture capture) =>
        capture.State.Objects().Any(part => _changedBetweenCalls.Contains(part.Value!));

    // An object that only gets other values from call to call is not being completed.
    private bool IsUsedAgain(object value) =>
        _overwrittenBetweenCalls.Contains(value)
        && !_lastStates[value].FindChange().HasFlag(ObjectChange.Filled);

    // Nobody changes an object between two calls in order to store its last state twice in one place.
    private bool IsStepOfSeries(Capture capture) =>
        _changedBetweenCalls.Contains(capture.State.Value!)
        && _captures.Exists(other => !ReferenceEquals(other, capture)
            && ReferenceEquals(other.State.Value, capture.State.Value)
            && other.Destination == capture.Destination);
}

/// <summary>An application's object at the time of its call.</summary>
/// <param name="Destination">The id or the recipient that it is for.</param>
/// <param name="Encode">Encodes the object as it is now.</param>
/// <param name="State">What the object held.</param>
/// <param name="BytesAtCall">Null after a failure.</param>
/// <param name="Failure">Why it could not be encoded; null if it could.</param>
internal sealed record Capture(
    string Destination, Func<byte[]> Encode, ObjectState State, byte[]? BytesAtCall,
    ExceptionDispatchInfo? Failure)
{
    /// <exception cref="Exception">The <see cref="Failure"/>.</exception>
    public byte[] RequireBytesAtCall()
    {
        Failure?.Throw();
        return BytesAtCall!;
    }
}
