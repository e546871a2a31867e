using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.Typed;
using Xunit;

namespace Notes;

/// <summary>The routes of the audit trail's page, on one instance where "ann" is always signed in.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NoteRouteTests : IAsyncLifetime, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly WebApplication _app;

    public NoteRouteTests()
    {
        var typed = new TypedValueOptions(typeof(Note).Assembly)
        {
            Includes = type => type.Namespace == nameof(Notes),
        };
        var builder = WebApplication.CreateSlimBuilder(["--environment=Development"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAkka("notes", akka => akka
            .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
            .WithTypedValues(typed).WithRaftCluster(_folder));
        builder.Services.AddAggregate<Note>("note");
        NoteProgram.AddHeaders(builder);

        _app = builder.Build();
        _app.Use((http, next) =>
        {
            http.User = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, "ann")]));
            return next(http);
        });
        NoteProgram.Map(_app);
    }

    public async Task InitializeAsync()
    {
        await _app.StartAsync();
        _http.BaseAddress = new Uri(_app.Urls.Single());
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Each_publication_gets_its_own_end_and_the_history_names_who_began_it()
    {
        Assert.False(await PublishAsync());

        Job.User.Value = "import";
        await _app.Services.GetRequiredService<IAggregateClient<Note>>()
            .ExecuteAsync("1", new Edit("Hello", IfVersion: 2));
        Job.User.Value = null;

        Assert.True(await PublishAsync());
        HistoryLine[] expected =
        [
            new("ann", "Submitted"), new("ann", "Rejected"), new("import", "Edited"),
            new("ann", "Submitted"), new("ann", "Published"),
        ];
        Assert.Equal(expected, await _http.GetFromJsonAsync<HistoryLine[]>("/notes/1/history"));
    }

    [Fact]
    public async Task An_edit_needs_the_current_tag()
    {
        Assert.Equal((HttpStatusCode.PreconditionRequired, null), await EditAsync("a", tag: null));
        Assert.Equal((HttpStatusCode.NoContent, "\"1\""), await EditAsync("b", "\"0\""));
        Assert.Equal((HttpStatusCode.PreconditionFailed, null), await EditAsync("c", "\"0\""));

        using var note = await _http.GetAsync("/notes/1");
        Assert.Equal(("b", "\"1\""), (await note.Content.ReadAsStringAsync(), note.Headers.ETag?.Tag));
    }

    private async Task<bool> PublishAsync()
    {
        using var response = await _http.PostAsync("/notes/1/publication", content: null);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return await response.Content.ReadFromJsonAsync<bool>();
    }

    private async Task<(HttpStatusCode Status, string? Tag)> EditAsync(string text, string? tag)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, $"/notes/1?text={text}");
        if (tag is not null) request.Headers.IfMatch.Add(new(tag));
        using var response = await _http.SendAsync(request);
        return (response.StatusCode, response.Headers.ETag?.Tag);
    }

    private sealed record HistoryLine(string User, string Name);
}
