namespace RaftAkka.KeyValue.Recipes;

/// <summary>A hold, or a place in the line for one, has ended. The call holds nothing and changed nothing.</summary>
public sealed class HoldLostException : Exception
{
    internal HoldLostException(string key, Exception? cause)
        : base(
            $"The hold or waiting place at '{key}' has ended: it was released, deleted, or not renewed in time. The call had no effect. "
            + "Acquire it again." + (cause is null ? "" : $" Last error: {cause.Message}"), cause)
    {
    }
}
