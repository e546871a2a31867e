using System.Text;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>The settings that every plugin of Akka.Persistence has.</summary>
[Needs(Need.RealTime)]
public sealed class PluginSettingsTests : IDisposable
{
    private const string Own = """
        akka.actor.serializers.own =
          "RaftAkka.Persistence.Tests.Plugins.PluginSettingsTests+OwnSerializer, RaftAkka.Persistence.Tests"

        """;

    private const string OwnForAll = Own + "akka.actor.serialization-bindings { \"System.Object\" = own }\n";

    private readonly TempFolder _folder = new();

    [Theory]
    [InlineData(OwnForAll)]
    [InlineData(Own + """
        akka.persistence { journal.raft.serializer = own, snapshot-store.raft.serializer = own }
        """)]
    [InlineData(Own + """
        akka.persistence.journal-plugin-fallback.serializer = own
        akka.persistence.snapshot-store-plugin-fallback.serializer = own
        """)]
    public async Task The_applications_serializer_writes_with_plain_settings_and_with_hosting(string settings)
    {
        await using (var plain = Start(At(_folder["plain"]), settings)) await AssertOwnAsync(plain);

        using var host = Hosted(akka => akka.AddHocon(settings, HoconAddMode.Prepend)
            .WithRaftPersistence(_folder["hosted"]));
        await AssertOwnAsync(host);
    }

    [Fact]
    public async Task An_option_names_the_serializer()
    {
        using var host = Hosted(akka => akka.AddHocon(Own, HoconAddMode.Prepend).WithRaftPersistence(
            options => (options.DataDirectory, options.Serializer) = (_folder.Path, "own")));

        await AssertOwnAsync(host);
    }

    [Fact]
    public async Task A_serializer_from_code_can_be_named_even_if_it_is_that_of_all_objects()
    {
        using var host = Hosted(akka => akka
            .WithCustomSerializer("own", [typeof(object)], system => new OwnSerializer(system))
            .WithRaftPersistence(set => (set.DataDirectory, set.Serializer) = (_folder.Path, "own")));

        await AssertOwnAsync(host);
    }

    [Fact]
    public async Task A_misspelt_serializer_stores_only_the_types_that_have_a_binding()
    {
        await using var application = Start(At(_folder.Path), Own + """
            akka.persistence { journal.raft.serializer = onw, snapshot-store.raft.serializer = onw }
            """);
        var diary = application.Open("id");

        var rejection = Assert.IsAssignableFrom<Exception>(await SendAsync(diary, new Note("one")));
        var failure =
            Assert.IsType<SaveSnapshotFailure>(await SendAsync(diary, new Diary.Save(new State("state"))));

        Assert.All([rejection, failure.Cause], error =>
            Assert.Contains("serializer = onw", error.Message, StringComparison.Ordinal));
        Assert.IsType<long>(await SendAsync(diary, new byte[] { 1 }));
        Assert.IsType<byte[]>(Assert.Single(await application.RecoverAsync("id")));
    }

    [Fact]
    public async Task What_was_stored_as_json_in_spite_of_the_binding_still_reads()
    {
        // Release 0.2.0 inherited these values.
        const string Json =
            "akka.persistence { journal.raft.serializer = json, snapshot-store.raft.serializer = json }";
        await using (var old = Start(At(_folder.Path), OwnForAll + Json))
            await old.WriteAsync("id", new Note("one"), new Diary.Save(new Note("state")), new Note("two"));

        await using var application = Start(At(_folder.Path), OwnForAll);
        await application.WriteAsync("id", new Note("three"));

        Assert.Equal(
            [new Note("state"), new Note("two"), new Note("own three")],
            await application.RecoverAsync("id"));
        Assert.Equal(
            [new Note("one"), new Note("two"), new Note("own three")],
            (await application.AllAsync(application.Queries.CurrentAllEvents(Offset.NoOffset())))
            .Select(found => found.Event));
    }

    [Theory, InlineData("journal"), InlineData("snapshot-store")]
    public async Task Without_auto_initialize_only_an_existing_journal_starts(string plugin)
    {
        var off = $"akka.persistence.{plugin}.raft.auto-initialize = off";
        await using (var missing = Start(At(_folder["data"]), off))
            Assert.Contains(
                "has no journal",
                Assert.Throws<RaftConfigurationException>(() => RaftPersistence.Get(missing.System)).Message,
                StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));

        await using (var first = Start(At(_folder["data"]))) await first.WriteAsync("id", "one");

