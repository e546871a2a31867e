using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Tests.Admission;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>The verdict on a release whose comparison with the catalog throws.</summary>
public sealed class FailedComparisonTests : IDisposable
{
    private readonly DirectJournal _journal = new();

    // The assembly of the typed values makes up the build.
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "release",
        new TypedValueOptions(typeof(Filled).Assembly) { Includes = type => type == typeof(Filled) }.ToSetup()
            .And(BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }")));

    private readonly ReleaseGate _gate = new();
    private readonly FailingPart _part = new();

    private ReleaseCheck Check =>
        field ??= new ReleaseCheck(_journal.Client, _gate, () => [_part], _ => "", NoLogger.Instance)
        {
            FindNewBuild = Builds.NameIfNew,
        };

    private KnownBuilds Builds => new(new Payloads(_system, null));

    [Fact]
    public async Task A_new_build_is_refused_until_its_comparison_succeeds()
    {
        await RecordAnotherBuildAsync();

        await CompareAsync();
        Assert.Contains("has failed: A type cannot be loaded.", _gate.Refusal);

        _part.Fails = false;
        await CompareAsync();
        Assert.True(_gate.Admitted.IsCompleted);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_operator_can_run_a_new_build_without_its_comparison(bool runsElsewhere)
    {
        await RecordAnotherBuildAsync();
        await CompareAsync();
        if (runsElsewhere) await PutAsync(Builds.EntryBeside(new BuildList([]))!);

        await PutAsync(
            Conflict.AcceptanceOf(Regex.Match(_gate.Refusal!, @"catalog accept (\w+)").Groups[1].Value));
        await CompareAsync();

        Assert.True(_gate.Admitted.IsCompleted);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_build_that_has_run_before_and_the_first_one_are_admitted(bool hasRun)
    {
        if (hasRun) await PutAsync(Builds.EntryBeside(new BuildList([Guid.AllBitsSet]))!);

        await CompareAsync();

        Assert.True(_gate.Admitted.IsCompleted);
    }

    public void Dispose()
    {
        _system.Dispose();
        _journal.Dispose();
    }

    private Task RecordAnotherBuildAsync() =>
        PutAsync(CatalogValues.EntryOf("builds", new BuildList([Guid.AllBitsSet])));

    private async Task PutAsync(CatalogEntry entry) =>
        Assert.True(await _journal.Client.TryChangeCatalogAsync(null, [entry], default));

    private async Task CompareAsync() =>
        await Check.TryStepAsync(new ClassScan(_journal.Client, new UnusedClock()), default);

    private sealed class UnusedClock : TimeProvider;

    private sealed class FailingPart : ICatalogPart
    {
        public bool Fails { get; set; } = true;

        public Task<Comparison> CompareAsync(CatalogContent catalog, CancellationToken token) => Fails
            ? throw new TypeLoadException("A type cannot be loaded.")
            : Task.FromResult(new Comparison([], []));
    }
}
