using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Counting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Entities;
using RaftAkka.Hosting;

// A web project has these by itself.
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddAkka("shop", akka => akka
    .WithRaftCluster(builder.Configuration, "RaftCluster")
    .WithTypedValues(typeof(Counter).Assembly)
    .WithShardRegion<Counter>(
        "counters", id => Props.Create(() => new Counter(id)),
        HashCodeMessageExtractor.Create(30, message => (message as Add)?.Id), new ShardOptions()));

var app = builder.Build();
app.MapPost("/counters/{id}", (string id, string key, IRequiredActor<Counter> counters) =>
    counters.ActorRef.AskEntityAsync<Total>(
        new Add(id, 1), new EntityCommandId(key), TimeSpan.FromSeconds(20)));
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "raft-cluster" });
app.Run();
