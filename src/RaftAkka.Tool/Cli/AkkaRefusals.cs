using Akka.Configuration;

namespace RaftAkka.Tool.Cli;

/// <summary>Recognizes that Akka refused one of its own settings.</summary>
internal static class AkkaRefusals
{
    /// <summary>The exception that ends the verb; null for another cause.</summary>
    public static ToolException? Explain(Exception exception)
    {
        // Akka's getters throw general exceptions, so only the stack tells them from a bug.
        for (var cause = exception; cause is not null; cause = cause.InnerException)
            if (cause is ConfigurationException
                || cause.StackTrace?.Contains("Akka.Configuration.", StringComparison.Ordinal) is true)
                return ToolException.Usage(
                    $"Akka.NET refused a setting: {cause.GetBaseException().Message.TrimEnd('.')}. "
                    + "Nothing was started. Correct the file's section akka, or its dispatchers.");
        return null;
    }
}
