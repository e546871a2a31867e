using Akka.Configuration;

namespace RaftAkka.Tests.Support;

/// <summary>For actor systems whose connections never fail, unless a test closes them.</summary>
internal static class PatientRemoting
{
    /// <summary>The limits of Akka, of new connections and of silent ones.</summary>
    public static readonly Config Limits = ConfigurationFactory.ParseString($$"""
        akka.remote {
          transport-failure-detector.acceptable-heartbeat-pause = {{Patience.Limit.TotalSeconds}} s
          dot-netty.tcp {
            connection-timeout = {{Patience.Limit.TotalSeconds}} s
            handshake-timeout = {{Patience.Limit.TotalSeconds}} s
          }
        }
        """).WithFallback(Patience.Akka);

    /// <summary>The library's defaults with these limits.</summary>
    public static readonly Config Default = Limits.WithFallback(ReferenceConfig.Default);
}
