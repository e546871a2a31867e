namespace RaftAkka.Campaigns;

/// <summary>What the program can do.</summary>
internal static class CampaignVerbs
{
    /// <summary>
    /// Each verb for users starts a line after exactly two spaces. Those for child processes are not listed.
    /// </summary>
    public const string Usage = """
        Runs real processes on this machine and judges them. The exit status is 0 only for a good verdict.

        The key-value store:
          endurance [--minutes N] [--rate N] [--row SECONDS]
                                    half of the greatest rate: latencies, memory and disks stay flat, without
                                    an election or a lost write (default: 30 minutes, a row every minute)
          steady [--minutes N] [--row SECONDS] [--stopped-follower | --killed-follower]
                                    full load: no election, and the leader's memory stays flat (default: 10
                                    minutes, a row every 10 s)
          soak [--minutes N]        writes in a loop: every disk stays bounded (default: 60 minutes)
          stress [--seconds N] [--only NAME,NAME]
                                    heaps of 256 MiB under what wears servers out: slow-disk, hung-disk,
                                    full-disk, readers, visitors, clients, idle, queries, lists, ids
                                    (default: 60 s each; disks: root, Linux)

        The store or the journal:
          healing store|journal [ROUNDS] [MB] [SEED]
                                    damages three servers in turn, under load (default: 10 rounds, 100 MB)

        Applications:
          sharding [SECONDS] [SEED]
                                    Akka.Cluster.Sharding under kills and partitions (default: 600 s)
          shop [SECONDS] [SEED]     the sample Shop under kills, pauses and partitions (default: 600 s)
          deploys [stock] [STEP...]
                                    a web service behind a load balancer; the steps are a number of rolling
                                    deploys, region, singleton, daemon, projection, view (these not with
                                    stock), scale, kill, kill-all, pause, partition and events (default: 20,
                                    and all)
          counters SEED [actors] [unconfirmed] [timed] [secret] FAULT...
                                    that service's actors and aggregates, judged for linearizability; the
                                    faults are kill, pause, drop, reject, deploy, or a number of mixed ones;
                                    kill:leader or kill:follower chooses the victim's role in the journal
          counters SEED links [NUMBER...]
                                    the same counters under faults of single links (default: all 30)
          stops [COUNT]             orderly stops beside a handler that calls another class: no call fails or
                                    waits over 2 s, and no handler runs twice (default: 20)
          stops upgrade             the same in a rolling deploy and its rollback, with headers
          overload many|one|awaiting [SECONDS]
                                    its aggregates with heaps of 256 MiB, at three times their capacity, over
                                    10,000 ids, at one, or with a handler that awaits (default: 60 s)
          overload ids [COUNT]      commands and queries to so many different ids (default: a million each)
          overload queries          a burst of slow queries at the view of one copy
          messages behind COUNT [slow|failing one|many]
                                    the delays of other ids behind so many messages, to one recipient or to
                                    as many (default: all four cases)
          messages outage [COUNT]   charges whose provider is down for 8 s (default: 1,200)
          messages refunds COUNT [kill]
                                    paced refunds to a provider that allows 100 a second, beside purchases
          messages erases [COUNT]   transfers that race erases through a kill (default: 10,000), and a purge
          messages large            messages and queries to 500 aggregates of 1 MB, with heaps of 384 MiB
          messages upgrade          a rolling deploy and its rollback, while messages are pending
          year BUILD DIR SEED [STEP...]
                                    a year of the template; start it with tests/campaigns/year/run.sh
        """;
}