        await using var second = Start(At(_folder["data"]), off);
        Assert.Equal(["one"], await second.RecoverAsync("id"));
    }

    [Fact]
    public async Task An_optional_snapshot_is_skipped_only_while_its_events_exist()
    {
        const string ForSnapshots = "akka.persistence.snapshot-store.raft.serializer = own";
        await using (var writer = Start(At(_folder.Path), Own + ForSnapshots))
        {
            await writer.WriteAsync("whole", "one", new Diary.Save(new Note("state")), "two");
            await writer.WriteAsync("id", "one", new Diary.Save(new Note("state")), new Diary.Forget(1));
        }

        // The snapshots' serializer is gone.
        await using var reader =
            Start(At(_folder.Path), "akka.persistence.snapshot-store.raft.snapshot-is-optional = on");

        Assert.Equal(["one", "two"], await reader.RecoverAsync("whole"));
        Assert.Contains(
            "deleted up to 1", (await EmbeddedJournalTests.RecoveryFailureAsync(reader)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_save_keeps_the_acknowledged_snapshot_and_a_delete_of_it_still_works()
    {
        await using var application = Start(At(_folder.Path), OwnForAll);
        var diary = application.Open("id");
        await SendAsync(diary, new Note("one"), new Diary.Save(new Note("state")), new Diary.Forget(1));

        var failure =
            Assert.IsType<SaveSnapshotFailure>(await SendAsync(diary, new Diary.Save(new object())));
        Assert.Equal([new Note("own state")], await application.RecoverAsync("id"));

        await new Contract.PluginCalls(application.System)
            .AskStoreAsync<DeleteSnapshotSuccess>(new DeleteSnapshot(failure.Metadata));
        Assert.Empty(await application.RecoverAsync("id"));
    }

    [Fact]
    public async Task Deletes_without_a_bound_spare_what_a_later_incarnation_has_stored()
    {
        await using var application = Start(At(_folder.Path));
        var outdated = application.Open("id");
        await SendAsync(outdated, "one");
        await application.WriteAsync("id", "two", new Diary.Save("state"), new Diary.Forget(2), "three");

        await SendAsync(outdated, new Diary.Forget(long.MaxValue));
        var answer = await SendAsync(outdated, SnapshotSelectionCriteria.Latest);

        Assert.IsType<WriterConflictException>(Assert.IsType<DeleteSnapshotsFailure>(answer).Cause);
        Assert.Equal(["state", "three"], await application.RecoverAsync("id"));
    }

    [Fact]
    public async Task A_delete_without_a_bound_finds_a_snapshot_that_is_ahead_of_the_events()
    {
        await using var application = Start(At(_folder.Path), OwnForAll);
        var diary = application.Open("id");
        Assert.IsAssignableFrom<Exception>(await SendAsync(diary, new Note("one"), new object()));
        var saved = Assert.IsType<SaveSnapshotSuccess>(await SendAsync(diary, new Diary.Save(new Note(""))));
        Assert.Equal(2, saved.Metadata.SequenceNr);

        Assert.IsType<DeleteSnapshotsSuccess>(await SendAsync(diary, SnapshotSelectionCriteria.Latest));

        Assert.Equal([new Note("own one")], await application.RecoverAsync("id"));
    }

    public void Dispose() => _folder.Dispose();

    private static IHost Hosted(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("diaries", akka => configure(akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend).AddHocon(Limits, HoconAddMode.Append)));
        return builder.Build();
    }

    private static async Task AssertOwnAsync(IHost host)
    {
        await host.StartAsync();
        await AssertOwnAsync(new DiaryApplication(host.Services.GetRequiredService<ActorSystem>()));
        await host.StopAsync();
    }

    // Akka remembers the serializer of a type, so the snapshot has another type than the event.
    private static async Task AssertOwnAsync(DiaryApplication application)
    {
        await application.WriteAsync("id", new Diary.Save(new State("state")), new Note("one"));

        Assert.Equal([new Note("own state"), new Note("own one")], await application.RecoverAsync("id"));
    }

    internal record Note(string Text);

    internal sealed record State(string Text) : Note(Text);

    /// <summary>Marks what it reads, and only writes notes.</summary>
    internal sealed class OwnSerializer(ExtendedActorSystem owner) : Serializer(owner)
    {
        public override int Identifier => 9103;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(((Note)obj).Text);

        public override object FromBinary(byte[] bytes, Type type) =>
            new Note($"own {Encoding.UTF8.GetString(bytes)}");
    }
}
