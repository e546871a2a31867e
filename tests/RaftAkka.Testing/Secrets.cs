using RaftAkka.Tls;

namespace RaftAkka.Testing;

/// <summary>Makes a cluster's secret for projects that cannot see the product's own class.</summary>
internal static class Secrets
{
    public static string New() => ClusterSecret.NewText();
}
