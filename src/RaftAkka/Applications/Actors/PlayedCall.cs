// Ask needs real time. The simulator never runs this code, which only serves probes.
#pragma warning disable RS0030

using Akka.Actor;
using RaftAkka.Client;

namespace RaftAkka.Actors;

/// <summary>A call of the task API that an actor answers. It ends as a call to a cluster would.</summary>
internal sealed record PlayedCall(object Request, Type ResultType, bool IsQuery)
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private bool AllowsNull => !ResultType.IsValueType || Nullable.GetUnderlyingType(ResultType) is not null;

    public async Task<object?> AskAsync(IActorRef actor, TimeSpan? timeout, CancellationToken token)
    {
        var name = Request.GetType().Name;
        if (token.IsCancellationRequested)
            throw new CallCanceledException($"The {name} was canceled.", outcomeUnknown: false, token);

        try
        {
            var reply = await actor.Ask(Request, timeout ?? DefaultTimeout, token).ConfigureAwait(false);
            return reply switch
            {
                Status.Failure failure => throw failure.Cause,
                NullResult when AllowsNull => null,
                _ when ResultType.IsInstanceOfType(reply) => reply,
                _ => throw new InvalidOperationException(
                    $"{actor.Path} replied to the {name} with a {reply.GetType().Name}. "
                    + $"Reply with a {ResultType.Name} or a Status.Failure."),
            };
        }
        catch (RaftClientException e) when (e.InnerException is IRefusal or NotPermittedException)
        {
            throw e.InnerException;   // Only the client actor wraps these.
        }
        catch (AskTimeoutException e)
        {
            var why = $"{actor.Path} did not reply to the {name} in time.";
            throw IsQuery ? new QueryFailedException(why, e) : new OutcomeUnknownException(why, e);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            throw new CallCanceledException($"The {name} was canceled after it was sent.", !IsQuery, token);
        }
    }
}
