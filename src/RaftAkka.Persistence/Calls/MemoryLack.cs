namespace RaftAkka.Persistence.Calls;

/// <summary>A lack of memory passes, so it says nothing about the event or snapshot that was read.</summary>
internal static class MemoryLack
{
    /// <summary>Serializers, tasks and the application's code wrap it in exceptions of their own.</summary>
    public static bool HasCaused(Exception? failure) => failure switch
    {
        null => false,
        OutOfMemoryException => true,
        AggregateException several => several.InnerExceptions.Any(HasCaused),
        _ => HasCaused(failure.InnerException),
    };
}
