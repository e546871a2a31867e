using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Cli;

/// <summary>Turns the ways in which Akka fails on its own settings into messages.</summary>
internal static class AkkaRefusals
{
    private static readonly string[] BuiltInDispatchers =
        ["Dispatcher", "PinnedDispatcher", "ForkJoinDispatcher", "TaskDispatcher", "SynchronizedDispatcher"];

    /// <summary>Finds dispatchers of an unknown type, with which a server would never become ready.</summary>
    public static IEnumerable<string> DispatcherMistakes(Config config) =>
        from section in SettingKeys.OfAkka
        let value = config.GetValue($"raft.{section}.type")
        where value is not null && !IsDispatcher(value.GetString() ?? "")
        select $"raft.{section}.type is {HoconTree.Describe(value)}. Expected the name of a class, or "
            + $"{string.Join(", ", BuiltInDispatchers)}.{HoconTree.Where(value)}";

    /// <summary>The exception that ends the verb; null for another cause.</summary>
    public static ToolException? Explain(Exception exception)
    {
        for (var cause = exception; cause is not null; cause = cause.InnerException)
            if (IsRefusal(cause))
                return ToolException.Usage(
                    $"Akka.NET refused a setting: {cause.GetBaseException().Message.TrimEnd('.')}. "
                    + "Nothing was started. Correct the file's section akka, or its dispatchers.");
        return null;
    }

    // Akka also throws general exceptions, which only their source tells from a bug.
    private static bool IsRefusal(Exception cause) => cause is ConfigurationException
        || cause is TypeLoadException { Source: "Akka" or "Akka.Remote" }
        || (cause is ArgumentException && cause.Message.Contains("'akka.", StringComparison.Ordinal))
        || cause.StackTrace?.Contains("Akka.Configuration.", StringComparison.Ordinal) is true;

    private static bool IsDispatcher(string type)
    {
        try
        {
            return BuiltInDispatchers.Contains(type) || Type.GetType(type) is not null;
        }
        catch (Exception e) when (e is ArgumentException or FileLoadException)
        {
            return false;
        }
    }
}
