using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Migrating;

public sealed class EffectiveSettingsTests
{
    private const string OldAdapters = """
        akka.persistence.journal.sql {
          event-adapters { tagger = "Shop.Tagger, Shop", cents = "Shop.Cents, Shop", unbound = "Shop.Old" }
          event-adapter-bindings { "Shop.Added, Shop" = [tagger, cents] }
        }
        """;

    private static Config AkkasFiles => Akka.Persistence.Persistence.DefaultConfig()
        .WithFallback(ClusterSharding.DefaultConfig()).WithFallback(ClusterSingleton.DefaultConfig());

    [Fact]
    public void Each_hidden_setting_is_named_with_a_cure_that_works()
    {
        var hidden = AkkasFiles.WithFallback(RaftCluster.DefaultConfiguration());

        var cures = HiddenIn(hidden).Select(text => text.Split(". Set ")[1].Split(" in your")[0]).ToList();

        Assert.Equal(5, cures.Count);
        var cured = ConfigurationFactory.ParseString(string.Join('\n', cures)).WithFallback(hidden);
        Assert.Empty(HiddenIn(cured));
        Assert.All(cures.Select(cure => cure.Split(' ')[0]), path =>
            Assert.Equal(RaftCluster.DefaultConfiguration().GetString(path), cured.GetString(path)));
    }

    [Fact]
    public void An_applications_own_values_are_accepted_even_if_they_equal_Akkas()
    {
        Config own = """
            akka.persistence.journal.plugin = "akka.persistence.journal.inmem"
            akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.local"
            akka.cluster { sharding.use-lease = "", singleton.use-lease = "" }
            akka.cluster.sharded-daemon-process.sharding.use-lease = ""
            """;

        Assert.Empty(HiddenIn(own.WithFallback(AkkasFiles).WithFallback(RaftCluster.DefaultConfiguration())));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_calls_of_Akka_Hosting_hide_no_lease_in_either_order(bool isOursFirst)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop");

        if (isOursFirst) akka.WithRaftFormation();
        akka.WithClustering()
            .WithSingleton<Echo>("one", Echo.Props)
            .WithShardedDaemonProcess<Echo>("some", 1, (_, _, _) => _ => Echo.Props)
            .WithShardRegion<Echo>(
                "many", _ => Echo.Props, HashCodeMessageExtractor.Create(1, _ => ""), new ShardOptions());
        if (!isOursFirst) akka.WithRaftFormation();

        Assert.Empty(HiddenDefaults.OfLeases(akka.Configuration.Value));
    }

    [Fact]
    public void Only_the_bound_adapters_that_our_journal_lacks_are_named()
    {
        var mistakes = AdapterMistakes("""
            akka.persistence.journal.raft {
              event-adapters.tags = "Shop.Tagger, Shop, Version=1.0.0.0"
              event-adapter-bindings { "Shop.Added, Shop" = tags }
            }
            """);

        Assert.Contains("lacks: Shop.Cents. ", Assert.Single(mistakes));
    }

    [Theory]
    [InlineData("akka.persistence.journal.plugin = akka.persistence.journal.sql")]
    [InlineData("akka.persistence.journal.auto-start-journals = [akka.persistence.journal.sql]")]
    [InlineData("akka.cluster.sharding.journal-plugin-id = akka.persistence.journal.sql")]
    public void The_adapters_of_a_selected_journal_are_accepted(string selection) =>
        Assert.Empty(AdapterMistakes(selection));

    [Theory]
    [InlineData("event-adapter-bindings = null")]
    [InlineData("event-adapter-bindings = []")]
    [InlineData("event-adapter-bindings { a = null, b = [], c = {}, d = [{ e = f }], g = h }")]
    [InlineData("class = {}, event-adapters.b = [], event-adapter-bindings.a = b")]
    public void A_malformed_section_that_Akka_never_reads_fails_no_start(string section) =>
        Assert.Single(AdapterMistakes($"akka.persistence.journal.other {{ {section} }}"));

    [Theory]
    [InlineData(HoconAddMode.Prepend, "Akka's default file hides", 5)]
    [InlineData(HoconAddMode.Append, "lacks: Shop.Tagger, Shop.Cents.", 1)]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_start_is_refused(HoconAddMode placeOfAkkasFiles, string mistake, int count)
    {
        using var folder = new TempFolder();

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => HostedNode.StartAsync(akka => akka
            .AddHocon(OldAdapters, HoconAddMode.Prepend)
            .WithClustering()
            .WithRaftCluster(folder.Path)
            .AddHocon(AkkasFiles, placeOfAkkasFiles)));

        var cause = Assert.IsType<RaftConfigurationException>(refusal.GetBaseException());
        Assert.Equal(count, cause.Message.AsSpan().Count(mistake));
    }

    private static IEnumerable<string> HiddenIn(Config config) =>
        HiddenDefaults.OfJournal(config).Concat(HiddenDefaults.OfLeases(config));

    private static IEnumerable<string> AdapterMistakes(Config own) => UnusedAdapters.Mistakes(
        own.WithFallback(OldAdapters).WithFallback(RaftCluster.DefaultConfiguration()),
        RaftPersistence.JournalPluginId);
}
