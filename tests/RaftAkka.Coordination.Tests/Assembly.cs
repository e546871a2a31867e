// Leases and handshakes have time limits, so clusters must not compete for two cores.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
