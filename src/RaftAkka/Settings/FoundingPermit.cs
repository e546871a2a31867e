using System.Globalization;
using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// Whether empty servers may bootstrap a cluster without an operator's <c>init</c>. They cannot tell a first
/// start from the loss of all volumes, so a deployment needs a permit. A permit expires, so it does no harm
/// to leave it in the settings.
/// </summary>
/// <param name="settings">The settings of a server.</param>
/// <param name="isDeployed">Whether the server runs outside Development and the test kit.</param>
internal sealed class FoundingPermit(RaftNodeSettings settings, bool isDeployed)
{
    private const string Setting = "InitializeUntil (in HOCON, initialize-until)";

    private static readonly TimeSpan LifetimeMax = TimeSpan.FromDays(7);

    private readonly bool _hasDnsNames = new ServerList(settings.Servers).DnsNames.Count > 0;

    // Two servers that each see only a part of the DNS records would bootstrap two clusters.
    private bool IsPossible =>
        settings.Founder is FounderKind.Servers or FounderKind.Application && !_hasDnsNames;

    // Whether bootstrap is permitted without InitializeUntil. With raft.servers, it is only if the
    // application runs init. Other such servers promise to wait for init, and their programs may rely on its
    // result.
    private bool IsImplied => settings switch
    {
        { Servers.Count: 0 } => !isDeployed || settings.Members.All(IsLocal),
        { Founder: FounderKind.Application } => !isDeployed || settings.IsTrial,
        _ => false,
    };

    public bool IsValid(DateTimeOffset now) =>
        IsPossible && (IsImplied || (Text is { } text && FaultOf(text, now) is null));

    /// <summary>
    /// Advice on how to bootstrap without <c>init</c>, in sentences; empty if that is impossible.
    /// </summary>
    public string Advice(DateTimeOffset now)
    {
        var cure = $"set {Setting} to {now.UtcDateTime.AddDays(1):yyyy-MM-dd}, and restart the server.";
        return Text switch
        {
            null => IsPossible ? $"In place of that command, you can {cure}" : "",
            _ when !IsPossible => $"{Setting} does not count, because "
                + (_hasDnsNames ? "the servers come from dns:." : "AutoInitialize is false."),
            var text => $"Its permit '{MessageText.Line(text)}' {FaultOf(text, now)}. For a new one, {cure}",
        };
    }

    private string? Text => string.IsNullOrWhiteSpace(settings.InitializeUntil)
        ? null
        : settings.InitializeUntil.Trim();

    private static bool IsLocal(MemberAddress member) =>
        member.Address == Addresses.Placeholder || Addresses.IsLoopback(member.Address);

    private static string? FaultOf(string text, DateTimeOffset now) => (EndOf(text) - now) switch
    {
        null => "is neither a date nor a time with its zone",
        { Ticks: <= 0 } => "has expired",
        var left when left > LifetimeMax => "lasts over a week, so it does not count",
        _ => null,
    };

    // Requires a date. .NET's lenient parser would read a time of day as today's, which would never expire.
    private static DateTimeOffset? EndOf(string text) =>
        DateOnly.TryParseExact(text, "yyyy-M-d", CultureInfo.InvariantCulture, default, out var day)
            ? new DateTimeOffset(day, TimeOnly.MaxValue, TimeSpan.Zero)
            : (RestoreTimes.GoalOf(text) as RestoreGoal.Time)?.Moment;
}
