using Akka.Event;
using Microsoft.Extensions.Configuration;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Node;

/// <summary>The arguments of <c>raftakka node</c>.</summary>
/// <param name="File">The HOCON file.</param>
/// <param name="Id">The server's id, which overrides the file; or null.</param>
/// <param name="Port">Its port, which overrides the file; or null.</param>
/// <param name="Data">Its data directory, which overrides the file; or null.</param>
/// <param name="StopOnInputEnd">Whether the server stops at the end of standard input, as <c>up</c> requires.</param>
internal sealed record NodeArguments(
    string File, ServerId? Id, int? Port, string? Data, bool StopOnInputEnd)
{
    /// <summary>The server's address, which overrides <c>raft.address</c> in the file; or null.</summary>
    public string? Address { get; init; }

    /// <summary>The values of <c>--set</c>, each as <c>KEY=VALUE</c>; null if there are none.</summary>
    public IReadOnlyList<string>? Settings { get; init; }

    /// <summary>The environment over <c>appsettings.json</c>; null for those of this process.</summary>
    public IConfiguration? Configuration { get; init; }

    /// <summary>Finds the server among <c>raft.servers</c>. By default it waits for no DNS record.</summary>
    public AddressSearch Search { get; init; } = new() { Timeout = TimeSpan.Zero };

    /// <summary>The listen address, which overrides <c>raft.listen</c> in the file; or null.</summary>
    public string? Listen { get; init; }

    /// <summary>The address that serves metrics and health over HTTP; null for none.</summary>
    public string? Http { get; init; }

    /// <summary>The address for etcd's API, which overrides <c>raft.etcd.listen</c> in the file; or null.</summary>
    public string? Etcd { get; init; }

    /// <summary>The log level, which overrides <c>akka.loglevel</c> in the file; or null.</summary>
    public LogLevel? LogLevel { get; init; }

    /// <summary>The format of the log; null for the default, which depends on where standard error goes.</summary>
    public LogFormat? LogFormat { get; init; }
}
