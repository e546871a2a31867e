using Akka.Hosting;
using Counting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;

// A web project has these by itself.
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddAkka("shop", akka => akka
    .WithRaftCluster(builder.Configuration, "RaftCluster")
    .WithTypedValues(typeof(Counter).Assembly));
builder.Services.AddAggregate<Counter>("counter");

var app = builder.Build();
app.MapPost("/counters/{id}", (string id, string key, IAggregateClient<Counter> counters) =>
    counters.ExecuteAsync(id, new Add(1), key));
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "raft-cluster" });
app.Run();
