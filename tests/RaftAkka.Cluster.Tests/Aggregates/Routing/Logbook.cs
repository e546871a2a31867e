using System.Collections.Concurrent;
using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

internal sealed record Write(string Line) : ICommand;

/// <summary>Its handler awaits a service.</summary>
internal sealed record WriteChecked(Guid Service, string Line) : ICommand;

/// <summary>
/// Its handler schedules it as a reminder, whose handler calls the service without awaiting.
/// </summary>
internal sealed record Remind(Guid Service, string Line) : ICommand;

internal sealed record Forward(string To, string Line) : ICommand;

internal sealed record GetLines : IQuery<ImmutableList<string>>;

internal sealed record Forwarded(string Line);

internal sealed record Written(string Line);

internal sealed record Pages(ImmutableList<string> Lines);

/// <summary>It has no services, so only the handler that awaits can have effects.</summary>
internal class Logbook : Aggregate<Pages>
{
    public Logbook()
        : base(new Pages([]))
    {
        Handle<Write>((_, write) => Store(new Written(write.Line)));
        HandleAsync<WriteChecked>(async (_, write, _) =>
        {
            await Services[write.Service](write.Line);
            return Store(new Written(write.Line));
        });
        Handle<Forward>((_, forward) =>
            Send(Recipient.Entity("log", forward.To), new Forwarded(forward.Line)));
        Handle<Remind>((_, remind) => ScheduleReminder("soon", remind, TimeSpan.Zero));
        HandleMessage<Remind>((_, due) => Services[due.Service](due.Line).IsFaulted
            ? throw new IOException("The service is down.")
            : Store(new Written(due.Line)));
        HandleQuery<GetLines, ImmutableList<string>>((pages, _) => pages.Lines);
        HandleMessage<Forwarded>((_, forwarded) => Store(new Written(forwarded.Line)));
    }

    public static ConcurrentDictionary<Guid, Func<string, Task>> Services { get; } = new();

    protected override Pages Apply(Pages state, object stored) =>
        new(state.Lines.Add(((Written)stored).Line));
}

internal sealed class LogbookWithServices : Logbook
{
    public LogbookWithServices(IServiceProvider services) => ArgumentNullException.ThrowIfNull(services);
}
