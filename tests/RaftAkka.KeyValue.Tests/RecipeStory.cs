using RaftAkka.KeyValue.Recipes;
using RaftAkka.Testing;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Ann and Bob share a store in this process. Their holds have a time to live of 10 seconds.</summary>
public abstract class RecipeStory
{
    private readonly ManualClock _clock = new();

    protected RecipeStory()
    {
        (AnnsNetwork, Client) = (new StoreClient(Store), new KeyValueClient(new StoreClient(Store)));
        (Ann, Bob) = (new Coordinator(new KeyValueClient(AnnsNetwork), time: _clock), new Coordinator(Client, time: _clock));
    }

    private protected Store Store { get; } = new();

    private protected StoreClient AnnsNetwork { get; }

    protected KeyValueClient Client { get; }

    protected Coordinator Ann { get; }

    protected Coordinator Bob { get; }

    /// <summary>Runs a story without xunit's synchronization context, so a call continues within the change that it waits for.</summary>
    protected static Task Tell(Func<Task> story) => Task.Run(() => Ended(story()));

    protected static void AssertWaiting(params Task[] calls) => Assert.All(calls, call => Assert.False(call.IsCompleted));

    protected void Pass(int seconds) => Repeat.Times(seconds, _ =>
    {
        _clock.Advance(TimeSpan.FromSeconds(1));
        Store.Pass(seconds: 1);
    });

    protected void PassWithoutLeader(int seconds) => Repeat.Times(seconds, _ => _clock.Advance(TimeSpan.FromSeconds(1)));

    private static Task Ended(Task story) => story.IsCompleted ? story : throw new TimeoutException("A call of the story still waits.");
}
