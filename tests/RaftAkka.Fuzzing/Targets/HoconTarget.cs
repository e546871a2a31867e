using System.Text;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Fuzzing.Targets;

/// <summary>A settings file, from its text to the settings of server, client, TLS and transport.</summary>
internal sealed class HoconTarget() : FuzzTarget("hocon")
{
    // Substitutions multiply a short text, up to the limits.
    protected override int AllocatedAlwaysMax => 256 << 20;

    public override IEnumerable<byte[]> Seeds() =>
    [
        """
        raft { cluster-id = c, id = n1, data-directory = "d\u0041", join = no, segment-bytes = 1.5M
          members += { id = ${raft.id}, address = ${HOST}":1", priority = 1 }, session-timeout = 1m30s }
        """u8.ToArray(),
        """"
        s { enabled = on, authorities = [a] [b] } // shared
        raft.tls = ${s} { certificate = """c""", access = [{ names = ["CN=a"], roles = [read] }] }
        """"u8.ToArray(),
        """
        { "raft": { include required("part"), client.seeds = [${?no}, "h:1", null] }
          akka.remote.dot-netty.tcp { send-timeout = "00:00:15" }, a = b, a = ${a} c }
        """u8.ToArray(),
    ];

    protected override void Decode(byte[] input)
    {
        HoconValue root;
        try
        {
            root = Load(Encoding.UTF8.GetString(input));
        }
        catch (HoconException)
        {
            return;
        }

        var once = HoconWriter.Write(root);
        if (once.Length <= HoconLimits.CharactersMax)
            SameBytes(Encoding.UTF8.GetBytes(once), Encoding.UTF8.GetBytes(HoconWriter.Write(Load(once))));

        var config = root.ToConfig();
        ReadOrRefuse(() => RaftConfiguration.NodeSettings(config, Name));
        ReadOrRefuse(() => RaftConfiguration.ClientSettings(config, Name));
        ReadOrRefuse(() => TlsSettings.From(config));
        ReadOrRefuse(() => TcpSettings.MistakesIn(config));
    }

    private static HoconValue Load(string text) => new HoconLoader(
        file => Path.GetFileName(file) switch
        {
            "main.conf" => new StringReader(text),
            "part.conf" => new StringReader("cluster-id = ${?a}x"),
            _ => null,
        },
        name => name == "HOST" ? "h" : null).Load("main.conf");

    private static void ReadOrRefuse(Action read)
    {
        try
        {
            read();
        }
        catch (RaftConfigurationException)
        {
            // The documented refusal.
        }
    }
}
