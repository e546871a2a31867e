using Microsoft.Extensions.Options;

namespace RaftAkka.Hosting.Runtime;

/// <summary>
/// Reads <c>HostOptions</c>. That class is in the host's own assembly, which Akka.Hosting and this package do
/// not depend on.
/// </summary>
internal sealed class HostSettings
{
    private readonly object? _options;

    public HostSettings(Func<Type, object?> findService)
    {
        var type = Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting");
        var options = type is null ? null : findService(typeof(IOptions<>).MakeGenericType(type));
        _options = (options as IOptions<object>)?.Value;
    }

    public TimeSpan StartupTimeout => TimeoutOf("StartupTimeout");

    public TimeSpan ShutdownTimeout => TimeoutOf("ShutdownTimeout");

    public bool ServicesStopConcurrently => Find("ServicesStopConcurrently") is true;

    public bool BackgroundFailureStopsHost => $"{Find("BackgroundServiceExceptionBehavior")}" == "StopHost";

    private TimeSpan TimeoutOf(string name) =>
        Find(name) is TimeSpan { Ticks: >= 0 } timeout ? timeout : Timeout.InfiniteTimeSpan;

    private object? Find(string name) => _options?.GetType().GetProperty(name)?.GetValue(_options);
}
