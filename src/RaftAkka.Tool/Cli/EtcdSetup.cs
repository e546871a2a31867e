namespace RaftAkka.Tool.Cli;

/// <summary>Recognizes etcd's flags, variables and files, and says what to use instead.</summary>
internal static class EtcdSetup
{
    private const string Guide = "docs/operating/etcd-operations.md translates a whole setup.";

    // Names of flags. One that ends with a dash stands for all that begin with it. The first match counts.
    private static readonly (string Flags, string Ours)[] Translations =
    [
        ("config-file", "FILE.conf, in HOCON"),
        ("name", "--id"),
        ("data-dir wal-dir", "--data, with a directory of its own"),
        ("listen-client-urls listen-client-http-urls", "--etcd HOST:PORT; 0.0.0.0:PORT for several hosts"),
        ("advertise-client-urls", "raft.etcd.advertise"),
        ("listen-peer-urls", "--listen HOST:PORT"),
        ("initial-cluster initial-advertise-peer-urls", "raft.members"),
        ("initial-cluster-token", "raft.cluster-id"),
        ("initial-cluster-state", "raft.join = on for 'existing', and nothing for 'new'"),
        ("discovery discovery-", "raft.servers"),
        ("force-new-cluster", "'raftakka recover'"),
        ("heartbeat-interval", "raft.heartbeat-interval"),
        ("election-timeout", "raft.election-timeout"),
        ("snapshot-count", "raft.snapshots.every-entries"),
        ("max-snapshots", "raft.snapshots.keep"),
        ("quota-backend-bytes", "'raftakka store set --size-max'"),
        ("auto-compaction-", "'raftakka store set --history-age', or --history-revisions"),
        ("max-txn-ops", "raft.etcd.transaction-operations-max"),
        ("max-request-bytes", "raft.etcd.request-bytes-max"),
        ("watch-progress-notify-interval experimental-watch-progress-notify-interval",
            "raft.etcd.progress-interval"),
        ("auth-token-ttl", "raft.etcd.token-ttl"),
        ("peer-cert-file peer-client-cert-file", "raft.tls.certificate"),
        ("peer-key-file peer-client-key-file", "raft.tls.key"),
        ("peer-trusted-ca-file", "raft.tls.authorities"),
        ("peer-crl-file", "raft.tls.revoked"),
        ("peer-client-cert-auth", "raft.tls.enabled = on"),
        ("client-cert-auth", "raft.tls.enabled = on; for 'false', raft.etcd.client-certificates = off"),
        ("peer-cert-allowed- client-cert-allowed-", "raft.tls.access"),
        ("cert-file", "raft.tls.clients.certificate, and raft.tls.enabled = on or "
            + "raft.etcd.client-certificates = off"),
        ("key-file", "raft.tls.clients.key"),
        ("trusted-ca-file", "raft.tls.clients.authorities"),
        ("client-crl-file", "raft.tls.clients.revoked"),
        ("auto-tls peer-auto-tls", "'raftakka cert'"),
        ("metrics listen-metrics-urls", "/metrics at the address of --etcd, or --http HOST:PORT"),
        ("log-level log-package-levels debug", "--log-level"),
        ("logger log-format log-outputs log-rotation-", "--log-format; the log goes to standard error"),
        ("experimental- enable- backend- grpc- socket- proxy proxy- tls- compaction- feature-gates pre-vote "
            + "strict-reconfig-check initial-election-tick-advance max-wals max-concurrent-streams cors "
            + "cipher-suites host-whitelist auth-token bcrypt-cost unsafe-no-fsync client-cert-file "
            + "client-key-file self-signed- peer-skip- snapshot-catchup- max-learners warning- corrupt- "
            + "compact- downgrade- bootstrap- distributed- memory-mlock v2- raft-read-timeout "
            + "raft-write-timeout", "nothing; leave it out"),
    ];

    /// <summary>Translates the flags of etcd among unknown options; empty if there are none.</summary>
    public static string[] Mistakes(IEnumerable<string> options) =>
        Translate(options, option => option.TrimStart('-')) is [_, ..] lines
            ? [$"etcd's flags are not read. Nothing was done. {Guide}", .. lines]
            : [];

    /// <summary>The same for environment variables, without their values, which may be secret.</summary>
    public static string? Warning(IEnumerable<string> variables) => Translate(
        variables.Where(name => name.StartsWith("ETCD_", StringComparison.Ordinal)).Order(),
        name => name["ETCD_".Length..].Replace('_', '-').ToLowerInvariant()) is [_, ..] lines
        ? $"etcd's environment variables have no effect. {string.Join(' ', lines)} {Guide}"
        : null;

    /// <summary>The same for the variables of this process.</summary>
    public static string? Warning() => Warning(Environment.GetEnvironmentVariables().Keys.Cast<string>());

    /// <summary>Refuses etcd's data directory, where a server would start empty.</summary>
    public static void RefuseData(string path)
    {
        if (File.Exists(Path.Combine(path, "member", "snap", "db"))
            && Directory.GetFiles(path, "*.seg") is [])
            throw new ToolException(
                ExitCode.Usage,
                $"{path} is a data directory of etcd, which RaftAkka does not read. Nothing was changed. "
                + "Take a snapshot of that etcd with 'etcdctl snapshot save', and pass it to 'raftakka "
                + "restore' with a new directory, as docs/operating/etcd-moving.md describes.");
    }

    private static string[] Translate(IEnumerable<string> names, Func<string, string> flagOf) =>
    [
        .. from name in names
        let ours = Array.Find(Translations, row => row.Flags.Split(' ').Any(flag => flag == flagOf(name)
            || (flag[^1] == '-' && flagOf(name).StartsWith(flag, StringComparison.Ordinal)))).Ours
        where ours is not null
        select $"For {name}, use {ours}.",
    ];
}
