using RaftAkka.Typed;

namespace RaftAkka.Simulation.Releasing;

/// <summary>A release of the library's program.</summary>
/// <param name="Days">Its rule: for how long it lends a book.</param>
/// <param name="HasNotes">Whether its state has another class, with one more member.</param>
internal sealed record LibraryRelease(int Days, bool HasNotes = false)
{
    public IStateMachine Create() =>
        HasNotes ? new Library<NotedShelf>(Days) : new Library<Shelf>(Days);
}

internal sealed record Lend(string Book);

internal sealed record ListLoans : IQuery<Dictionary<string, int>>;

internal interface IShelf
{
    Dictionary<string, int> Loans { get; }
}

internal sealed class Shelf : IShelf
{
    public Dictionary<string, int> Loans { get; init; } = [];
}

internal sealed class NotedShelf : IShelf
{
    public Dictionary<string, int> Loans { get; init; } = [];

    public string? Note { get; init; }
}

/// <summary>Each result depends on the release's rule, and stays in the state.</summary>
internal sealed class Library<TShelf>(int days)
    : StateMachine<TShelf, Lend, int>(new TShelf()), IQueryHandler<ListLoans, Dictionary<string, int>>
    where TShelf : IShelf, new()
{
    public override int Apply(Lend command, CommandContext context) => State.Loans[command.Book] = days;

    public Dictionary<string, int> Query(ListLoans query) => State.Loans;
}
