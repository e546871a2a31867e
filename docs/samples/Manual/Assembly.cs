// A probe waits for three seconds, and blocks its thread. On two cores, a test beside it that starts servers
// can use up that time.
[assembly: Xunit.CollectionBehavior(DisableTestParallelization = true)]
