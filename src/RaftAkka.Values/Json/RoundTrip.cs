using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Decodes what was just encoded, and refuses a value that does not come back.</summary>
internal static class RoundTrip
{
    /// <exception cref="ReadBackException">The bytes decode to another value, or not at all.</exception>
    public static void Require(object? value, Shape shape, ValueRole role, Func<object?> decode)
    {
        var type = value?.GetType() ?? shape.Type;
        Loss? loss;
        try
        {
            loss = new ValueDiff(role).Find(value, decode(), shape);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            throw new ReadBackException(
                $"The codec cannot decode the {type.Display()} that it has encoded: {e.Message}", e);
        }

        if (loss is not null) throw new ReadBackException(loss.Describe(type), cause: null);
    }
}

/// <summary>A value was encoded, but its bytes do not bring it back.</summary>
internal sealed class ReadBackException(string message, Exception? cause)
    : NotSupportedException(message, cause);
