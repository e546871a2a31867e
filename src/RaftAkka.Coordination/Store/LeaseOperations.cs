using Akka.Coordination;
using RaftAkka.Client;
using RaftAkka.KeyValue;

namespace RaftAkka.Coordination.Store;

/// <summary>Runs the operations of one lease in the order of the calls, and retries each until its timeout.</summary>
internal sealed class LeaseOperations(LeaseSettings settings, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private Task _last = Task.CompletedTask;

    /// <param name="verb">The operation, for errors.</param>
    /// <param name="attempt">One attempt, which has to be safe to repeat.</param>
    /// <exception cref="LeaseException">No attempt had a result.</exception>
    public async Task<bool> RunAsync(string verb, Func<OperationDeadline, Task<bool>> attempt)
    {
        var timeout = settings.TimeoutSettings.OperationTimeout;
        var (deadline, ended) = (new OperationDeadline(time, timeout), new TaskCompletionSource());

        // A singleton that leaves calls Release while its Acquire is in flight.
        await Interlocked.Exchange(ref _last, ended.Task).ConfigureAwait(false);
        try
        {
            return await RetryAsync(attempt, deadline).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsTransient(failure))
        {
            throw new LeaseTimeoutException(
                $"{settings.OwnerName} could not {verb} the lease '{settings.LeaseName}' within {timeout.TotalSeconds:0.###} s: "
                + $"{failure.Message} The outcome is unknown; this owner neither holds nor renews the lease. Check that a majority of the "
                + "Raft servers runs and can be reached.", failure);
        }
        catch (Exception failure) when (
            failure is RaftClientException or KeyValueRefusedException or KeyValueException or ObjectDisposedException)
        {
            throw new LeaseException($"{settings.OwnerName} could not {verb} the lease '{settings.LeaseName}': {failure.Message}", failure);
        }
        finally
        {
            ended.SetResult();
        }
    }

    // The Split Brain Resolver asks only once, and downs its own side after a failure.
    private async Task<bool> RetryAsync(Func<OperationDeadline, Task<bool>> attempt, OperationDeadline deadline)
    {
        while (true)
        {
            try
            {
                return await attempt(deadline).ConfigureAwait(false);
            }
            catch (Exception failure) when (IsTransient(failure) && deadline.Remaining > 2 * RetryDelay)
            {
                await Task.Delay(RetryDelay, time).ConfigureAwait(false);
            }
        }
    }

    private static bool IsTransient(Exception failure) => failure
        is CommandNotAppliedException or OutcomeUnknownException or QueryFailedException { IsFinal: false } or TimeoutException
        or KeyValueRefusedException { Reason: KeyValueRefusal.LeaseNotFound };
}
