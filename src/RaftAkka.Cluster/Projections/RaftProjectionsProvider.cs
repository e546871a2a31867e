using Akka.Actor;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Handling;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>List it in <c>akka.extensions</c> instead of calling <see cref="RaftProjections.Get"/>.</summary>
public sealed class RaftProjectionsProvider : ExtensionIdProvider<RaftProjections>
{
    private const string Section = "akka.raft-projections";

    /// <inheritdoc/>
    public override RaftProjections CreateExtension(ExtendedActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        var (mistakes, all) = (new List<string>(), new List<(string, Type?, ProjectionOptions)>());
        var sections = HoconTree.Find(system.Settings.Config.Root, Section)?.GetObject();
        foreach (var (name, value) in sections?.Items ?? [])
        {
            var section = new SettingReader(value, $"{Section}.{name}", mistakes);
            var text = section.RequiredText("handler", "\"Shop.Sales, Shop\"");
            var (type, options) = (Type.GetType(text), ProjectionOptions.Read(section));
            if (type?.IsAssignableTo(typeof(IProjectionHandler)) != true)
                section.Refuse(
                    "handler", $"is '{text}'. Expected the type and assembly of an IProjectionHandler.");
            mistakes.AddRange(options.Mistakes().Select(mistake => $"{Section}.{name}: {mistake}"));
            all.Add((name, type, options));
        }

        if (mistakes.Count > 0) throw new RaftConfigurationException(Section, mistakes);

        RaftPersistence.Get(system);
        OwnInterests.Of(system);
        var projections = new RaftProjections(
            system, RaftPersistence.JournalPluginId, new(StringComparer.Ordinal));
        NodeRuntime.Of(system).Register<IProjectionWork>(new Work(projections));
        foreach (var (name, type, options) in all)
            projections.Start(name, $"{type}", Factory(system, type!), options);
        return projections;
    }

    /// <summary>Creates handlers of a type, each in a scope of its own.</summary>
    internal static Func<(IProjectionHandler, IAsyncDisposable?)> Factory(ActorSystem system, Type type)
    {
        var services = HandlerScope.ServicesOf(system);
        return () => HandlerScope.Create<IProjectionHandler>(services, type);
    }

    private sealed class Work(RaftProjections projections) : IProjectionWork
    {
        public Task WaitForEndAsync(string name, CancellationToken token) =>
            projections.WaitForEndAsync(name, timeout: null, token);
    }
}
