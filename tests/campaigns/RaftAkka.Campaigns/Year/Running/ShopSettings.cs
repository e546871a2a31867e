namespace RaftAkka.Campaigns.Year.Running;

/// <summary>The files of a site whose instances and operator have certificates with roles.</summary>
internal static class ShopSettings
{
    public const string OperatorFile = "operator.conf";

    public const string OfOperator = """
        raft.tls {
          enabled = on
          certificate = "certificates/operator.pem"
          key = "certificates/operator.key"
          authorities = ["certificates/ca.pem"]
        }
        """;

    public static string OfServer(IEnumerable<ShopMachine> servers) => $$"""
        raft {
          servers = [{{string.Join(", ", servers.Select(server => $"\"{server.RaftAddress}\""))}}]
          healing.replace-empty = on
        }

        """;

    public static string OfCertificates(ShopMachine machine) => $$"""
        raft.tls {
          enabled = on
          certificate = "{{machine.Etc}}/instance.pem"
          key = "{{machine.Etc}}/instance.key"
          authorities = ["{{machine.Etc}}/ca.pem"]
          access = [
            { names = ["CN=shop*"], roles = [peer, read, write, admin] }
            { names = ["CN=operator"], roles = [read, write, admin] }
          ]
        }
        """;
}
