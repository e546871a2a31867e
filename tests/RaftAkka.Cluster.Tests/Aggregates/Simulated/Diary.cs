using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

internal enum Act
{
    Note,
    NoteTwice,
    NoteIfEven,
    Look,
    Send,
    NoteAndSend,
    Remind,
    Cancel,
    Throw,
}

/// <summary>
/// Each command has a word of its own, by which the judge knows its answer and its messages.
/// </summary>
internal abstract record Order(string Word, Act Act, string To) : ICommand<string>
{
    /// <summary>Set in a retry whose caller has the outcome already.</summary>
    [MayDifferOnRetry]
    public int? AnsweredInEra { get; init; }
}

internal sealed record QuickOrder(string Word, Act Act, string To) : Order(Word, Act, To);

internal sealed record SlowOrder(string Word, Act Act, string To) : Order(Word, Act, To);

internal sealed record ReadPages : IQuery<Pages>;

internal record Letter(string Word);

internal sealed record SlowLetter(string Word) : Letter(Word);

internal sealed record Noted(string Word);

/// <summary>The hash depends on each word and on their order.</summary>
internal sealed record Pages(int Count, long Hash)
{
    public Pages With(string word) =>
        new(Count + 1, word.Aggregate(Hash + 1, (hash, letter) => unchecked((hash * 31) + letter)));
}

/// <summary>Has no services, so its quick handlers run before any lookup of their keys.</summary>
internal sealed class Diary : Aggregate<Pages>
{
    [ThreadStatic]
    private static Func<Order?, Task>? _service;

    public Diary()
        : base(new Pages(0, 0))
    {
        Handle<QuickOrder, string>(Decide);
        HandleAsync<SlowOrder, string>(async (pages, order, _) =>
        {
            await _service!(order);
            return Decide(pages, order);
        });
        HandleQuery<ReadPages, Pages>((pages, _) => pages);
        HandleMessage<Letter>((_, letter) => Store(new Noted(letter.Word)));
        HandleMessageAsync<SlowLetter>(async (_, letter, _) =>
        {
            await _service!(null);
            return Store(new Noted(letter.Word));
        });
    }

    /// <summary>Gives the simulation on this thread what its slow handlers await.</summary>
    public static void UseService(Func<Order?, Task> service) => _service = service;

    protected override Pages Apply(Pages state, object stored) => state.With(((Noted)stored).Word);

    private Decision<string> Decide(Pages pages, Order order)
    {
        if (order.Act == Act.NoteIfEven && pages.Count % 2 == 1)
            return Refuse("odd", $"{order.Word} {pages}");

        var noted = new Noted(order.Word);
        var changes = order.Act switch
        {
            Act.Note or Act.NoteIfEven => Store(noted),
            Act.NoteTwice => Store(noted, noted),
            Act.Look => NoChanges,
            Act.Send => Send<Diary>(order.To, new Letter(order.Word)),
            Act.NoteAndSend => Store(noted).Send<Diary>(order.To, new SlowLetter(order.Word)),
            Act.Remind => ScheduleReminder("alarm", new Letter(order.Word), TimeSpan.FromMilliseconds(100)),
            Act.Cancel => CancelReminder("alarm"),
            _ => throw new InvalidOperationException("The handler fails."),
        };
        return changes.ThenAnswer(after => $"{order.Word} {after}");
    }
}
