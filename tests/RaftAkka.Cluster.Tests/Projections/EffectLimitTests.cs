using Akka.Persistence.Journal;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>The effects of an event stop at their first excess. A story runs on one thread.</summary>
[Needs(Need.Machine)]
public sealed class EffectLimitTests(SerializingSystem system) : IClassFixture<SerializingSystem>
{
    private const int MiB = 1 << 20;

    // Half of a copy of a huge event. The simulated server takes about 4 MiB.
    private const int Little = 10 * MiB;

    [Fact]
    public void Emitting_stops_at_the_first_event_beyond_the_bytes() =>
        Assert.Equal(41, Refuse("2097152", 32 * MiB, context => context.Emit("b", new string('x', 50_000))));

    [Fact]
    public void Adding_stops_at_the_first_key_beyond_the_bytes() =>
        Assert.Equal(521, Refuse("2097152", 16 * MiB, context => context.Add(new string('x', 4000), 1)));

    // The story's handler has added once before.
    [Fact]
    public void Small_effects_stop_at_their_count() =>
        Assert.Equal(9999, Refuse("10000", Little, context => context.Add("k", 1)));

    [Fact]
    public void One_huge_event_or_name_is_refused_without_a_copy()
    {
        var (text, bytes) = (new string('x', 20_000_000), new byte[20_000_000]);

        Assert.Equal(0, Refuse("2097152", Little, context => context.Emit("b", text)));
        Assert.Equal(0, Refuse("2097152", Little, context => context.Emit("b", new Tagged(bytes, ["t"]))));
        Assert.Equal(0, Refuse("4096", Little, context => context.Emit(text, 1)));
        Assert.Equal(0, Refuse("4096", Little, context => context.Add(text, 1)));
    }

    [Fact]
    public void Emitting_stops_at_an_object_that_alone_is_too_large()
    {
        List<string> lines = [new('x', 2 * MiB)];

        Assert.Equal(0, Refuse("2097152", 64 * MiB, context => context.Emit("b", lines)));
    }

    [Fact]
    public void A_context_of_a_unit_test_stops_an_endless_loop_too()
    {
        var context = new ProjectionContext();

        Assert.Throws<ArgumentException>(() => Repeat(context, same => same.Emit("b", 1), []));

        Assert.Equal(10_000, context.Emitted.Count);
    }

    [Fact]
    public void Reminders_stop_at_their_count()
    {
        var context = new ProjectionContext();
        var change = ReminderChange.Cancel(Recipient.Actor("r"), "k");

        Assert.Throws<ArgumentException>(() => Repeat(context, same => same.ChangeReminder(change), []));

        Assert.Equal(1000, context.ReminderChanges.Count);
    }

    // It ends, so that a mistake fails the test and not its process.
    private static void Repeat(ProjectionContext context, Action<ProjectionContext> call, List<bool> accepted)
    {
        var start = GC.GetAllocatedBytesForCurrentThread();
        while (accepted.Count < 20_000 && GC.GetAllocatedBytesForCurrentThread() - start < 64 * MiB)
        {
            call(context);
            accepted.Add(true);
        }
    }

    // Returns the number of calls that were accepted. The handler swallows the refusal, and still fails.
    private int Refuse(string words, int bytesMax, Action<ProjectionContext> call)
    {
        var accepted = new List<bool>();
        ProjectionStory.Run(system, async story =>
        {
            await story.WriteAsync("a", "first");
            var before = GC.GetAllocatedBytesForCurrentThread();
            await story.StartAsync(
                (_, context) => Task.FromResult(Record.Exception(() => Repeat(context, call, accepted))),
                new() { OnFailure = ProjectionFailure.Skip, Attempts = 1 });

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, bytesMax);
            var skipped = await story.Client.GetSkippedAsync("p").ToListAsync();
            Assert.Contains(words, Assert.Single(skipped).Error);
            Assert.Equal(0, await story.CountAsync());
        });
        return accepted.Count;
    }
}
