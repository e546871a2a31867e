using System.Diagnostics;
using System.Net;

namespace RaftAkka.Campaigns.Overload;

/// <summary>Sends the view of one copy more slow queries than it can answer.</summary>
internal sealed class QueryBurst(IPEndPoint server)
{
    private const int Rows = 1_000_000;
    private const int Probes = 20;

    // Longer than the cluster takes to evict a member that has stopped answering.
    private static readonly TimeSpan Length = TimeSpan.FromSeconds(45);

    private readonly Uri _query = new($"http://{server}/additions/count/{Rows}");

    /// <returns>The violations. The caller checks the members and leaders.</returns>
    public async Task<string[]> RunAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        // A copy that has just started is slow, which would make the burst too small.
        var each = TimeSpan.MaxValue;
        for (var probe = 0; probe < Probes; probe++)
        {
            var clock = Stopwatch.StartNew();
            await http.GetStringAsync(_query);
            if (clock.Elapsed < each) each = clock.Elapsed;
        }

        using var end = new CancellationTokenSource(Length);
        var count = (int)(Length * Environment.ProcessorCount / each);
        var outcomes = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => AskAsync(http, end.Token)));
        var counts = outcomes.CountBy(outcome => outcome).Select(pair => $"{pair.Value} {pair.Key}");
        Console.WriteLine($"{count} queries of {each.TotalMilliseconds:0} ms: {string.Join(", ", counts)}");

        var later = await AskAsync(http, CancellationToken.None);
        return
        [
            .. outcomes.Contains(Outcome.Failed) ? ["a query has failed without a refusal"] : (string[])[],
            .. later == Outcome.Answered ? (string[])[] : [$"the next query's outcome was {later}"],
        ];
    }

    private async Task<Outcome> AskAsync(HttpClient http, CancellationToken end)
    {
        try
        {
            return await http.GetFromJsonAsync<int>(_query, end) == Rows ? Outcome.Answered : Outcome.Failed;
        }
        catch (HttpRequestException e)
        {
            return e.StatusCode == HttpStatusCode.ServiceUnavailable ? Outcome.Refused : Outcome.Failed;
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return Outcome.Canceled;
        }
    }

    private enum Outcome { Answered, Refused, Canceled, Failed }
}
