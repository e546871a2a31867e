using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Rivals;

var builder = WebApplication.CreateBuilder(args);
var name = $"Rivals.Contenders.On{builder.Configuration["Contender"]}";
var contender =
    (IContender)Activator.CreateInstance(Type.GetType(name, throwOnError: true, ignoreCase: true)!)!;
var started = new TaskCompletionSource();
builder.Configuration.AddJsonFile(Path.Combine(AppContext.BaseDirectory, "template.json"))
    .AddEnvironmentVariables().AddCommandLine(args)
    .AddInMemoryCollection([new("Logging:LogLevel:Default", "Warning")]);
builder.Services.AddHealthChecks().AddCheck(
    "started", () => started.Task.IsCompleted ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
contender.AddTo(builder);

var app = builder.Build();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name is "started" or "raft-cluster" });
app.MapPost("/counters/{id}", async (string id, [FromHeader(Name = "Idempotency-Key")] string key) =>
    new { Total = await contender.AddAsync(id, key) });
app.MapGet("/counters/{id}", async (string id) => new { Total = await contender.ReadAsync(id) });
app.MapGet("/heap", () =>
    new[] { GC.GetTotalAllocatedBytes() / 1e3, GC.GetTotalPauseDuration().TotalMilliseconds });
app.MapGet("/tunings", () => contender.Tunings);
app.MapPut("/tunings/{number}", (int number) => contender.Tune(contender.Tunings[number]));

await app.StartAsync();
await contender.StartAsync(app.Services);
started.SetResult();
await app.WaitForShutdownAsync();
