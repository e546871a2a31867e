using System.Net;
using RaftAkka.Tool.Http;

namespace RaftAkka.Tool.Tests.Live;

/// <summary>The page that <c>up</c> and <c>page</c> serve on loopback.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class PageHostTests
{
    [Theory]
    [InlineData("localhost:8080", HttpStatusCode.OK), InlineData("[::1]", HttpStatusCode.OK)]
    [InlineData("other.example", HttpStatusCode.Forbidden)]
    [InlineData("localhost.example", HttpStatusCode.Forbidden)]
    public async Task A_web_site_that_points_its_name_at_loopback_reads_nothing(
        string host, HttpStatusCode expected)
    {
        await using var page = await HttpEndpoint.StartPageAsync(
            address: null, feeds: [], overview: () => Task.FromResult("{}"u8.ToArray()));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Host = host;

        foreach (var path in (string[])["/", "/overview"])
        {
            using var answer = await http.GetAsync(new Uri(page.Url + path));
            Assert.Equal(expected, answer.StatusCode);
        }
    }
}
