using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Wallets;

// An ordinary service: it keeps all defaults, and never retries a deposit. Do not work around a failed one.
// Settings: --urls and --Address; optionally --Servers, either --Data or --Postgres, --Hocon, --Jobs, --Adds,
// --Reloads, --AsTemplate, --Headers, and --SlowService.
var builder = WebApplication.CreateBuilder(args);
builder.Logging
    .AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "))
    .AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

var address = builder.Configuration["Address"]
    ?? throw new InvalidOperationException("--Address is missing.");
var servers = builder.Configuration["Servers"];
IBackend backend =
    builder.Configuration["Data"] is { } data ? new RaftBackend(data, servers, address)
    : builder.Configuration["Postgres"] is { } sql ? new StockBackend(sql, servers ?? address, address)
    : new MemoryBackend(servers ?? address, address);
var adds = builder.Configuration["Adds"]?.Split(',') ?? [];
var additions = new Additions(
    [.. adds.Except(["counters", "aggregates", "couriers", "awaiting", "awaiting-tickets", "savers"])]);
var hasCounters = adds.Contains("counters");
var hasAggregates = adds.Contains("aggregates");
if (hasAggregates) builder.Services.AddAggregates();
if (adds.Contains("couriers")) builder.Services.AddCouriers();
if (adds.Contains("awaiting")) builder.Services.AddAwaitingCounter();
if (adds.Contains("awaiting-tickets")) builder.Services.AddAwaitingTickets();
if (builder.Configuration.GetValue("AsTemplate", defaultValue: false))
    backend = new TemplateBackend(builder.Configuration["Data"] ?? "data", servers ?? address, address);
if (builder.Configuration.GetValue("Headers", defaultValue: false)) builder.Services.AddUserHeader();

using var reloads = builder.Configuration.GetValue("Reloads", defaultValue: false)
    ? PosixSignalRegistration.Create(PosixSignal.SIGHUP, Reload)
    : null;

builder.Services.AddHealthChecks();
builder.Services.ConfigureHttpJsonOptions(
    json => json.SerializerOptions.Converters.Add(new JsonStringEnumConverter()));
builder.Services.AddAkka("wallets", akka =>
{
    akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory());
    if (builder.Configuration["Hocon"] is { } hocon) akka.AddHocon(hocon, HoconAddMode.Prepend);
    Release.AddSerializer(akka);
    backend.AddTo(akka);
    akka.WithShardRegion<Wallet>("wallets", Wallet.Create, Wallet.Extractor, new ShardOptions());
    additions.AddTo(akka);
    if (hasCounters)
        akka.WithShardRegion<Counter>("counters", Counter.Create, Counter.Extractor, new ShardOptions());
    if (!builder.Configuration.GetValue("Jobs", defaultValue: true)) return;

    akka.WithSingleton<Job>("singleton", Job.Create("singleton"), createProxyToo: false)
        .WithShardedDaemonProcess<Job>("workers", 3, (_, _, _) => number => Job.Create($"worker-{number}"));
});
additions.AddTo(builder.Services, builder.Configuration["Data"]);
if (adds.Contains("savers")) builder.Services.AddSavers(builder.Configuration["Data"] ?? "data");

var app = builder.Build();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == backend.ReadinessCheck });
app.MapHealthChecks("/health", new()
{
    Predicate = check => check.Name == backend.ReadinessCheck,
    ResponseWriter = (http, report) => http.Response.WriteAsync(
        $"{report.Status}: {report.Entries[backend.ReadinessCheck].Description}"),
});
app.MapGet("/members", (ActorSystem system) => Akka.Cluster.Cluster.Get(system).State.Members
    .Where(member => member.Status == Akka.Cluster.MemberStatus.Up)
    .Select(member => $"{member.UniqueAddress}"));
app.MapGet("/compiled", () => System.Runtime.JitInfo.GetCompiledMethodCount());
app.MapGet("/additions", (HttpRequest request) => additions.UseAsync(request.HttpContext.RequestServices));
if (adds.Contains("view")) app.MapGet("/additions/count/{rows}", Additions.CountAsync);
app.MapPost("/deposits", (Deposit deposit, IRequiredActor<Wallet> wallets) =>
    AskAsync<Receipt>(wallets, deposit));
app.MapGet("/wallets/{id}/process", (string id, IRequiredActor<Wallet> wallets) =>
    AskAsync<int>(wallets, new Locate(id)));
app.MapGet("/wallets/{id}/events", (string id, ActorSystem system) => backend.QueriesOf(system)
    .CurrentEventsByPersistenceId(Wallet.PersistenceIdOf(id), 0, long.MaxValue)
    .Select(stored => (Deposited)stored.Event)
    .RunWith(Sink.Seq<Deposited>(), system.Materializer()));
if (hasCounters) app.MapCounters(backend);
if (hasCounters) app.MapWatches();
if (hasAggregates) app.MapAggregates(backend);
if (adds.Contains("couriers")) app.MapCouriers();
if (adds.Contains("savers")) app.MapSavers();
if (adds.Contains("awaiting")) app.MapCounter<AwaitingCounter>("awaiting", AwaitingCounter.Name, backend);
if (adds.Contains("awaiting-tickets")) app.MapTickets<AwaitingTickets>();

// The input closes when the campaign dies.
new Thread(() =>
{
    Console.In.ReadToEnd();
    Process.GetCurrentProcess().Kill();
})
{ IsBackground = true }.Start();

app.Run();

static void Reload(PosixSignalContext signal)
{
    signal.Cancel = true;
    Console.WriteLine("The service has reloaded.");
}

static async Task<IResult> AskAsync<T>(IRequiredActor<Wallet> wallets, IWalletCommand command)
{
    try
    {
        return Results.Ok(await wallets.ActorRef.Ask<T>(command, TimeSpan.FromSeconds(10)));
    }
    catch (AskTimeoutException)
    {
        return Results.StatusCode(StatusCodes.Status504GatewayTimeout);
    }
}
