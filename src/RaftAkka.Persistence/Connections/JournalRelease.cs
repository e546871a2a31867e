using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// This application's release, as the catalog of one journal sees it. It finds the release's parts, runs
/// their checks, and adds the verdicts to the node's health. Thread-safe.
/// </summary>
/// <param name="application">The application's actor system.</param>
/// <param name="plugin">The path of the journal's section.</param>
internal sealed class JournalRelease(ExtendedActorSystem application, string plugin)
{
    private const string Subject = "This release";

    private static readonly ProblemCode Code = new("release");

    private readonly ConcurrentDictionary<string, IDeclaredPart> _later = new(StringComparer.Ordinal);
    private readonly Lazy<List<IDeclaredPart>> _declared =
        new(() => [.. DeclaredIn(application).Where(part => part.JournalIn(application) == plugin)],
            LazyThreadSafetyMode.PublicationOnly);

    // Null before the journal starts, and in an offline tool.
    private volatile Source? _source;

    /// <summary>Holds the verdict on the stored classes, and on all parts that the host declares.</summary>
    public ReleaseGate Gate { get; } = new();

    public WrittenClasses Written { get; } = new();

    /// <param name="journal">A client that waits for no gate.</param>
    /// <param name="plan">Where the journal is.</param>
    public void Start(JournalClient journal, GroupPlan plan)
    {
        _source = new Source(journal, plan);
        NodeRuntime.Of(application).Health.Add(() => Gate.Refusal is { } text ? [Code.NotReady(text)] : []);
        _ = CheckAsync(Gate, Subject, own => PartsFor(own, _declared.Value));
    }

    /// <summary>Whether the host declares a part, or the application has started it.</summary>
    public bool Has(string key) => _later.ContainsKey(key) || _declared.Value.Exists(part => part.Key == key);

    /// <summary>
    /// Call it when a reader starts. If the host has not declared the reader, this method compares it with
    /// the catalog.
    /// </summary>
    /// <param name="reader">The reader.</param>
    /// <param name="holdsCommands">Whether the application's commands wait for that verdict, too.</param>
    /// <returns>The gate at which the reader must wait.</returns>
    public ReleaseGate GateOf(IDeclaredPart reader, bool holdsCommands = false)
    {
        if (Inspection.IsRunning || _declared.Value.Exists(part => part.Key == reader.Key)) return Gate;

        var (gate, health) = (new ReleaseGate(Gate), NodeRuntime.Of(application).Health);
        _later[reader.Key] = reader;
        if (holdsCommands) Gate.HoldCommandsFor(gate);
        health.Add(FindProblems);
        _ = CheckLaterAsync();
        return gate;

        async Task CheckLaterAsync()
        {
            await Gate.Admitted.ConfigureAwait(false);
            await CheckAsync(gate, $"The {reader.Key}", own => [reader.CreatePart(own, NewPayloads())])
                .ConfigureAwait(false);
        }

        // A refused reader must stop a rollout, but must not take a running instance out of service.
        IEnumerable<Problem> FindProblems()
        {
            if (!Gate.Admitted.IsCompleted || gate.Admitted.IsCompleted) return [];

            var text = gate.Refusal ?? (health.WasReady ? null : $"The {reader.Key} waits for the catalog.");
            return text is null ? [] : [new Problem(Code, ProblemSeverity.DelaysStart, text)];
        }
    }

    /// <summary>Compares all parts with the catalog of another journal. It stores nothing there.</summary>
    /// <exception cref="ReleaseRefusedException">That journal would refuse the release.</exception>
    public async Task RequireAdmissibleAsync(
        JournalClient other, CatalogContent catalog, CancellationToken token)
    {
        var parts = PartsFor(other, _declared.Value.Concat(_later.Values));
        var (conflicts, _) =
            await ReleaseComparison.CompareAsync(parts, catalog, token).ConfigureAwait(false);
        if (conflicts is not [])
            throw new ReleaseRefusedException(ReleaseComparison.RefusalOf(Subject, conflicts));
    }

    private static IEnumerable<IDeclaredPart> DeclaredIn(ActorSystem system) =>
    [
        .. DeclaredGroups.AreFor(system)
            ? ApplicationSystem.ServicesOf(system).GetServices<IDeclaredPart>()
            : [],
        .. system.Settings.Setup.Get<DeclaredParts>().GetOrElse(new()).All,
    ];

    private Payloads NewPayloads() =>
        Payloads.Of(application, plugin, application.Settings.Config.GetConfig(plugin));

    private ICatalogPart[] PartsFor(JournalClient journal, IEnumerable<IDeclaredPart> declared)
    {
        var payloads = NewPayloads();
        return
        [
            new StoredClasses(journal, payloads, Written),
            .. declared.Select(part => part.CreatePart(journal, payloads)),
        ];
    }

    private async Task CheckAsync(ReleaseGate gate, string subject, Func<JournalClient, ICatalogPart[]> parts)
    {
        if (_source is not var (journal, plan))
        {
            gate.Admit();
            return;
        }

        var check = new ReleaseCheck(
            journal, gate, () => parts(journal),
            conflicts => ReleaseComparison.RefusalOf(subject, conflicts) + FindFreshStart(plan),
            Logging.GetLogger(application, typeof(ReleaseCheck)))
        {
            Records = !NodeRuntime.Of(application).IsClientOnly,
            FindNewBuild = catalog => new KnownBuilds(NewPayloads()).NameIfNew(catalog),
        };

        // The check only fails when the application shuts down.
        await Task.Run(async () =>
        {
            // Cancel the check first, or the client's stop would wait for an open query. The token source has
            // no timer, so it needs no Dispose.
            var stop = new CancellationTokenSource();
            NodeRuntime.Of(application).OnStop(StopSteps.StopJournals, stop.Cancel);
            await check.RunAsync(TimeProvider.System, stop.Token).ConfigureAwait(false);
        }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private string FindFreshStart(GroupPlan plan)
    {
        if (plan.Server?.Settings.DataDirectory is not { } own
            || !ApplicationEnvironment.IsDevelopment(application))
            return "";

        var folder = Path.GetFullPath(plan.GroupBeside is null ? own : Path.Combine(own, ".."));
        return $" To begin without any data instead, stop the application, and delete the folder {folder}"
            + (plan.IsEmbedded ? "." : " and those of the other instances.");
    }

    private sealed record Source(JournalClient Journal, GroupPlan Plan);
}
