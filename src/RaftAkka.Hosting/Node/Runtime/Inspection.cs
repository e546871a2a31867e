using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Some tools run an application's <c>Main</c> only to look at its services, and even start its host: the
/// generators of OpenAPI documents during a build, and <c>dotnet ef</c>. A node must then neither open its
/// data nor reach its cluster. So no server or view starts, and clients exist but never connect. Only a
/// journal answers, in a temporary directory, and only in an actor system that is isolated.
/// </summary>
internal static class Inspection
{
    // Such a tool is the process's entry assembly. Microsoft documents this test for its own generator.
    private static readonly string[] Tools =
        ["GetDocument.Insider", "ef", "dotnet-swagger", "NSwag.AspNetCore.Launcher"];

    private static readonly ConditionalWeakTable<ActorSystem, object?> Isolated = [];

    public static string? EntryName => Assembly.GetEntryAssembly()?.GetName().Name;

    public static bool IsRunning => Tools.Contains(EntryName);

    /// <summary>Whether a tool is running, and the actor system cannot communicate with any other.</summary>
    public static bool IsIsolated(ActorSystem system) => IsRunning
        && (((ExtendedActorSystem)system).Provider is LocalActorRefProvider
            || Isolated.TryGetValue(system, out _));

    /// <summary>Called by a system's only transport, if it opens no socket and lets no singleton
    /// start.</summary>
    public static void MarkIsolated(ActorSystem system) => Isolated.TryAdd(system, null);
}
