using System.Text;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Tests;

public sealed class CheckVerbTests : IDisposable
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string Node =
        """raft { cluster-id = c, id = n1, data-directory = d, members += {id=n1, address="[::1]:1"} }""";

    private const string Digits = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
    private const string Secret = $"raftakka1_{Digits}7a9035fb";

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-check-").FullName;

    private string FilePath => Path.Combine(_folder, "n.conf");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("", "raft.snapshots.keep = 2\n")]
    [InlineData("raft { snapshots { keep = 3 }, join = yes }", "raft.snapshots.keep = 3   # n.conf, line 2")]
    [InlineData("", "raft.schedule-collections = on\n")]
    [InlineData("raft.schedule-collections = off", "raft.schedule-collections = off   # n.conf")]
    [InlineData("raft.cache-bytes-max = 5 MiB", "#        5 MiB  the log's cache\n")]
    [InlineData("raft.etcd { listen = \"[::1]:2\", memory-max = 40 MiB }",
        " 40 MiB  etcd calls and watches\n")]
    [InlineData("raft.tls = null", "raft.tls.enabled = auto\n")]
    [InlineData("akka.log-config-on-start = No", "akka.log-config-on-start = off")]
    [InlineData("akka.remote.retry-gate-closed-for = 1 sec", "closed-for = \"1 s\"")]
    [InlineData("akka.remote.use-passive-connections = off", "use-passive-connections = on")]
    [InlineData(Tcp + ".maximum-frame-size = 2.5M", "maximum-frame-size = \"2560 KiB\"")]
    [InlineData(Tcp + ".send-timeout = 15000", "send-timeout = 15000")]
    [InlineData("own.type = Dispatcher, akka.remote.use-dispatcher = own", "use-dispatcher = own")]
    public void A_valid_file_shows_its_effective_settings(string line, string expected)
    {
        var called = Check(line);

        Assert.Equal((0, $"{FilePath} is valid for server n1. TLS is off.\n"), (called.Status, called.Error));
        Assert.Contains(expected, called.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tls { enabled = on, authorities = [ca.pem] }", "Write raft.tls")]
    [InlineData("tls.revoked = ca.crl", "Write raft.tls")]
    [InlineData("raft.tls.check-host = on, revoked = ca.crl", "Write raft.tls.revoked")]
    [InlineData("raft.tls.certificate = n1.pem", "raft.tls.enabled is not, so TLS would be off")]
    [InlineData("Raft.join = on", "lower case")]
    [InlineData("\"raft.join\" = on", "Remove the quotes")]
    [InlineData("akka { raft.join = on }", "Move raft out")]
    [InlineData("raft { \"snapshots.keep\" = 3 }", "Did you mean raft.snapshots.keep?")]
    [InlineData("raft.log-dispatcher.type = Pinned", "PinnedDispatcher")]
    [InlineData("raft.tls = on", "Expected a section")]
    [InlineData("raft.tls.enabled = \"\"", "is empty")]
    [InlineData("raft.members = [{ id = n1, address = null }]", "needs an id and an address")]
    [InlineData("raft.heartbeat-interval = 1 hour", "more than half")]
    [InlineData("raft.reads = \"\\u001b[2J\\nx\"", @"'\u001b[2J\nx'")]
    [InlineData(Tcp + ".check-orign = off", "check-origin?")]
    [InlineData(Tcp + ".connections-max = 5k", "Expected a whole number")]
    [InlineData("raft.data-directory = '/data'", "a quote")]
    [InlineData("raft.data-directory = “/data”", "a quote")]
    [InlineData("raft.data-directory = \"\\\"data\\\"\"", "Remove the quotes")]
    [InlineData("raft.data-directory = ~/raft", "only a shell")]
    [InlineData("raft.data-directory = /data;", "';'")]
    [InlineData("raft.data-directory = \"${HOME}/raft\"", "not expanded")]
    [InlineData("raft.data-directory = \"data\\n1\"", "control character")]
    public void A_mistake_is_refused_with_its_file_line_and_cause(string line, string cause)
    {
        var called = Check(line);

        Assert.Equal((2, ""), (called.Status, called.Out));
        Assert.Contains(cause, called.Error, StringComparison.Ordinal);
        Assert.EndsWith("(n.conf, line 2)\n", called.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("join = on", "Did you mean raft.join?")]
    [InlineData("shop.port = 80", "warning: Neither RaftAkka nor Akka reads shop")]
    [InlineData("raft.members += { id = N1, address = \"h:2\" }", "differ only in case")]
    [InlineData("raft.data-directory = 'exists'", "Move its data")]
    public void A_doubtful_file_is_valid_with_a_warning(string line, string warning)
    {
        Directory.CreateDirectory(Path.Combine(_folder, "'exists'"));

        var called = Check(line);

        Assert.Equal(0, called.Status);
        Assert.Contains(warning, called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void No_value_of_any_setting_ends_in_an_exception()
    {
        string[] values = ["null", "[null, {}]", "{ a = 1 }", "-1", "\"\\u0000\""];
        var keys = SettingKeys.All.Concat(SettingKeys.OfAkka).Select(key => $"raft.{key}")
            .Concat(KeysOf("raft.tls")).Concat(KeysOf(Tcp)).Concat(["raft", "akka", Tcp, "akka.loglevel"]);

        Assert.All(
            keys.SelectMany(key => values.Select(value => $"{key} = {value}")),
            line => Assert.True(Check(line).Status is 0 or 2));

        static IEnumerable<string> KeysOf(string path) =>
            ReferenceConfig.Default.GetValue(path).GetObject().Items.Keys.Select(key => $"{path}.{key}");
    }

    [Fact]
    public void Inherited_TLS_is_on_and_needs_its_certificates()
    {
        const string Tls = """
            shared { enabled = true, authorities = [ca.pem], directory = keys }
            raft.tls = ${shared} { certificate = n1.pem, key = n1.key }
            """;
        Assert.Equal(2, Check(Tls).Status);

        new Calling().With("cert", "ca", "--dir", Path.Combine(_folder, "keys"));
        new Calling().With("cert", "node", "n1", "::1", "--dir", Path.Combine(_folder, "keys"));

        Assert.EndsWith("TLS is on.\n", Check(Tls).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("raft.listen = \"0.0.0.0:1\"", 2, "Raft's port 0.0.0.0:1 has no TLS")]
    [InlineData("raft.listen-clients = \"192.0.2.1:2\"", 2, "Raft's port 192.0.2.1:2 has no TLS")]
    [InlineData("raft { listen = \"[::]:1\", tls.enabled = off }", 0, "TLS is off")]
    [InlineData($"raft {{ listen = \"[::]:1\", secret = {Secret} }}", 0, "TLS is on")]
    [InlineData("raft.listen = \"localhost:1\"", 0, "TLS is off")]
    [InlineData("raft { etcd.listen = \"0.0.0.0:2\", tls.enabled = off }", 2, "port 0.0.0.0:2 has no TLS")]
    [InlineData("raft.etcd { listen = \"0.0.0.0:2\", insecure = on }", 0, "TLS is off")]
    [InlineData("raft.secret = ${?NO_SUCH_VARIABLE}", 2, "The variable in raft.secret is not set")]
    public void A_port_beyond_loopback_needs_TLS_or_the_opt_out(string line, int status, string expected)
    {
        var called = Check(line);

        Assert.Contains(expected, called.Error, StringComparison.Ordinal);
        Assert.Equal(status, called.Status);
    }

    [Fact]
    public void Secrets_are_not_shown()
    {
        var called = Check("pw = sesame, raft.tls.password = ${pw}, akka.persistence.connection = ${pw}");

        Assert.Contains("raft.tls.password = \"(hidden)\"", called.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", called.Out + called.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"raft.secret = {Secret}", 0, "TLS is on, with the secret's fingerprint 6dbbc905.")]
    [InlineData($"s = {Secret}, raft.secret = [${{s}}]", 0, "raft.secret = \"(hidden)\"")]
    [InlineData("raft.secret-file = secret", 0, "fingerprint 6dbbc905")]
    [InlineData($"raft.secret = {Secret}, raft.tls.certificate = n1.pem", 2, "certificate has no effect")]
    [InlineData($"raft.backup.target = {Secret}", 0, "raftakka1_(hidden)")]
    [InlineData($"raft {{ secret = {Secret}, etcd {{ listen = \"h:2\", insecure = on }} }}", 0, "TLS is on")]
    [InlineData($"raft {{ secret = {Secret}, etcd.listen = \"h:2\" }}", 2, "raft.etcd.insecure = on")]
    [InlineData($"raft.secret = {Secret}, {Tcp}.enable-ssl = on", 2, "enable-ssl is on")]
    [InlineData($"secret = {Secret}", 2, "secret is outside raft, so TLS would be off")]
    [InlineData($"raft.secrets = {Secret}", 2, "Did you mean raft.secret?")]
    [InlineData($"raft.secret {Secret}", 2, "is a key without a value")]
    [InlineData($"raft.secret = ${{{Secret}}}", 2, "neither a key of the file")]
    [InlineData($"include \"{Secret}\"", 2, "does not exist")]
    [InlineData("raft.secret-file = n.conf", 2, "is not a secret")]
    public void A_clusters_secret_is_checked_and_never_shown(string line, int status, string expected)
    {
        File.WriteAllText(Path.Combine(_folder, "secret"), $"{Secret}\r\n");

        var called = Check(line);

        Assert.Contains(expected, called.Out + called.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Digits[..16], called.Out + called.Error, StringComparison.Ordinal);
        Assert.Equal(status, called.Status);
    }

    [Fact]
    public void A_secret_is_refused_as_an_argument()
    {
        File.WriteAllText(FilePath, Node);

        var called = new Calling().With("check", FilePath, "--set", $"raft.secret={Secret}");

        Assert.Equal(2, called.Status);
        Assert.StartsWith("raftakka: --set takes no secret", called.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("keys = ${?NO_SUCH_PREFIX}", true)]
    [InlineData("keys = [\"tenants/\"${?NO_SUCH_TENANT}]", true)]
    [InlineData("keys = [${tenant}\"/\"]", true)]
    [InlineData("names = [\"CN=\"${?NO_SUCH_TEAM}\"*\"]", true)]
    [InlineData("names = [\"CN=orders\"${?NO_SUCH_SUFFIX}]", false)]
    [InlineData("keys = [a, ${?NO_SUCH_PREFIX}]", false)]
    [InlineData("keys = a, keys = ${?NO_SUCH_PREFIX}", false)]
    [InlineData("keys = ${?prefix}", false)]
    [InlineData("", false)]
    public void A_rule_that_a_missing_variable_widens_is_refused(string fields, bool isRefused)
    {
        new Calling().With("cert", "ca", "--dir", _folder);
        new Calling().With("cert", "node", "n1", "::1", "--dir", _folder);
        var names = fields.StartsWith("names", StringComparison.Ordinal) ? "" : "names = \"CN=orders\",";

        var called = Check($$"""
            prefix = "orders/", tenant = "tenants/"${?NO_SUCH_TENANT}
            raft.tls { enabled = on, certificate = n1.pem, key = n1.key, authorities = [ca.pem] }
            raft.tls.access = [{ {{names}} roles = [read], {{fields}} }]
            """);

        Assert.Equal(isRefused, called.Status != 0);
        Assert.Equal(isRefused, called.Error.Contains("lacks a variable", StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_with_seeds_and_no_id_is_a_clients() => Assert.Contains(
        "valid for a client.",
        Check("raft { id = null, client.seeds = [\"h:1\"] }").Error,
        StringComparison.Ordinal);

    [Fact]
    public void The_memory_plan_has_every_group_that_the_file_starts()
    {
        var other = Path.Combine(_folder, "audit.conf");
        File.WriteAllText(other, "raft { data-directory = audit, cache-bytes-max = 3 MiB }");

        var called = Check($$"""
            akka.persistence.journal {
              plugin = akka.persistence.journal.raft
              raft { data-directory = events, cache-bytes-max = 5 MiB }
              audit.config-file = "{{other.Replace('\\', '/')}}"
              remote.client.seeds = ["h:1"]
              foreign { class = "Other.Journal, Other", data-directory = files }
            }
            """);

        Assert.Equal(0, called.Status);
        Assert.Equal(
            ["# group raft:", "# akka.persistence.journal.raft:", "# akka.persistence.journal.audit:"],
            called.Out.Split('\n').Where(line => line.EndsWith(':')).Skip(1));
        Assert.Matches(@"(?s)keys and values.* 5 MiB  the log's cache.* 3 MiB  the log's cache", called.Out);
    }

    [Fact]
    public void A_file_with_only_a_journal_gets_a_plan_and_no_verdict()
    {
        File.WriteAllText(FilePath, "akka.persistence.journal.raft.data-directory = events");

        var called = new Calling().With("check", FilePath);

        Assert.Equal(0, called.Status);
        Assert.Contains(" 36 MiB  recent ids and events\n", called.Out, StringComparison.Ordinal);
        Assert.StartsWith("Only the memory of", called.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0, "is valid for a client.")]
    [InlineData("--data d --port 2", 0, "is valid for server 127.0.0.1-2 and a client.")]
    [InlineData("--data d --address far.test:1", 0, "is valid for server far-1 and a client.")]
    [InlineData("--data d", 2, "Several of raft.servers are on this machine")]
    public void One_file_is_for_servers_and_clients(string flags, int status, string verdict)
    {
        File.WriteAllText(
            FilePath, """raft { cluster-id = c, servers = "127.0.0.1:{1..3}", tls.enabled = off }""");

        var called = new Calling()
            .With(["check", FilePath, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(status, called.Status);
        Assert.Contains(verdict, called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_first_mistakes_are_listed() => Assert.EndsWith(
        "… and 980 more.\n",
        Check(string.Join('\n', Enumerable.Range(0, 1_000).Select(n => $"raft.key{n} = 1"))).Error,
        StringComparison.Ordinal);

    [Fact]
    public void A_line_appended_as_UTF_16_is_refused()
    {
        Check("");
        File.AppendAllText(FilePath, "raft.join = on", Encoding.Unicode);

        Assert.Contains("not UTF-8", new Calling().With("check", FilePath).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("snapshots.keep=3", 0, "raft.snapshots.keep = 3\n")]
    [InlineData("raft.tls.check-host=off", 0, "raft.tls.check-host = off\n")]
    [InlineData("etcd.listen=[::1]:2", 0, "etcd calls and watches")]
    [InlineData("backup.target=off", 0, "raft.backup.target = \"\"\n")]
    [InlineData("snapshots.keep=many", 2, "SnapshotsKept is 'many'")]
    [InlineData("snapshots.keep", 2, "--set needs a key and a value")]
    public void A_flag_takes_precedence_over_the_file(string setting, int status, string expected)
    {
        var called = Check("raft { snapshots.keep = 4, backup.target = backups }", "--set", setting);

        Assert.Equal(status, called.Status);
        Assert.Contains(expected, called.Out + called.Error, StringComparison.Ordinal);
    }

    private Called Check(string lines, params string[] flags)
    {
        File.WriteAllText(FilePath, $"{Node}\n{lines}");
        return new Calling().With(["check", FilePath, .. flags]);
    }
}
