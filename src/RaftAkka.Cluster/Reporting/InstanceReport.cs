using System.Text.Json;
using RaftAkka.Hosting.Health;

namespace RaftAkka.Cluster.Reporting;

/// <summary>
/// What one instance tells the live page of any instance. It travels as a string of JSON, which needs no
/// serializer of ours, and whose reader skips the fields of later releases.
/// </summary>
/// <param name="Name">The id of its Raft servers; without those, its machine and its port in Akka.</param>
/// <param name="Version">Its release of RaftAkka.</param>
/// <param name="IsReady">What its readiness check would say.</param>
/// <param name="Findings">Its problems, the worst first.</param>
/// <param name="Consumers">The keys of the projections and views that it has judged.</param>
internal sealed record InstanceReport(
    string Name, string Version, bool IsReady, IReadOnlyList<Finding> Findings,
    IReadOnlyList<string> Consumers)
{
    /// <summary>Akka.Remote drops a message beyond its frame size, which is at least 32,000 bytes.</summary>
    public const int BytesMax = 30_000;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>The number of further findings, for which the message had no space.</summary>
    public int LeftOut { get; init; }

    /// <exception cref="JsonException">The text is no report.</exception>
    public static InstanceReport Decode(string text) =>
        JsonSerializer.Deserialize<InstanceReport>(text, Json) ?? throw new JsonException("It is null.");

    /// <summary>To fit, it first loses the details of its last findings, and then those findings.</summary>
    public string Encode()
    {
        for (var findings = Findings.ToList(); ;)
        {
            // The JSON is ASCII.
            var shortened = this with { Findings = findings, LeftOut = Findings.Count - findings.Count };
            var text = JsonSerializer.Serialize(shortened, Json);
            if (text.Length <= BytesMax || findings is []) return text;

            var last = findings.FindLastIndex(finding => finding.Details is not null);
            if (last >= 0) findings[last] = findings[last] with { Details = null };
            else findings.RemoveAt(findings.Count - 1);
        }
    }
}
