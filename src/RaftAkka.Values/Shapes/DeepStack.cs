namespace RaftAkka.Typed.Shapes;

/// <summary>Repeats a walk on a large stack if a state, such as a graph of friends, is too deep.</summary>
internal static class DeepStack
{
    // Only the pages in use take memory.
    private const int Bytes = 256 * 1024 * 1024;

    public static T Run<T>(Func<T> walk)
    {
        try
        {
            return walk();
        }
        catch (InsufficientExecutionStackException)
        {
            // A catch block still runs on top of the full stack.
        }

        var repeat = new Task<T>(walk);
        new Thread(repeat.RunSynchronously, Bytes) { IsBackground = true }.Start();
        return repeat.GetAwaiter().GetResult();
    }
}
