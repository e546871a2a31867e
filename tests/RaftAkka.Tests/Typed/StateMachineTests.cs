using System.Collections.Immutable;
using System.Text;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

public sealed class StateMachineTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_command_arrives_with_the_time_and_the_index_of_its_entry()
    {
        var library = new Library();

        var loan = Apply<LibraryCommand, Loan>(library, new Lend("Emma", "ann"), index: 7, Noon);

        Assert.Equal(new Loan("ann", Noon.AddDays(14)), loan);
        Assert.Equal(new LogIndex(7), library.LastIndex);
    }

    [Fact]
    public void Each_type_of_query_has_its_own_type_of_answer()
    {
        var library = new Library();
        Apply<LibraryCommand, Loan>(library, new Lend("Emma", "ann"));

        Assert.Equal("ann", Ask(library, new WhoHas("Emma")));
        Assert.Equal(1, Ask(library, new CountLoans()));
    }

    [Fact]
    public void A_machine_hears_of_a_loss_with_the_leaders_time()
    {
        var tickets = new Tickets();

        IStateMachine machine = tickets;
        machine.Apply(new CommittedCommand { LossTime = Noon.ToUnixTimeMilliseconds() * 1000 });

        Assert.IsAssignableFrom<ILossAware>(machine);
        Assert.Equal(Noon.ToUnixTimeSeconds(), tickets.State);
    }

    // As when someone calls 'raftakka put' with the address of a typed cluster.
    [Fact]
    public void A_request_of_another_client_is_refused_and_does_not_stop_the_server()
    {
        IStateMachine library = new Library();

        Assert.All((string[])["", "\u0001\u0001\u0001\0a", "{}", "reserve 4A ann"], request =>
        {
            var bytes = Encoding.UTF8.GetBytes(request);
            Assert.Equal([0xF9, 0], library.Apply(Command(bytes)).ToArray());
            Assert.Equal([0xF9, 0], library.Query(bytes).ToArray());
        });
    }

    [Fact]
    public void A_query_without_a_handler_fails_and_names_those_that_have_one()
    {
        IStateMachine library = new Library();

        var failed = Assert.Throws<NotSupportedException>(() => library.Query(Envelope.WrapQuery("Unheard", "{}"u8.ToArray())));

        Assert.Contains("Unheard", failed.Message, StringComparison.Ordinal);
        Assert.Contains("CountLoans, WhoHas", failed.Message, StringComparison.Ordinal);
    }

    // The command is applied, and an exception would stop every server.
    [Fact]
    public void A_result_that_the_codec_cannot_encode_does_not_stop_the_server()
    {
        IStateMachine average = new Average();

        var lost = average.Apply(Command(Envelope.Wrap("0"u8.ToArray()))).ToArray();
        Assert.Equal([0xF9, 2], lost[..2]);
        Assert.Contains("Mean.Error has the type Exception", Encoding.UTF8.GetString(lost), StringComparison.Ordinal);

        Assert.Equal(new Mean(2, null), Apply<int, Mean>(average, 4));
    }

    // These bytes are in logs and backups, and between applications of different versions.
    [Fact]
    public void Requests_and_results_have_these_bytes()
    {
        var codec = JsonStateMachineCodec.Default;

        Assert.Equal(
            "F901" + Hex("""{"$type":"Lend","Title":"Emma","Reader":"ann"}"""),
            Convert.ToHexString(Envelope.Wrap(codec.Encode(new Lend("Emma", "ann"), typeof(LibraryCommand)))));
        Assert.Equal(
            "F90106" + Hex("WhoHas") + Hex("""{"Title":"Emma"}"""),
            Convert.ToHexString(Envelope.WrapQuery("WhoHas", codec.Encode(new WhoHas("Emma"), typeof(WhoHas)))));
        Assert.Equal("F900", Convert.ToHexString(Envelope.Refusal.Span));
    }

    // Two servers of a rolling upgrade: skipping the command would make them differ.
    [Theory]
    [InlineData("""{"$type":"Reserve","Title":"Emma"}""")]
    [InlineData("""{"$type":"Lend","Title":"Emma","Reader":"ann","Days":30}""")]
    public void A_server_stops_at_a_command_of_a_newer_application_and_says_what_to_do(string command)
    {
        var library = new Library();

        var stop = Assert.Throws<UndecodableCommandException>(
            () => ((IStateMachine)library).Apply(Command(Envelope.Wrap(Encoding.UTF8.GetBytes(command)), index: 12)));

        Assert.Equal(new LogIndex(12), stop.Index);
        Assert.Contains("log entry 12", stop.Message, StringComparison.Ordinal);
        Assert.Contains("upgrade this server", stop.Message, StringComparison.Ordinal);
        Assert.Empty(library.State);
    }

    [Fact]
    public void A_command_of_an_older_application_lacks_new_properties()
    {
        var library = new Library();

        ((IStateMachine)library).Apply(Command(Envelope.Wrap("""{"$type":"Lend","Title":"Emma"}"""u8.ToArray())));

        Assert.Null(library.State["Emma"].Reader);
    }

    internal static TResult Apply<TCommand, TResult>(
        IStateMachine machine, TCommand command, int index = 1, DateTimeOffset time = default)
    {
        var codec = JsonStateMachineCodec.Default;
        var reply = machine.Apply(Command(Envelope.Wrap(codec.Encode(command, typeof(TCommand))), index, time));
        Assert.True(Envelope.TryUnwrap(reply.Span, out var result));
        return (TResult)codec.DecodeReply(result, typeof(TResult))!;
    }

    private static TAnswer Ask<TAnswer>(IStateMachine machine, IQuery<TAnswer> query)
    {
        var codec = JsonStateMachineCodec.Default;
        var reply = machine.Query(Envelope.WrapQuery(query.GetType().Name, codec.Encode(query, query.GetType())));
        Assert.True(Envelope.TryUnwrap(reply.Span, out var answer));
        return (TAnswer)codec.DecodeReply(answer, typeof(TAnswer))!;
    }

    private static CommittedCommand Command(byte[] body, int index = 1, DateTimeOffset time = default) =>
        new(new LogIndex(index), new SessionId(1), new SequenceNumber(1), body) { Time = time };

    private static string Hex(string text) => Convert.ToHexString(Encoding.UTF8.GetBytes(text));

    private abstract record LibraryCommand;
    private sealed record Lend(string Title, string? Reader) : LibraryCommand;
    private sealed record Loan(string? Reader, DateTimeOffset Due);
    private sealed record WhoHas(string Title) : IQuery<string?>;
    private sealed record CountLoans : IQuery<int>;

    private sealed record Mean(int Value, Exception? Error);

    private sealed class Average() : StateMachine<int, int, Mean>(0)
    {
        public override Mean Apply(int command, CommandContext context) =>
            command == 0 ? new(0, new DivideByZeroException()) : new((State += command) / 2, null);
    }

    private sealed class Library()
        : StateMachine<ImmutableDictionary<string, Loan>, LibraryCommand, Loan>(ImmutableDictionary<string, Loan>.Empty),
            IQueryHandler<WhoHas, string?>, IQueryHandler<CountLoans, int>
    {
        public LogIndex LastIndex { get; private set; }

        public override Loan Apply(LibraryCommand command, CommandContext context)
        {
            var lend = (Lend)command;
            var loan = new Loan(lend.Reader, context.Time.AddDays(14));
            (State, LastIndex) = (State.SetItem(lend.Title, loan), context.Index);
            return loan;
        }

        public string? Query(WhoHas query) => State.GetValueOrDefault(query.Title)?.Reader;

        public int Query(CountLoans query) => State.Count;
    }

    private sealed class Tickets() : StateMachine<long, string, long>(0)
    {
        public override long Apply(string command, CommandContext context) => ++State;

        protected override void OnLoss(CommandContext context) => State = context.Time.ToUnixTimeSeconds();
    }
}
