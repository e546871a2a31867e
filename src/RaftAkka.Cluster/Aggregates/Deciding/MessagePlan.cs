using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>What a round must know about a <see cref="PendingMessage"/> before its handler runs.</summary>
internal sealed record MessagePlan(string Name, bool IsAsync, Pace? Pace, int OpenRuns)
{
    /// <summary>
    /// A converter or the upcaster can end the process, just like a handler. So if a message's run will be
    /// recorded, this uses its stored class name, and leaves <paramref name="input"/> to that run. The
    /// exception is an unknown name at a recipient with limits: only deserializing can find its limit.
    /// </summary>
    public static MessagePlan Of(
        StoredReminder stored, DueSender sender, EngineServices services, Lazy<object> input)
    {
        var paces = services.Type.Options.Paces;
        var mayHaveRun = stored.Status?.OpenRuns > 0 || sender.MayHaveRun(stored);
        var storedClass = mayHaveRun || paces.Count > 0
            ? StoredMessage.FindClass(stored.Message, services.Instance.Events.Payloads)
            : null;
        if (storedClass is null && mayHaveRun && paces.Count == 0)
            return new(
                "message", services.Type.HasAsyncMessages, Pace: null,
                OpenRunsOf(stored, pace: null, mayHaveRun));

        var type = storedClass is not null && (mayHaveRun || paces.ContainsKey(storedClass))
            ? storedClass
            : TryReadClass(input);
        var pace = type is null ? null : services.Instance.PaceOf(services.Type, type);
        return new(
            type?.Display() ?? "message", services.Type.IsAsync(InputKind.Message, type), pace,
            OpenRunsOf(stored, pace, mayHaveRun));
    }

    // Every run of a throttled message is recorded, so an earlier claim alone does not mean that it has run.
    private static int OpenRunsOf(StoredReminder stored, Pace? pace, bool mayHaveRun) =>
        stored.Status?.OpenRuns is > 0 and var open ? Math.Min(open + 1, MessageStatus.RunAlone)
        : pace is not null ? MessageStatus.FirstRun
        : mayHaveRun ? MessageStatus.RepeatedRun
        : 0;

    private static Type? TryReadClass(Lazy<object> input)
    {
        try
        {
            return input.Value.GetType();
        }
        catch (Exception)
        {
            return null;   // The run gets the same exception, which fails only this message.
        }
    }
}
