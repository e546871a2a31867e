using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Journal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Hosting;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>A mender and the tool reach the events of a real journal, in both forms.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class StoredJournalTests : IDisposable
{
    private static readonly Site Home = new("Ulm", ["Road 1"]);
    private static readonly Insured AtTwoSites = new(30, Home, new Site("Bonn", []));
    private static readonly Insured AtOneSite = new(40, Home, Home);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_next_release_mends_both_forms_of_a_changed_class()
    {
        await RunAsync(typeof(Insured), release => release.WriteAsync("a", AtTwoSites, AtOneSite));

        var recovered = await RunAsync(typeof(NewInsured), release => release.RecoverAsync("a"));

        Assert.Equal([new NewInsured(3000, "Bonn"), new NewInsured(4000, "Ulm")], recovered);
    }

    [Fact]
    public async Task The_tool_prints_plain_JSON_and_goes_on_after_an_event_that_has_none()
    {
        const string Text = "größe\n\e\u009b\u202e";
        await RunAsync(typeof(Insured), release => release.WriteAsync(
            "a", new Tagged(AtTwoSites, ["t"]), "81"u8.ToArray(), "82"u8.ToArray(), AtOneSite,
            Text + "\ud83d!", new Line("tea", 2)));
        var tool = JournalTool.Patient("--data", _folder["journal"]);

        var (status, output, error) = await tool.RunAsync("events", "--plain-json");

        var lines = output.Split('\n')[..^1].Select(line => JsonNode.Parse(line)!).ToList();
        Assert.Equal((0, 6), (status, lines.Count));
        Assert.Matches(
            """^{"offset":1,"persistenceId":"a","sequenceNr":1,"timestamp":"[^"]+Z","tags":\["t"],"""
            + "\"serializerId\":4713,\"manifest\":\"Insured\",\"event\":{\"Premium\":30,",
            output);
        Assert.Equal("ODE=", (string?)lines[1]["payload"]);
        Assert.Contains("serializer 4,", (string?)lines[1]["problem"]);
        Assert.Contains("event 2 of \"a\"", Assert.Single(error.Split('\n')[..^1]));
        AsJsonTests.AssertJson("""{"Town":"Ulm","Lines":["Road 1"]}""", lines[3]["event"]!["Billing"]);
        Assert.Equal(Text + "\ufffd!", (string?)lines[4]["event"]);
        Assert.DoesNotContain(output, "\e\u009b\u202e".Contains);
        Assert.Equal(typeof(Line), Type.GetType((string)lines[5]["manifest"]!));
        Assert.Equal("tea", (string?)lines[5]["event"]!["Item"]);
        await tool.FailsAsync(2, "exclude each other", "events", "--plain-json", "--json");
    }

    private async Task<T> RunAsync<T>(Type typedEvent, Func<DiaryApplication, Task<T>> use)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("diaries", akka => akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)
            .AddHocon(DiaryApplication.Limits, HoconAddMode.Append)
            .WithRaftPersistence(_folder["journal"])
            .WithTypedValues(new TypedValueOptions(typedEvent.Assembly) { Includes = typedEvent.Equals })
            .WithEventMender(unreadable =>
            {
                var old = unreadable.As<Insured>();
                return new NewInsured(100 * old.Premium, old.Billing.Town);
            }));
        using var host = builder.Build();
        await host.StartAsync();
        try
        {
            return await use(new DiaryApplication(host.Services.GetRequiredService<ActorSystem>()));
        }
        finally
        {
            await host.StopAsync();
        }
    }

    [StoredName("Insured")]
    private sealed record NewInsured(int Cents, string BillingTown);
}
