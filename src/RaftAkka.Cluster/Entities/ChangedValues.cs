using System.Reflection;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Serialization;
using Newtonsoft.Json.Serialization;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Reads a value back, and finds what Akka's JSON, or Akka's format of exceptions, has changed in it. Typed
/// values check themselves, and a serializer that the application has chosen decides what a value is.
/// </summary>
/// <param name="system">The application's actor system.</param>
/// <param name="shapeOf">Says which members count.</param>
internal sealed class ChangedValues(ExtendedActorSystem system, Func<Type, Shape> shapeOf)
{
    public const string Cure = "Use typed values for its assembly, or a record of your own.";

    /// <summary>
    /// Gets a type and its member that Json.NET leaves out as the type declares, which is then no change.
    /// Null if that counts as a change, too.
    /// </summary>
    public Action<Type, string>? OnLeftOut { get; init; }

    /// <summary>The application's value within Akka's envelopes.</summary>
    public static object ContentOf(object value) => value switch
    {
        ShardingEnvelope { Message: { } message } => ContentOf(message),
        Status.Success { Status: { } status } => ContentOf(status),
        Status.Failure { Cause: { } cause } => cause,
        _ => value,
    };

    /// <returns>Sentences that name the member and a cure; null if no change is proven.</returns>
    public string? Find(object value, Serializer serializer, byte[] bytes)
    {
        var content = ContentOf(value);
        if (content is EntityException) return null;
        if (value is Status.Failure { Cause: { } cause }) return InException(cause, value, serializer, bytes);
        if (ReferenceEquals(content, value))
            return ReadBackCheck.AsJson(serializer) is { } json ? InJson(value, json, bytes) : null;

        // An envelope passes its content to the serializer of that.
        return ReadBackCheck.AsJson(system.Serialization.FindSerializerFor(content)) is { } inner
            ? InJson(content, inner, system.Serialization.Serialize(content))
            : null;
    }

    private string? InJson(object value, NewtonSoftJsonSerializer json, byte[] bytes)
    {
        var type = value.GetType();
        object? copy;
        try
        {
            copy = Read(value, json, bytes);
        }
        catch (Exception e) when (e.GetBaseException() is not OutOfMemoryException)
        {
            return JsonReadBack.Explain(json, type, bytes, e).Message;
        }

        if (Compare(type, whole => whole, value, copy, IsOmitted) is not { } loss) return null;
        if (OnLeftOut is null) return Describe(loss);
        if (Compare(type, whole => whole, value, copy, IsOmittedOrLeftOut) is { } other)
            return Describe(other);

        // A getter that Json.NET writes may depend on that member, as a result's IsError does on its error.
        if (!HasSameJson(copy, json, bytes)) return Describe(loss);

        OnLeftOut(type, loss.PathFrom(type));
        return null;

        string Describe(Loss lost) => $"Akka's JSON changes {lost.PathFrom(type)}. {Cure}";

        bool IsOmittedOrLeftOut(Slot member) => IsOmitted(member) || IsLeftOut(member, json);
    }

    private bool HasSameJson(object? copy, Serializer json, byte[] bytes)
    {
        try
        {
            return Serialization.WithTransport(system, copy, json.ToBinary).AsSpan().SequenceEqual(bytes);
        }
        catch (Newtonsoft.Json.JsonException)
        {
            return false;   // A getter needs the member.
        }
    }

    // A type that opts in has chosen its members. Of another type, a private field may be the whole value.
    private static bool IsLeftOut(Slot member, NewtonSoftJsonSerializer json)
    {
        if (member.Field?.DeclaringType is not { } owner
            || json.Settings.ContractResolver?.ResolveContract(owner) is not JsonObjectContract contract
            || contract.Properties.Any(one => !one.Ignored && one.UnderlyingName == member.Name))
            return false;

        return contract.MemberSerialization == Newtonsoft.Json.MemberSerialization.OptIn
            || !member.Field.IsPrivate || owner.GetProperty(member.Name, Types.Own) is not null;
    }

    // The text and the stack are no reason to refuse one: Akka repeats a part of some texts.
    private string? InException(Exception cause, object failure, Serializer serializer, byte[] bytes)
    {
        var type = cause.GetType();
        var lost = ReadCause(failure, serializer, bytes) is { } copy && copy.GetType() == type
            ? FindChangedProperty(cause, copy)
            : $"a {type.Display()}";
        return lost is null
            ? null
            : $"Akka cannot send {lost}. Call RefuseCommand, or answer with a record. The exception says: "
                + FailureAnswers.Reason(cause);
    }

    private Exception? ReadCause(object failure, Serializer serializer, byte[] bytes)
    {
        try
        {
            return (Read(failure, serializer, bytes) as Status.Failure)?.Cause;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;   // The other node could not read it either.
        }
    }

    private string? FindChangedProperty(Exception cause, Exception copy)
    {
        var changed = cause.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(one => one.GetMethod?.GetBaseDefinition().DeclaringType?.IsOfDotNet() == false)
            .FirstOrDefault(one => Compare(one.PropertyType, one.GetValue, cause, copy, IsOmitted) is { });
        return changed is null ? null : $"{cause.GetType().Display()}.{changed.Name}";
    }

    private Loss? Compare(
        Type type, Func<object?, object?> partOf, object value, object? copy, Func<Slot, bool> isOmitted)
    {
        try
        {
            return ValueDiff.AfterAkka(partOf(value), partOf(copy), shapeOf(type), isOmitted);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;   // A value that is too deep, or whose getter throws, proves nothing.
        }
    }

    private static bool IsOmitted(Slot member) =>
        member.IsCache || IgnoredMembers.IsMarked(member.Field)
        || IgnoredMembers.IsMarked(member.Json?.AttributeProvider);

    private object? Read(object value, Serializer serializer, byte[] bytes) => system.Serialization
        .Deserialize(bytes, serializer.Identifier, Serialization.ManifestFor(serializer, value) ?? "");
}
