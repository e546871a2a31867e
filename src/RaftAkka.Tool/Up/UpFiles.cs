using System.Globalization;
using RaftAkka.Hosting;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Tool.Up;

/// <summary>The HOCON files of a local cluster.</summary>
internal static class UpFiles
{
    public const string Client = "client.conf";

    private const string Shared = "cluster.conf";
    private const string Certificates = "certificates";
    private const string ServerCertificate = "server";
    private const string ClientCertificate = "client";

    private const string Access = $$"""

            access = [
              { names = ["CN={{ServerCertificate}}"], roles = [peer] }
              { names = ["CN={{ClientCertificate}}"], roles = [admin, write, read] }
            ]
        """;

    private static readonly TimeSpan CertificateValidity = TimeSpan.FromDays(3650);

    public static string Id(int number) => string.Create(CultureInfo.InvariantCulture, $"n{number}");

    /// <summary>The nodes of a directory, in the order of their ids, or null if it has no cluster yet.</summary>
    public static IReadOnlyList<UpNode>? NodesIn(string directory)
    {
        if (!File.Exists(Path.Combine(directory, Shared))) return null;

        // Any of them: the first node may have been removed.
        var file = Directory.EnumerateFiles(directory, "n*.conf").Order(StringComparer.Ordinal).First();
        return [.. RaftConfigFile.Load(file).NodeSettings().Members.Select(member =>
        {
            var own = Path.Combine(directory, $"{member.Server}.conf");
            return new UpNode(member.Server.Value, Port(member), RaftConfigFile.Load(own).NodeSettings().Joins);
        })];
    }

    /// <summary>
    /// An id that no node of this directory has ever used. The data of removed nodes remains, and shows their
    /// ids.
    /// </summary>
    public static string NewId(string directory)
    {
        for (var number = 1;; number++)
        {
            var id = Id(number);
            if (!File.Exists(Path.Combine(directory, $"{id}.conf")) && !Directory.Exists(Path.Combine(directory, id))) return id;
        }
    }

    /// <summary>Creates certificates for the servers and clients of a directory that has none.</summary>
    /// <returns>Whether the directory had none.</returns>
    public static bool CreateCertificates(string directory)
    {
        var certificates = CertificatesIn(directory);
        if (certificates.HasAuthority) return false;

        certificates.CreateAuthority("raftakka up", CertificateValidity);
        certificates.Issue(ServerCertificate, ["127.0.0.1"], CertificateValidity);
        certificates.Issue(ClientCertificate, [], CertificateValidity);
        return true;
    }

    /// <summary>The files that a client needs; null if the directory has no certificates.</summary>
    public static (string Authority, string Certificate, string Key)? ClientFiles(string directory) =>
        CertificatesIn(directory) is { HasAuthority: true } files
            ? (files.CertificateOf(CertificateDirectory.Authority), files.CertificateOf(ClientCertificate), files.KeyOf(ClientCertificate))
            : null;

    public static void Delete(string directory, string id) => File.Delete(Path.Combine(directory, $"{id}.conf"));

    public static void Write(string directory, IReadOnlyList<UpNode> nodes)
    {
        foreach (var node in nodes)
            Replace(directory, $"{node.Id}.conf", $$"""
                # Server {{node.Id}} of a cluster that 'raftakka up' created.
                include "{{Shared}}"
                raft {
                  id = {{node.Id}}
                  data-directory = "{{node.Id}}"{{(node.Joins ? "\n  join = on   # It was added to the cluster later." : "")}}
                }
                """);

        Replace(directory, Client, $$"""
            # For clients of a cluster that 'raftakka up' created.
            raft {
              cluster-id = {{ClientTarget.DefaultCluster}}
              client.seeds = [{{string.Join(", ", nodes.Select(node => $"\"{node.Address}\""))}}]{{Tls(directory, ClientCertificate, "")}}
            }
            """);

        // Written last, because its existence marks the directory as a cluster.
        Replace(directory, Shared, $$"""
            # The common settings of the servers of a cluster that 'raftakka up' created.
            # If another process uses one of the ports, 'raftakka up' writes its files again with new ports.
            raft {
              cluster-id = {{ClientTarget.DefaultCluster}}
              # All addresses change together, so this file is right and the log may be outdated.
              member-addresses = file
              members = [
            {{string.Join("\n", nodes.Select(node => $"    {{ id = {node.Id}, address = \"{node.Address}\" }}"))}}
              ]{{Tls(directory, ServerCertificate, Access)}}
            }
            """);
    }

    private static CertificateDirectory CertificatesIn(string directory) =>
        new(Path.Combine(directory, Certificates), TimeProvider.System);

    private static string Tls(string directory, string name, string access) => !CertificatesIn(directory).HasAuthority ? "" : $$"""

          tls {
            enabled = on
            certificate = "{{Certificates}}/{{name}}.pem"
            key = "{{Certificates}}/{{name}}.key"
            authorities = ["{{Certificates}}/ca.pem"]{{access}}
          }
        """;

    private static int Port(MemberAddress member) =>
        int.Parse(member.Address.AsSpan(member.Address.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    private static void Replace(string directory, string name, string text) =>
        OwnFiles.Replace(Path.Combine(directory, name), text + "\n");
}

/// <summary>A node of a local cluster.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Port">Its port on this machine.</param>
/// <param name="Joins">Whether it was added to an existing cluster.</param>
internal sealed record UpNode(string Id, int Port, bool Joins)
{
    public string Address => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{Port}");
}
