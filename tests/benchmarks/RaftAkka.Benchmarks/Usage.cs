namespace RaftAkka.Benchmarks;

/// <summary>What the program can do.</summary>
internal static class Usage
{
    public const string Text = """
        Measures node processes on this machine, three where nothing else is said, from one client process.

        Rates and latencies:
          load [SECONDS] [VALUE_BYTES]   writes with 1, 100 and 1000 in flight (10 s each, values of 256 bytes)
          handshakes [SECONDS]           TLS handshakes with one node, and their CPU time (10 s)
          reads [SECONDS]                linearizable reads, likewise
          compare [--seconds N] [--repeats N] [--plot FILE] [--only NAME,NAME] [--cases NAME,NAME] [--builds FILE,FILE]
                                         RaftAkka, etcd, dotNext, RaftAkka-etcd (our endpoint), RaftAkka-lease (lease reads) and
                                         other builds of raftakka in turn, beside the floor; a table, and a plot (10 s, 3 repeats,
                                         compare.svg). The cases are first, writes1, writes100, writes1000, reads1, reads100 and
                                         reads1000
          pairs [PAIRS] [--of NAME,NAME] [--cases NAME,NAME]
                                         the ratios of two warm clusters that take turns of half a second. A name is a system
                                         of compare, RaftAkka-TLS, or a file of raftakka (15 pairs, RaftAkka,dotNext)
          scale [--seconds N] [--plot FILE] [--only servers,values,clients]
                                         writes by the number of servers, the size of values and the number of client
                                         systems; tables, and a plot (10 s for each point, scale.svg)
          large [SECONDS] [--bytes N,N] [--builds FILE,FILE]
                                         writes of large values, in turn with three bare writers that sync to the same disk
                                         (5 s each; 4096, 65536 and 1048576 bytes)
          embedding [SECONDS]            one call to a server in the same process: a shared system, AddRaft, and a typed state machine
                                         (4 s each, after a warm-up of the same length)
          actors [ROUNDS]                writes through a client actor, relative to tasks (9 rounds of 2 s for each load)
          groups [GROUPS] [--slower N]   threads, memory, disk and CPU of a process with idle groups on one port, with N times the
                                         default heartbeat interval and election timeouts (100, 1)
          telemetry [ROUNDS]             CPU time and allocations for each write with meters, traces and neither (15 rounds)
          counters [SECONDS]             thread switches, packets and allocations for each write and read, with 1, 100 and
                                         1000 in flight (5 s each; Linux); where perf may count them, also system calls,
                                         syncs and instructions
          watchers [WATCHERS] [RATE] [SECONDS] [--any]
                                         the time until a write arrives at the watcher of its key, and CPU time; --any: all
                                         servers have watchers (10,000 watchers, 1,000 writes a second, 10 s)
          transactions [SECONDS]         transactions that compare, get and put a key, 1000 in flight (10 s)
          renewals [LEASES] [SECONDS]    the CPU time that keeps leases of 10 s alive (100,000 leases, 20 s)
          waiters [N] [--permits N]      the time until all waiters for one lock or semaphore have had it (10,000)
          micro [--filter PATTERN]       the hot pieces alone, with their allocations

        Faults:
          failover [RUNS]                the time without acknowledged writes after kill -9 of the leader, and the rate in
                                         the seconds after it (30 runs)
          expiry [RUNS]                  how late a lease expires after kill -9 of the leader (30 runs)
          heal [RUNS] [--seconds N] [--only all,servers,follower]
                                         the time until service after a partition of N seconds heals (5 runs, 10 s; Linux,
                                         root, iptables: nodes in network namespaces that go at the end)
          members                        the time without acknowledged writes while five servers are replaced, on
                                         a transfer of leadership, and when the leader is stopped

        A large state:
          growth [--keys N,N] [--seconds N,N] [--rate N] [--servers N] [--no-etcd]
                                         elections, stalls and memory under writes, lists and snapshots, and a restart beside
                                         etcd's (100,000, 1,000,000 and 4,000,000 keys for 60, 60 and 600 s; 10,000 puts a second)
          memory [KEYS] [VALUE_BYTES]    the heap for a key, a lease and an earlier value, without a cluster (200,000, 256)
          capture [KEYS] [VALUE_BYTES]   the pause and the cost of a snapshot, without a cluster (1,000,000, 256)
          state install [MB]             to a server that joins while 100 clients write: time, the leader's memory (500)
          state start [MB] [ENTRIES]     a start from a snapshot, and one from a log (500 MB, 1,000,000)
          state disk [WRITES] [KEYS]     the disk after so many writes to so many keys (10,000,000, 100,000)
        """;
}
