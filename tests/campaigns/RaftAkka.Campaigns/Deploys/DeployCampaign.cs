namespace RaftAkka.Campaigns.Deploys;

/// <summary>
/// Runs steps on the service under load, and judges each. The load stops for that, so that each request
/// belongs to one step, and a fault takes no blame for the deploy before it.
/// </summary>
internal sealed class DeployCampaign : IAsyncDisposable
{
    private readonly DeploySetup _setup;
    private readonly ServiceCopies _copies;
    private readonly ReadinessBalancer _balancer;
    private readonly DepositLoad _load;
    private readonly HashSet<string> _reported = [];

    public DeployCampaign(DeploySetup setup)
    {
        _setup = setup;
        _copies = new ServiceCopies(setup);
        _balancer = new ReadinessBalancer([.. setup.Hosts.Select(host => host.Http)], setup.PollInterval);
        _load = new DepositLoad(_balancer);
        Reader = new WalletReader(_balancer);
        Steps = new DeploySteps(_copies, _balancer, _load);
    }

    public DeploySteps Steps { get; }

    public WalletReader Reader { get; }

    /// <summary>Starts three copies of release 1, and runs the steps until one times out.</summary>
    public async IAsyncEnumerable<StepReport> RunAsync(params DeployStep[] steps)
    {
        foreach (var (index, step) in steps.Prepend(Steps.FirstStart()).Index())
        {
            var violations = new List<string>();
            var measured = "it timed out";
            var isLast = index == steps.Length;
            if (index > 0) _load.Start();   // The first start begins it when the service is up.
            try
            {
                measured = await step.RunAsync();
                await Steps.AwaitServiceAsync(jobsSince: DeployClock.Now);
            }
            catch (TimeoutException e)
            {
                violations.Add(e.Message);
                isLast = true;
            }

            var requests = await _load.StopAsync();
            await ListFailuresAsync(requests);
            violations.AddRange((await JudgeAsync()).Where(_reported.Add));
            yield return new(step, measured, requests, _copies.TakeExits(), [.. violations]);
            if (isLast) break;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _copies.Dispose();
        await _load.StopAsync();
        await _balancer.DisposeAsync();
    }

    private async Task<List<string>> JudgeAsync()
    {
        List<string> violations = [.. _copies.Jobs.Violations()];
        try
        {
            var acknowledged = _load.Acknowledged;
            var events = await Reader.ReadEventsAsync();
            var stored = events.ToDictionary(
                wallet => wallet.Key, wallet => Array.ConvertAll(wallet.Value, deposit => deposit.Request));
            violations.AddRange(DepositJudge.Violations(acknowledged, stored));

            // After a deploy that has timed out, it is unknown which release has answered.
            if (_copies.Running.DistinctBy(process => process.Release).ToList() is [{ Release: var release }])
                violations.AddRange(
                    MeaningJudge.Violations(_load.Bodies, events.Values.SelectMany(all => all), release));
        }
        catch (TimeoutException e)
        {
            violations.Add($"It is unknown whether a request is lost. {e.Message}");
        }

        return violations;
    }

    private Task ListFailuresAsync(DepositOutcome[] requests) => File.AppendAllLinesAsync(
        Path.Combine(_setup.Folder, "failures.log"),
        requests.Where(request => request.Failure is not null).Select(request =>
            $"{DeployClock.Show(request.Began)} {request.Wallet} through copy {request.Copy}: "
            + $"{request.Failure} after {request.Wait.TotalSeconds:0.0} s"));
}
