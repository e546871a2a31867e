using System.Collections.Immutable;
using Akka.Actor;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Entities.Generated;

internal interface IBook
{
    /// <summary>One line for each event: its number and its token.</summary>
    IEnumerable<string> ListLines();

    int CountSwitches();

    /// <summary>What this release derives from the events.</summary>
    long Derive();
}

/// <summary>A release of the application. The states of all releases have the same stored name.</summary>
/// <param name="Ledger">The class of its entities.</param>
/// <param name="Weight">What each event adds to the derived number. It is also the state's version.</param>
internal sealed record LedgerRelease(Type Ledger, int Weight)
{
    public static readonly LedgerRelease[] All =
    [
        new(typeof(Immutable), 1), new(typeof(Mutable), 1), new(typeof(Mutable), 2), new(typeof(Shared), 1),
    ];

    public TypedValueOptions TypedValues => new(Ledger.Assembly)
    {
        Includes = type => type.IsNested ? type.DeclaringType == Ledger : type.Namespace == Ledger.Namespace,
    };

    public Props PropsOf(LedgerSetup setup) => Props.Create(Ledger, setup with { Weight = Weight });

    private sealed class Immutable(LedgerSetup setup) : Ledger<Immutable.Book>(setup, new Book([], 0))
    {
        protected override Book Add(Book book, string line, int switches) =>
            new(book.Lines.Add(line), book.Switches + switches);

        [StoredName("Book")]
        internal sealed record Book(ImmutableList<string> Lines, int Switches) : IBook
        {
            public IEnumerable<string> ListLines() => Lines;

            public int CountSwitches() => Switches;

            public long Derive() => Lines.Count;
        }
    }

    // It adds a member, and changes its state in place.
    private sealed class Mutable(LedgerSetup setup) : Ledger<Mutable.Book>(setup, new Book())
    {
        protected override Book Add(Book book, string line, int switches)
        {
            book.Lines.Add(line);
            book.Switches += switches;
            book.Count += StateVersion;
            return book;
        }

        [StoredName("Book")]
        internal sealed class Book : IBook
        {
            public List<string> Lines { get; set; } = [];

            public int Switches { get; set; }

            public long Count { get; set; }

            public IEnumerable<string> ListLines() => Lines;

            public int CountSwitches() => Switches;

            public long Derive() => Count;
        }
    }

    // It renames that member. Its states are new records, which share one list.
    private sealed class Shared(LedgerSetup setup) : Ledger<Shared.Book>(setup, new Book([], 0))
    {
        protected override Book Add(Book book, string line, int switches)
        {
            book.Lines.Add(line);
            return book with { Switches = book.Switches + switches, Total = book.Total + 1 };
        }

        [StoredName("Book")]
        internal sealed record Book(List<string> Lines, int Switches, long Total = 0) : IBook
        {
            public IEnumerable<string> ListLines() => Lines;

            public int CountSwitches() => Switches;

            public long Derive() => Total;
        }
    }
}
