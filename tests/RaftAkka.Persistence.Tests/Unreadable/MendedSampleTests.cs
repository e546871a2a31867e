using Akka.Actor;
using RaftAkka.Persistence.Mending;
using RaftAkka.TestKit;

namespace RaftAkka.Persistence.Tests.Unreadable;

/// <summary>The test kit's samples of events that a release mends, because their classes are gone.</summary>
public sealed class MendedSampleTests(MendedSampleTests.MendingSystem release)
    : IClassFixture<MendedSampleTests.MendingSystem>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-samples-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_mended_sample_passes_and_a_dropped_one_needs_no_value()
    {
        Store("tagged", "Tagged");
        Store("viewed", "Viewed");

        new StoredSamples(_directory).Add("tagged", new Labeled("gift"))
            .Check(release.System, typeof(Labeled));
    }

    [Fact]
    public void A_sample_fails_if_the_mender_gives_another_event_or_none_or_does_not_know_it()
    {
        Store("other", "Tagged");
        Store("dropped", "Viewed");
        Store("unknown", "Shipped");
        Store("forgotten", "Tagged");
        var samples = new StoredSamples(_directory).Add("other", new Labeled("rush"))
            .Add("dropped", new Labeled("gift")).Add("unknown", new Labeled("gift"));

        var failure =
            Assert.Throws<StoredSamplesException>(() => samples.Check(release.System, typeof(Labeled)));

        Assert.Collection(
            failure.Problems,
            problem => Assert.StartsWith("other: Labeled.Label does not read as it was written", problem),
            problem => Assert.StartsWith("dropped: the event mender returns no event", problem),
            problem => Assert.Matches("^unknown: the file cannot be read: .*Shop.Shipped", problem),
            problem => Assert.StartsWith("forgotten: the file has no value in the test", problem));
    }

    private void Store(string name, string type) =>
        new SampleFile(Serializer: 1, "", $$"""{"$type":"Shop.{{type}}, Shop"}""")
            .Save(SampleFile.PathOf(_directory, name));

    public sealed class MendingSystem : IDisposable
    {
        public ActorSystem System { get; } = TimerlessSystem.Create(
            "shop",
            BootstrapSetup.Create().WithConfig("akka { loglevel = OFF, stdout-loglevel = OFF }")
                .And(new EventMenderSetup(Mend)));

        public void Dispose() => System.Dispose();

        private static Labeled? Mend(UnreadableEvent unreadable) => unreadable.Manifest switch
        {
            "Shop.Tagged, Shop" => new Labeled("gift"),
            "Shop.Viewed, Shop" => null,
            _ => throw unreadable.Error,
        };
    }

    private sealed record Labeled(string Label);
}
