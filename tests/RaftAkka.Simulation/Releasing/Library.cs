using RaftAkka.Typed;

namespace RaftAkka.Simulation.Releasing;

/// <summary>How the library's state machine is written.</summary>
internal enum LibraryForm { Typed, OwnCodec, Bytes }

/// <summary>A release of the library's program.</summary>
/// <param name="Form">The same in all releases.</param>
/// <param name="Days">Its rule: for how long it lends a book.</param>
/// <param name="HasNotes">Whether its typed state and result have other classes, with a new member.</param>
internal sealed record LibraryRelease(LibraryForm Form, int Days, bool HasNotes = false)
{
    public IStateMachine Create() => Form switch
    {
        LibraryForm.Bytes => new InBytes(new Library<Shelf, Loan>(Days)),
        LibraryForm.OwnCodec => new Library<Shelf, Loan>(Days, new OwnCodec(JsonStateMachineCodec.Default)),
        _ => HasNotes ? new Library<NotedShelf, NotedLoan>(Days) : new Library<Shelf, Loan>(Days),
    };

    private sealed class InBytes(IStateMachine typed) : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => typed.Apply(command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => typed.Query(query);

        public ISnapshotSource CaptureSnapshot() => typed.CaptureSnapshot();

        public void Restore(Stream snapshot) => typed.Restore(snapshot);
    }

    private sealed class OwnCodec(JsonStateMachineCodec json) : IStateMachineCodec
    {
        public byte[] Encode(object? value, Type type) => json.Encode(value, type);

        public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) =>
            json.DecodeRequest(request, type);

        public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) => json.DecodeReply(reply, type);

        public void CheckState(Type type) => json.CheckState(type);

        public void WriteState(Stream destination, object state, Type type) =>
            json.WriteState(destination, state, type);

        public object ReadState(Stream snapshot, Type type) => json.ReadState(snapshot, type);
    }
}

internal sealed record Lend(string Book);

internal record Loan
{
    public int Days { get; init; }
}

internal sealed record NotedLoan : Loan
{
    public string Note { get; init; } = "Enjoy it.";
}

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
internal sealed class Library<TShelf, TLoan>(int days, IStateMachineCodec? codec = null)
    : StateMachine<TShelf, Lend, TLoan>(new TShelf(), codec),
    IQueryHandler<ListLoans, Dictionary<string, int>>
    where TShelf : IShelf, new()
    where TLoan : Loan, new()
{
    public override TLoan Apply(Lend command, CommandContext context) =>
        new() { Days = State.Loans[command.Book] = days };

    public Dictionary<string, int> Query(ListLoans query) => State.Loans;
}
