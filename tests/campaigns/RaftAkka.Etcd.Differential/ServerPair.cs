using Grpc.Core;

namespace RaftAkka.Etcd.Differential;

internal sealed class DifferenceException(string message) : Exception(message);

/// <summary>Sends each request to both servers, and compares their answers or errors.</summary>
internal sealed class ServerPair(ComparedServer etcd, ComparedServer ours)
{
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    private const int PrintedMax = 4_000;

    public ComparedServer Etcd => etcd;

    public ComparedServer Ours => ours;

    public int Requests { get; private set; }

    /// <summary>The revision that both stores have.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>How often each kind of request succeeded, and had each error.</summary>
    public SortedDictionary<string, int> Outcomes { get; } = new(StringComparer.Ordinal);

    /// <param name="request">The request.</param>
    /// <param name="send">Sends it to one server.</param>
    /// <param name="allow">Removes from an answer what may differ. README.md lists all of that.</param>
    /// <returns>The answer; null for an error.</returns>
    public async Task<TAnswer?> CompareAsync<TAnswer>(
        IMessage request, Func<ComparedServer, CallOptions, Task<TAnswer>> send,
        Action<TAnswer>? allow = null)
        where TAnswer : class, IMessage
    {
        var outcomes = await Task.WhenAll(AskAsync(etcd), AskAsync(ours));
        Requests++;
        Require(outcomes[0].Equals(outcomes[1]), request, outcomes[0], outcomes[1]);

        Count($"{request.Descriptor.Name}: {outcomes[0] as string ?? "answered"}");
        if (outcomes[0] is not TAnswer answer) return null;

        Revision = Math.Max(Revision, HeaderOf(answer)?.Revision ?? 0);
        return answer;

        async Task<object> AskAsync(ComparedServer server)
        {
            try
            {
                var call = new CallOptions(deadline: DateTime.UtcNow + WaitMax);
                var answer = await send(server, call);
                ForgetMember(answer);
                allow?.Invoke(answer);
                return answer;
            }
            catch (RpcException error)
            {
                return $"{error.StatusCode} {error.Status.Detail}";
            }
        }
    }

    public void Count(string outcome) => Outcomes[outcome] = Outcomes.GetValueOrDefault(outcome) + 1;

    public void Require(bool isEqual, IMessage request, object? ofEtcd, object? ofOurs)
    {
        if (!isEqual)
            throw new DifferenceException($"""
                request {Requests} has different answers, at revision {Revision}.
                {request.Descriptor.Name} {Print(request)}
                etcd:     {Print(ofEtcd)}
                RaftAkka: {Print(ofOurs)}
                """);
    }

    /// <summary>Leaves only the revision in the header.</summary>
    public static void ForgetMember(IMessage answer)
    {
        if (HeaderOf(answer) is { } header) (header.ClusterId, header.MemberId, header.RaftTerm) = (0, 0, 0);
    }

    private static ResponseHeader? HeaderOf(IMessage answer) =>
        (ResponseHeader?)answer.Descriptor.FindFieldByName("header").Accessor.GetValue(answer);

    private static string Print(object? message)
    {
        var parts = $"{message ?? "nothing"}".Split('"');
        var text = string.Join('"', parts.Select(part => part.Length > 120 ? $"{part[..12]}…" : part));
        return text.Length > PrintedMax ? $"{text[..PrintedMax]}…" : text;
    }
}
