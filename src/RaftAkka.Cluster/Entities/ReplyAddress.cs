using Akka.Actor;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The path at which an <see cref="EntityRequest"/> waits: <c>/temp/NAME~entity</c>, and then <c>~TYPE</c> if
/// the way between nodes changes its command of that type. NAME ends with <c>~retries</c> if the caller reads
/// an <see cref="Persistence.Entities.AnswerAfterWrite"/>.
/// </summary>
/// <remarks>
/// The sender is the only part of a request that extractors, plain actors and release 0.5.0 pass on without
/// reading it. An envelope would break all three.
/// </remarks>
internal static class ReplyAddress
{
    private const string Mark = "~entity";
    private const string Retries = "~retries";

    public static ActorPath Create(IActorRefProvider provider, Type? changedCommand, bool retries)
    {
        var unique = provider.TempPath();
        var mark = changedCommand is null ? Mark : MarkOf(changedCommand);
        return unique.Parent / (unique.Name + (retries ? Retries : "") + mark);
    }

    public static bool AsksForWriteMark(IActorRef sender) =>
        IsOfAnyAsk(sender) && sender.Path.Name.Contains(Retries + Mark, StringComparison.Ordinal);

    /// <summary>Whether a sender waits for one reply, and can send nothing in return.</summary>
    public static bool IsOfAnyAsk(IActorRef sender) => sender.Path is { Depth: 2, Parent.Name: "temp" };

    public static bool IsOfRemoteRequest(IActorRef sender) =>
        ActorAccess.IsRemote(sender) && IsOfAnyAsk(sender)
        && sender.Path.Name.Contains(Mark, StringComparison.Ordinal);

    /// <summary>A handler may send other messages in the caller's name, so the type must match.</summary>
    public static bool HasArrivedChanged(object command, IActorRef sender) =>
        IsOfRemoteRequest(sender) && !sender.Path.Name.EndsWith(Mark, StringComparison.Ordinal)
        && sender.Path.Name.EndsWith(MarkOf(command.GetType()), StringComparison.Ordinal);

    private static string MarkOf(Type command) => $"{Mark}~{Uri.EscapeDataString(command.Name)}";
}
