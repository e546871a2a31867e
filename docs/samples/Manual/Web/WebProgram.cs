using Akka.Hosting;
using RaftAkka.Cluster;

// A web project has these by itself.
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddAkka("shop", akka => akka
    .WithRaftCluster(builder.Configuration.GetSection("RaftCluster")));

var app = builder.Build();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "raft-cluster" });
app.MapHealthChecks("/live", new() { Predicate = _ => false });
app.Run();
