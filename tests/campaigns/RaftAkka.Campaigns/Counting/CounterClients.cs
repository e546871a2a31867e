using System.Collections.Concurrent;
using System.Net;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Campaigns.Counting;

/// <summary>One HTTP request. Its failure is null if it was answered.</summary>
internal sealed record CounterRequest(int Copy, string Line, TimeSpan Began, TimeSpan Wait, string? Failure)
{
    /// <summary>Such a request calls no counter.</summary>
    public bool ReadsJournal { get; init; }

    /// <summary>Leaves out the part of its wait that came before a fault.</summary>
    public CounterRequest Since(TimeSpan fault) =>
        Began < fault ? this with { Began = fault, Wait = Began + Wait - fault } : this;
}

/// <summary>
/// An <c>Actor</c> is a plain persistent actor. An <c>Aggregate</c> has no effects. An <c>Awaiting</c> one
/// calls another class.
/// </summary>
internal enum CounterKind { Actor, Aggregate, Awaiting }

/// <summary>The count that an addition was answered with.</summary>
internal sealed record CounterAnswer(string Counter, string Mark, long Number)
{
    public TimeSpan Time { get; init; }
}

/// <summary>
/// Sends requests, and records their history. For the checker, a counter is the text of its marks, and an
/// addition appends a mark that no other has.
/// </summary>
/// <param name="balancer">Knows the copies.</param>
/// <param name="kind">The class of its counters.</param>
internal sealed class CounterClients(ReadinessBalancer balancer, CounterKind kind) : IDisposable
{
    private const string Journal = "/journal";

