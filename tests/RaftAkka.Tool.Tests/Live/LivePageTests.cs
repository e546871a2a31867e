using System.IO.Pipelines;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using RaftAkka.Tool.Live;

namespace RaftAkka.Tool.Tests.Live;

[Needs(Need.RealTime)]
public sealed partial class LivePageTests : IDisposable
{
    private readonly LiveFeed _feed = new(
        new ClusterHistory(new("orders"), new("n1")),
        () => Task.FromResult(Observed.Cluster(commit: 7, term: 2, "n1", "n2").With("n2", n2 => n2 with { Problems = ["</script>"] })),
        TimeProvider.System);

    private readonly LivePage _page;

    public LivePageTests() => _page = new LivePage(_feed);

    public void Dispose() => _feed.Dispose();

    [Fact]
    public async Task Everything_that_the_page_loads_comes_from_this_server()
    {
        var page = await GetAsync("/");
        Assert.Contains("default-src 'none'", page.Policy, StringComparison.Ordinal);

        var files = LinkedFile().Matches(page.Text).Select(link => $"/{link.Groups[1].Value}").ToList();
        Assert.Contains("/page/page.js", files);
        Assert.Contains("/page/page.css", files);
        for (var at = 0; at < files.Count; at++)
        {
            var (status, text, _) = await GetAsync(files[at]);
            Assert.Equal(StatusCodes.Status200OK, status);
            files.AddRange(ImportedModule().Matches(text).Select(import => $"/page/{import.Groups[1].Value}").Except(files));
        }

        Assert.Contains("/page/picture.js", files);
    }

    [Fact]
    public async Task Other_paths_are_not_answered()
    {
        Assert.False(await _page.TryAnswerAsync(Request("/page/")));
        Assert.False(await _page.TryAnswerAsync(Request("/page/../page/page.js")));
    }

    [Fact]
    public async Task Events_begin_with_the_history_and_continue_with_pictures()
    {
        var pipe = new Pipe();
        using var gone = new CancellationTokenSource();
        var request = Request("/events");
        (request.Response.Body, request.RequestAborted) = (pipe.Writer.AsStream(), gone.Token);

        var answer = _page.TryAnswerAsync(request);
        using var events = new StreamReader(pipe.Reader.AsStream());
        Assert.Equal("event: history", await events.ReadLineAsync());
        Assert.Equal("""data: {"load":[],"changes":[]}""", await events.ReadLineAsync());
        Assert.Equal("", await events.ReadLineAsync());
        _feed.Start();
        Assert.Equal("event: picture", await events.ReadLineAsync());
        var picture = JsonElement.Parse((await events.ReadLineAsync())!["data: ".Length..]);

        Assert.Equal(("orders", "n1"), (picture.GetProperty("name").GetString(), picture.GetProperty("leader").GetString()));
        var follower = picture.GetProperty("servers")[1];
        Assert.Equal(("follower", "voter"), (follower.GetProperty("role").GetString(), follower.GetProperty("member").GetString()));
        Assert.Equal("text/event-stream", request.Response.ContentType);

        await gone.CancelAsync();
        Assert.True(await answer);
    }

    [Fact]
    public async Task A_poll_ends_after_one_picture_and_the_history()
    {
        _feed.Start();

        var (_, text, _) = await GetAsync("/events", "?after=0");

        Assert.Equal(
            ["event: history", "event: picture"],
            text.Split('\n').Where(line => line.StartsWith("event:", StringComparison.Ordinal)).Order());
    }

    [Fact]
    public async Task A_viewer_too_many_is_refused()
    {
        var viewers = Enumerable.Range(0, LiveFeed.ViewersMax).Select(_ => _feed.TryJoin()).ToList();
        Assert.DoesNotContain(null, viewers);

        Assert.Equal(StatusCodes.Status503ServiceUnavailable, (await GetAsync("/events")).Status);
    }

    // Texts come from servers and their configuration.
    [Theory]
    [InlineData("page.js")]
    [InlineData("picture.js")]
    [InlineData("table.js")]
    [InlineData("ask.js")]
    [InlineData("chart.js")]
    [InlineData("feed.js")]
    [InlineData("findings.js")]
    [InlineData("lookup.js")]
    [InlineData("overview.js")]
    [InlineData("text.js")]
    public async Task Scripts_never_interpret_texts_as_markup(string script) =>
        Assert.DoesNotMatch("innerHTML|outerHTML|insertAdjacentHTML|document\\.write|eval", (await GetAsync($"/page/{script}")).Text);

    private static DefaultHttpContext Request(string path) => new() { Request = { Path = path, Method = "GET" } };

    private async Task<(int Status, string Text, string Policy)> GetAsync(string path, string? query = null)
    {
        var request = Request(path);
        request.Request.QueryString = new(query);
        using var body = new MemoryStream();
        request.Response.Body = body;
        Assert.True(await _page.TryAnswerAsync(request), path);
        var response = request.Response;
        return (response.StatusCode, Encoding.UTF8.GetString(body.ToArray()), response.Headers.ContentSecurityPolicy.ToString());
    }

    [GeneratedRegex(@"(?:src|href)=""([^""]+)""")]
    private static partial Regex LinkedFile();

    [GeneratedRegex(@"from '\./([^']+)'")]
    private static partial Regex ImportedModule();
}
