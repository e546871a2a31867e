using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Json;
using RaftAkka.Settings;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Deserializes an event, a snapshot or a reminder's message before it is stored. Akka's JSON writes many
/// values that it cannot read, such as a collection expression in a member whose type is an interface. A
/// value is only refused if reading it back fails or changes it. All members are thread-safe.
/// </summary>
/// <param name="system">The application's actor system.</param>
/// <param name="isOn">Returns the value of the journal's <see cref="Setting"/>.</param>
/// <param name="clock">Refills the <see cref="ReadBackBudget"/>.</param>
internal sealed class ReadBackCheck(ExtendedActorSystem system, Func<bool> isOn, TimeProvider clock)
{
    public const string Setting = SettingKeys.ReadBack;

    private const string WayOut =
        "To store such values anyway, set ReadBack to false in the options or the configuration's section, "
        + $"or {Setting} = off in the journal's HOCON.";

    private readonly ReadBackBudget _budget = new(clock);
    private readonly JsonShapes _shapes = new();
    private readonly Lazy<LeftoverTypes?> _leftovers = new(() => LeftoverTypes.Of(system));

    /// <summary>
    /// Checks a value that Akka's JSON has written. Once the budget is spent, only new JSON shapes are
    /// checked.
    /// </summary>
    /// <exception cref="SerializationException">
    /// The check failed. The message names the member, the fix and the setting that disables the check.
    /// </exception>
    public void Check(Serializer serializer, object? value, byte[] bytes)
    {
        if (value is null || AsJson(serializer) is not { } json || !isOn()) return;

        var isAlwaysRead = _leftovers.Value?.Has(value.GetType()) == true || _budget.TrySpend(bytes.Length);
        if (!isAlwaysRead && _shapes.Knows(value.GetType(), bytes)) return;

        try
        {
            RequireSame(json, value, bytes, Read(json, value, bytes));
            if (!isAlwaysRead) _shapes.Learn(value.GetType(), bytes);
        }
        catch (Exception e) when (e.GetBaseException() is OutOfMemoryException)
        {
            // Ignore it: a large snapshot may not fit in memory twice, but a later read may still succeed.
        }
        catch (SerializationException e)
        {
            throw WithWayOut(e);
        }
    }

    /// <summary>Deserializes the bytes of any serializer, regardless of the setting and the budget.</summary>
    /// <exception cref="Exception">They cannot be read.</exception>
    public object? Copy(Serializer serializer, object value, byte[] bytes)
    {
        // The setting does not turn this read off, so its failure does not name the setting.
        var copy = Read(serializer, value, bytes);
        try
        {
            if (AsJson(serializer) is { } json && isOn()) RequireSame(json, value, bytes, copy);
            return copy;
        }
        catch (SerializationException e)
        {
            throw WithWayOut(e);
        }
    }

    private static SerializationException WithWayOut(SerializationException refusal) =>
        new($"{refusal.Message} {WayOut}", refusal.InnerException);

    private object? Read(Serializer serializer, object value, byte[] bytes)
    {
        var json = AsJson(serializer);
        try
        {
            var manifest = Serialization.WithTransport(
                system, (serializer, value), static of => Serialization.ManifestFor(of.serializer, of.value));
            return system.Serialization.Deserialize(bytes, serializer.Identifier, manifest ?? "");
        }
        catch (Exception e) when (json is not null && e.GetBaseException() is not OutOfMemoryException)
        {
            throw JsonReadBack.Explain(json, value.GetType(), bytes, e);
        }
    }

    private void RequireSame(NewtonSoftJsonSerializer json, object value, byte[] bytes, object? copy)
    {
        if (copy is not null) JsonReadBack.RequireElements(json, bytes, copy);
        _leftovers.Value?.RequireSame(value, copy);
        JsonChanges.RequireNone(json, value, copy);
    }

    // Matches the exact type only, because a derived serializer may write a different format.
    private static NewtonSoftJsonSerializer? AsJson(Serializer serializer) =>
        serializer.GetType() == typeof(NewtonSoftJsonSerializer)
            ? (NewtonSoftJsonSerializer)serializer
            : null;
}
