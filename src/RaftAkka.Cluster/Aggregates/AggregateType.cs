using System.Collections.Frozen;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>An object of the user's class, with the scope of its services if it has any.</summary>
internal readonly record struct ScopedAggregate(Aggregate Aggregate, AsyncServiceScope? Scope)
{
    // Dispose the aggregate explicitly, because a scope disposes only the objects that it created.
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (Aggregate is IAsyncDisposable later) await later.DisposeAsync().ConfigureAwait(false);
            else (Aggregate as IDisposable)?.Dispose();
        }
        finally
        {
            if (Scope is { } scope) await scope.DisposeAsync().ConfigureAwait(false);
        }
    }
}

/// <summary>One class of aggregates, as the application has added it. Thread-safe.</summary>
internal sealed class AggregateType
{
    /// <summary>
    /// Small enough that a message's key fits even with the longest prefix and every character escaped.
    /// </summary>
    public const int IdBytesMax = 256;

    public const int NameBytesMax = 64;

    private readonly ObjectFactory _factory;
    private readonly IServiceProvider _services;

    /// <summary>Creates one object, so that a mistake in the class fails the application's start.</summary>
    /// <param name="type">The class.</param>
    /// <param name="name">The name under which the class is registered.</param>
    /// <param name="options">Its options.</param>
    /// <param name="services">The application's services.</param>
    /// <param name="prefixes">The id prefixes of all aggregate classes in the application.</param>
    public AggregateType(
        Type type, string name, AggregateOptions options, IServiceProvider services,
        IEnumerable<string>? prefixes = null)
    {
        (Class, Name, Options, _services) = (type, name, options, services);
        Naming = new AggregateNaming(options.IdPrefix, options.Region).Among(prefixes ?? []);
        _factory = ActivatorUtilities.CreateFactory(type, []);
        HasServices = type.GetConstructors().Any(constructor => constructor.GetParameters() is not []);

        var sample = Sample();
        (State, SampleState) = (sample.StateType, sample.InitialState);
        Label = StateShape.LabelOf(State, sample.Version);
        MessagesAfterErase = sample.AfterErase;
        IsAsyncByInput =
            sample.Handlers.All.ToFrozenDictionary(one => one.Key, one => one.Value.IsAsync);
        var unhandled =
            options.Paces.Keys.Where(one => !IsAsyncByInput.ContainsKey((InputKind.Message, one)));
        SettingRules.Require(
            $"The limits of the aggregate '{name}'",
            [.. unhandled.Select(message => Handlers.DescribeMissing(type, InputKind.Message, message))]);
    }

    public Type Class { get; }

    public string Name { get; }

    public AggregateOptions Options { get; }

    public Type State { get; }

    /// <summary>
    /// An initial state, used only for checks. It is never given to an id, because ids must not share
    /// objects.
    /// </summary>
    public object SampleState { get; }

    public SnapshotLabel Label { get; }

    public ErasedIdMessages MessagesAfterErase { get; }

    /// <summary>
    /// Whether the constructor injects services, which even a synchronous handler may then call.
    /// </summary>
    public bool HasServices { get; }

    /// <summary>Whether each handler is asynchronous. Every handler has an entry.</summary>
    public FrozenDictionary<(InputKind Kind, Type Input), bool> IsAsyncByInput { get; }

    /// <summary>Whether any handler of a message is asynchronous.</summary>
    public bool HasAsyncMessages =>
        IsAsyncByInput.Any(one => one is { Key.Kind: InputKind.Message, Value: true });

    public AggregateNaming Naming { get; }

    /// <exception cref="ArgumentException">No aggregate can have the id.</exception>
    public static void RequireValidId(string id)
    {
        if (Packer.Name(id, "id", IdBytesMax) is [])
            throw new ArgumentException("The id is empty. Give it a text.");
    }

    /// <exception cref="ArgumentException">No aggregate of this class can have the id.</exception>
    public void RequireId(string id)
    {
        RequireValidId(id);
        if (Naming.FindLongerPrefix(id) is { } longer)
            throw new ArgumentException(
                $"Its persistence id \"{MessageText.Line(PersistenceIdOf(id))}\" belongs to the class of "
                + $"aggregates with the longer prefix '{longer}'. Call that class, or choose another id.");
    }

    public string PersistenceIdOf(string id) => Options.IdPrefix + id;

    public Recipient RecipientOf(string id) => Recipient.Entity(Options.Region, id);

    /// <summary>Describes one aggregate for message text, as in <c>wallet "ann"</c>.</summary>
    public string Describe(string id) => $"{Name} \"{MessageText.Line(id)}\"";

    public bool IsAsync(InputKind kind, Type? input) =>
        input is not null && IsAsyncByInput.GetValueOrDefault((kind, input));

    /// <exception cref="ArgumentException">The class has no such handler.</exception>
    public void RequireHandler(InputKind kind, Type input)
    {
        if (!IsAsyncByInput.ContainsKey((kind, input)))
            throw new ArgumentException(Handlers.DescribeMissing(Class, kind, input));
    }

    /// <summary>Creates an object for the startup checks. Its services are already disposed.</summary>
    public Aggregate Sample()
    {
        var sample = CreateAsync().AsTask().GetAwaiter().GetResult();
        sample.DisposeAsync().AsTask().GetAwaiter().GetResult();
        return sample.Aggregate;
    }

    public async ValueTask<ScopedAggregate> CreateAsync()
    {
        if (!HasServices) return new((Aggregate)_factory(_services, null), Scope: null);

        var scope = _services.CreateAsyncScope();
        try
        {
            return new((Aggregate)_factory(scope.ServiceProvider, null), scope);
        }
        catch
        {
            await scope.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
