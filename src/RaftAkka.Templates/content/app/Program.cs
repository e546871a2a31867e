using System.Text.Json.Serialization;
using Akka.Hosting;
using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using RaftAkka.AspNetCore;
using RaftAkka.Cluster;
using RaftAkka.Hosting;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Views;
using Shop;

var builder = WebApplication.CreateBuilder(args);
builder.ExitOnConfigurationError();   // With one message and the status 2, and without a stack trace.

// The section RaftCluster has the RaftClusterOptions, such as Servers, Secret and BackupTarget.
// In Development, an instance without Servers is a cluster of its own.
// The election timeouts in appsettings.json outlast the garbage collections of an overloaded instance.
// CacheBytesMax keeps 2 MiB of the log in memory instead of 32. Raise it for very large events.
var viewDirectory = Path.Combine(builder.Configuration["RaftCluster:DataDirectory"]?.Trim() ?? "", "views");
var payWithin = builder.Configuration.GetValue<TimeSpan?>("PayWithin") ?? throw Mistake(
    "PayWithin is missing. Start in the folder with appsettings.json, or set --contentRoot.");
var akkaPort = builder.Configuration.GetValue<int>("AkkaPort");   // Set it for a firewall; 0 takes any.

// It treats timers as Akka's scheduler does, but sleeps until one is due. Akka's wakes 100 times a second.
const string Scheduler = "RaftAkka.Dispatch.ApplicationScheduler, RaftAkka";

builder.Services.AddAkka("shop", akka => akka
    .AddHocon($"akka.scheduler.implementation = \"{Scheduler}\"", HoconAddMode.Append)
    .AddHocon($"akka.remote.dot-netty.tcp.port = {akkaPort}", HoconAddMode.Append)
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLogger<RaftLogger>())
    .WithTypedValues(typeof(Order).Assembly)   // Each stored value reaches its member, or is refused by name.
    .WithRaftCluster(builder.Configuration, "RaftCluster", options =>
    {
        options.UseRaftTransport ??= true;   // It is faster than Akka's, but excludes Akka's enable-ssl.

        // Without a directory, this instance would only be a client of the others.
        if (options.DataDirectory is "") throw Mistake("RaftCluster:DataDirectory is missing.");
    }));

builder.Services.AddAggregate<Order>(Order.Name, options => options.Region = "orders");
builder.Services.AddAggregate<Customer>(Customer.Name, options => options.Region = "customers");
builder.Services.AddSingleton<IMailer, Mailer>();

builder.Services.AddView<OrderList, OrderListHandler>("orders", viewDirectory, view => view.From<Order>());
builder.Services.AddHealthChecks();
builder.WebHost.ConfigureKestrel(server => server.Limits.MaxRequestBodySize = 64 * 1024);

// A request that does not fit its route throws, so that HttpErrors can say why.
builder.Services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
builder.Services.AddProblemDetails().ConfigureHttpJsonOptions(http =>
{
    http.SerializerOptions.RespectNullableAnnotations = true;
    http.SerializerOptions.RespectRequiredConstructorParameters = true;
    http.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
    http.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
    http.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
});

// Without names of their own, the instances would overwrite each other's metrics.
var instance = builder.Configuration["RaftCluster:Address"]?.Trim() ?? Environment.MachineName;
if (!string.IsNullOrWhiteSpace(builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"]))
    builder.Services.AddOpenTelemetry()
        .ConfigureResource(resource => resource.AddService("shop", serviceInstanceId: instance)
            .AddEnvironmentVariableDetector())   // OTEL_SERVICE_NAME and Aspire's names take precedence.
        .WithLogging(configureBuilder: null, logs => logs.IncludeFormattedMessage = true)
        .WithMetrics(metrics =>
            metrics.AddMeter(RaftTelemetry.MeterName, "Microsoft.AspNetCore.Hosting", "System.Runtime"))
        .WithTracing(traces => traces.AddSource(RaftTelemetry.ActivitySourceName)
            .AddSource(BackgroundCalls.Source).AddProcessor<BackgroundCalls>()
            .AddAspNetCoreInstrumentation(requests =>
                requests.Filter = http => !http.Request.Path.StartsWithSegments("/raft")
                    && http.Request.Path.Value is not ("/ready" or "/live" or "/health")))
        .UseOtlpExporter();

var app = builder.Build();
var privatePort = app.ListenOnPrivatePort();
app.UseStatusCodePages();
app.Use(HttpErrors.AnswerErrorsAsync);
app.UseFileServer();
app.MapOrders(payWithin, instance);
app.MapRaftPage(port: privatePort);   // The live page, at /raft/. It only serves loopback.

// The load balancer asks /ready. /live checks nothing, because a restart cannot bring back a quorum.
app.MapHealthChecks("/ready", new() { Predicate = check => check.Name == "raft-cluster" });
app.MapHealthChecks("/live", new() { Predicate = _ => false });

// For your monitoring: all checks, also those of the aggregates and the view. Their reasons can quote
// customers' data, so only /raft/health on the private port has them. The public gets one word.
app.MapHealthChecks("/health");
app.Run();

static RaftConfigurationException Mistake(string text) => new("The configuration", [text]);
