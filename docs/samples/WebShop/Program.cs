using Akka.Hosting;
using RaftAkka.Cluster;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
builder.Services.AddAkka("shop", akka => akka
    .WithRaftCluster(options => builder.Configuration.GetRequiredSection("RaftCluster").Bind(options)));

var app = builder.Build();
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "raft-cluster" });
app.MapHealthChecks("/live", new() { Predicate = _ => false });
app.Run();
