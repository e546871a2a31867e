using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.Typed;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRaft(raft => raft.StateMachine = () => new Seats()).AddTypedClient<StateMachineClient<Reserve, bool>>();
builder.Services.AddHealthChecks().AddRaft();

var app = builder.Build();
app.MapPost("/seats/{seat}/{guest}", (int seat, string guest, StateMachineClient<Reserve, bool> seats) =>
    seats.ExecuteAsync(new Reserve(seat, guest)));
app.MapGet("/seats/{seat}", (int seat, StateMachineClient<Reserve, bool> seats) => seats.QueryAsync(new FindGuest(seat)));
app.MapGet("/status", (RaftClient raft) => raft.StatusAsync());
app.MapHealthChecks("/health");
app.Run();

record Reserve(int Seat, string Guest);
record FindGuest(int Seat) : IQuery<string>;

class Seats() : StateMachine<Dictionary<int, string>, Reserve, bool>([]), IQueryHandler<FindGuest, string>
{
    public override bool Apply(Reserve command, CommandContext context) => State.TryAdd(command.Seat, command.Guest);

    public string Query(FindGuest query) => State.GetValueOrDefault(query.Seat, "nobody");
}
