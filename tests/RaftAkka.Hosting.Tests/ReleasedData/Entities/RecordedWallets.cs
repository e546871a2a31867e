using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Compatibility;
using RaftAkka.TestKit;
using RaftAkka.Typed;
using Upgrade;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>A copy of the journal that <c>Wallets</c> of the writer has filled with 0.8.0.</summary>
/// <param name="serializer">The entities' serializer: "typed" or "json".</param>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class RecordedWallets(string serializer) : IDisposable
{
    /// <summary>When the recorded reminders are due. The recorded messages are due long before.</summary>
    public static readonly DateTimeOffset Due = new(2070, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public Fixture Fixture { get; } = new("513d23fc", $"journal-entities-{serializer}");

    /// <summary>A stored class that the application has deleted; null for none.</summary>
    public Type? Deleted { get; set; }

    private TypedValueOptions Values => new(typeof(Wallet).Assembly)
    {
        Includes = type => type != Deleted && !type.IsNested
            && (type.Namespace == typeof(Wallet).Namespace || type.Namespace == typeof(Items).Namespace),
    };

    /// <summary>Starts an application on the journal. Its reminders have the test kit's time.</summary>
    public Task<AggregateInstance> StartAsync(Action<IServiceCollection> add) => AggregateInstance.StartAsync(
        Path.Combine(Fixture.Root, "n1"), Values, add, akka => akka.WithExtension<JournalTestKitProvider>());

    public static Task AdvanceAsync(AggregateInstance application, DateTimeOffset to)
    {
        var kit = JournalTestKit.Get(application.System);
        return kit.AdvanceAsync(to - kit.Now);
    }

    public void Dispose() => Fixture.Dispose();
}
