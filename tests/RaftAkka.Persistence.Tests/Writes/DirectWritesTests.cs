using Akka.Actor;
using Akka.Configuration;
using Akka.Pattern;
using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Writes;

/// <summary>The plugin's own handling of writes, compared with that of Akka's journal.</summary>
[Needs(Need.RealTime)]
public sealed class DirectWritesTests(DirectWritesTests.Journals journals)
    : IClassFixture<DirectWritesTests.Journals>
{
    [Theory, InlineData("long"), InlineData("infinite")]
    public async Task Random_writes_and_failures_get_the_replies_of_Akkas_journal(string timeout)
    {
        var seen = await CompareAsync(timeout, seeds: Sweep.Of(whole: 1000, part: 10));

        string[] cases =
        [
            "success", "rejected", "LoopMessageSuccess", "WriterConflictException", "No leader", "No result",
            "Stopped", "Poison",
        ];
        Assert.All(cases, text => Assert.Contains(text, seen, StringComparison.Ordinal));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Writes_that_hang_time_out_as_in_Akkas_journal()
    {
        var seen = await CompareAsync("short", seeds: Sweep.Of(whole: 200, part: 3));

        Assert.Contains(nameof(TimeoutException), seen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failed_writes_open_a_breaker_that_the_application_has_set_up_for_recoveries_too()
    {
        using var folder = new TempFolder();
        await using var application = DiaryApplication.Start(
            DiaryApplication.At(folder.Path) + "circuit-breaker { max-failures = 1, reset-timeout = 1 h }");
        var outdated = application.Open("a");
        await DiaryApplication.SendAsync(outdated, new Diary.Show());
        await application.WriteAsync("a", "one");

        Assert.IsType<WriterConflictException>(await DiaryApplication.SendAsync(outdated, "other"));

        var journal = Akka.Persistence.Persistence.Instance.Apply(application.System).JournalFor("");
        var recovery = await journal.Ask<ReplayMessagesFailure>(
            actor => new ReplayMessages(1, 9, 9, "b", actor), Patience.Limit, CancellationToken.None);
        Assert.IsType<OpenCircuitException>(recovery.Cause);
    }

    private async Task<string> CompareAsync(string timeout, int seeds)
    {
        var seen = new List<string>();
        for (var seed = 1; seed <= seeds; seed++)
        {
            var expected = await RunAsync("akka", seed);
            var actual = await RunAsync("direct", seed);

            Assert.Equal(expected.Prepend($"seed {seed}"), actual.Prepend($"seed {seed}"));
            seen.AddRange(expected);
        }

        return string.Join('\n', seen);

        Task<List<string>> RunAsync(string way, int seed) =>
            new WriteProgram(journals.System, $"journals.{way}-{timeout}", seed, timeout == "short")
                .RunAsync();
    }

    /// <summary>One actor system, with both kinds of journal for each timeout.</summary>
    public sealed class Journals : IAsyncLifetime
    {
        public ActorSystem System { get; } = ActorSystem.Create("writes", ConfigurationFactory.ParseString(
            $"""
            akka.loglevel = OFF
            akka.persistence.publish-plugin-commands = on
            {Pair("short", "30 ms")}
            {Pair("long", "30 days")}
            {Pair("infinite", "infinite")}
            """).WithFallback(Patience.Akka));

        public Task InitializeAsync() => Task.CompletedTask;

        public Task DisposeAsync() => System.Terminate();

        private static string Pair(string name, string timeout) =>
            Section($"akka-{name}", timeout, "off") + Section($"direct-{name}", timeout, "on");

        private static string Section(string name, string timeout, string direct) =>
            $$"""
            journals.{{name}} {
              class = "{{typeof(ScriptedJournal).AssemblyQualifiedName}}"
              direct = {{direct}}
              circuit-breaker { max-failures = {{int.MaxValue}}, call-timeout = {{timeout}} }
              event-adapters.adapter = "{{typeof(WriteProgram.Adapter).AssemblyQualifiedName}}"
              event-adapter-bindings { "{{typeof(WriteProgram.Adapted).AssemblyQualifiedName}}" = adapter }
            }

            """;
    }
}