    private static readonly TimeSpan RepeatDelay = TimeSpan.FromSeconds(1);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        // Longer than the service's own timeouts.
        Timeout = TimeSpan.FromSeconds(kind == CounterKind.Actor ? 25 : 35),
        DefaultRequestHeaders = { ConnectionClose = true },
    };

    private readonly ConcurrentQueue<KeyOperation> _history = new();
    private readonly ConcurrentQueue<CounterRequest> _requests = new();
    private readonly ConcurrentQueue<CounterAnswer> _answers = new();
    private readonly string _route = kind switch
    {
        CounterKind.Actor => "counters",
        CounterKind.Aggregate => "aggregates",
        _ => "awaiting",
    };

    private long _clients;

    public CounterKind Kind => kind;

    public KeyOperation[] History => [.. _history];

    public CounterRequest[] Requests => [.. _requests];

    public CounterAnswer[] Answers => [.. _answers];

    private static long Nanoseconds => DeployClock.Now.Ticks * TimeSpan.NanosecondsPerTick;

    public static string MirrorOf(string counter) => $"{counter}-mirror";

    /// <summary>After a failure, it tries the next copy with the same key. That is one operation.</summary>
    /// <returns>Whether an attempt was answered.</returns>
    public async Task<bool> AddAsync(string counter, int copy, int attempts)
    {
        var client = Interlocked.Increment(ref _clients);
        var mark = $"({client})";
        var call = Nanoseconds;
        var mayBeStored = false;
        for (var attempt = 0; attempt < attempts; attempt++)
        {
            var through = attempt == 0 ? copy : (copy + attempt) % DeploySetup.Servers;
            var (state, status) = await SendAdditionAsync(counter, mark, through);
            if (state is not null)
            {
                // An actor answers a retry with a later state, so the answer is a read of its own.
                _history.Enqueue(KeyOperation.Append(client, counter, mark, call, Nanoseconds));
                _history.Enqueue(KeyOperation.Get(client, counter, state.Value, call, Nanoseconds));
                return true;
            }

            mayBeStored |= status != HttpStatusCode.ServiceUnavailable;
            await Task.Delay(RepeatDelay);
        }

        var addition = KeyOperation.Append(client, counter, mark, call, Nanoseconds);
        _history.Enqueue(mayBeStored ? addition.WithoutAnswer() : addition.Refused());
        return false;
    }

    /// <summary>Sends an answered addition again, with its key.</summary>
    /// <returns>Whether the retry was answered.</returns>
    public async Task<bool> RetryAsync(CounterAnswer first, int copy) =>
        (await SendAdditionAsync(first.Counter, first.Mark, copy)).Body is not null;

    /// <returns>The counter's marks; null after a failure.</returns>
    public Task<string?> ReadAsync(string counter, int copy) => ReadAsync(counter, copy, path: counter);

    /// <returns>The marks of the stored events; null after a failure.</returns>
    public Task<string?> ReadJournalAsync(string counter, int copy) =>
        ReadAsync(counter, copy, counter + Journal);

    /// <returns>The stored marks of an aggregate's mirror; null after a failure.</returns>
    public async Task<string?> ReadMirrorAsync(string counter, int copy) =>
        (await SendAsync<State>(copy, HttpMethod.Get, MirrorOf(counter) + Journal, key: null)).Body?.Marks;

    /// <returns>The header of each event of an aggregate; null after a failure.</returns>
    public async Task<string?[]?> ReadUsersAsync(string counter, int copy) =>
        (await SendAsync<string?[]>(copy, HttpMethod.Get, $"{counter}/users", key: null)).Body;

    /// <returns>The id of the counter's process; null after a failure.</returns>
    public async Task<int?> LocateAsync(string counter, int copy) =>
        (await SendAsync<int?>(copy, HttpMethod.Get, $"{counter}/process", key: null)).Body;

    /// <summary>Writes the history of a fault, and appends its failed requests to their log.</summary>
    public void Save(string folder, int number)
    {
        HistoryFile.Write(Path.Combine(folder, $"history-{number}-{_route}.jsonl"), History);
        File.AppendAllLines(
            Path.Combine(folder, "failures.log"),
            Requests.Where(request => request.Failure is not null).Select(request =>
                $"{DeployClock.Show(request.Began)} {request.Line} through copy {request.Copy}, "
                + $"after {request.Wait.TotalSeconds:0.0} s: {request.Failure}"));
    }

    public void Dispose() => _http.Dispose();

    private async Task<(State? Body, HttpStatusCode? Status)> SendAdditionAsync(
        string counter, string mark, int copy)
    {
        var response = await SendAsync<State>(copy, HttpMethod.Post, $"{counter}?mark={mark}", key: mark);
        if (response.Body is { } state)
            _answers.Enqueue(new(counter, mark, state.Count) { Time = DeployClock.Now });
        return response;
    }

    private async Task<string?> ReadAsync(string counter, int copy, string path)
    {
        var client = Interlocked.Increment(ref _clients);
        var call = Nanoseconds;
        var (state, _) = await SendAsync<State>(copy, HttpMethod.Get, path, key: null);
        if (state is null) return null;

        _history.Enqueue(KeyOperation.Get(client, counter, state.Value, call, Nanoseconds));
        return state.Marks;
    }

    private async Task<(T? Body, HttpStatusCode? Status)> SendAsync<T>(
        int copy, HttpMethod method, string path, string? key)
    {
        using var request = new HttpRequestMessage(method, balancer.UrlOf(copy, $"/{_route}/{path}"));
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
            request.Headers.Add(DeploySetup.UserHeader, key);
        }

        var began = DeployClock.Now;
        string? failure = null;
        try
        {
            using var response = await _http.SendAsync(request);
            if (response.IsSuccessStatusCode)
                return (await response.Content.ReadFromJsonAsync<T>(), response.StatusCode);

            failure = $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
            return (default, response.StatusCode);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            failure = e.Message;
            return (default, null);
        }
        finally
        {
            var line = $"{method} {_route}/{path}";
            var readsJournal = path.EndsWith(Journal, StringComparison.Ordinal);
            _requests.Enqueue(
                new(copy, line, began, DeployClock.Now - began, failure) { ReadsJournal = readsJournal });
        }
    }

    private sealed record State(long Count, string Marks)
    {
        /// <summary>For the checker, a key begins absent.</summary>
        public string? Value => Marks == "" ? null : Marks;
    }
}
