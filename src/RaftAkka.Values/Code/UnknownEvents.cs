using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>
/// Finds code that uses an event without naming its class, as a view does that stores each event as JSON. The
/// result then depends on classes that no instruction mentions.
/// </summary>
/// <remarks>
/// Any value of type <c>object</c> may be an event. So the analysis follows each parameter, field and return
/// value of that type through the application's code.
/// </remarks>
internal static class UnknownEvents
{
    private const string Envelope = "Akka.Persistence.Query.EventEnvelope";

    public static bool AreUsedIn(MethodBase method, ValueFlow flow, ApplicationBuild build)
    {
        return method.Name != nameof(Equals) && flow.Body.Exists(source => ResultOf(source) switch
        {
            { FullName: "System.Object" } =>
                flow.UsesOf(source).Any(use => !KeepsTrack(use, build) && IsKept(use)),
            { FullName: Envelope } => flow.UsesOf(source).Any(use => Formats(use) && IsKept(use)),
            _ => false,
        });

        // The message of an exception never ends up in a state or a row.
        bool IsKept(ValueUse use) => !flow.LeadsToThrow(use.Instruction);
    }

    private static Type? ResultOf(Instruction one) => one switch
    {
        { Called: MethodInfo called } => called.ReturnType,
        { Code.Name: ['l', 'd', ..], Parameter: { } parameter } => parameter.ParameterType,
        { Code.Name: "ldfld", Member: FieldInfo field } => field.FieldType,
        _ => null,
    };

    private static bool Formats(ValueUse use) => use.Instruction.Called is { } called
        && (called.Name is "ToString" or "AppendFormatted"
            || called.Name.StartsWith("Serialize", StringComparison.Ordinal));

    private static bool KeepsTrack(ValueUse use, ApplicationBuild build) => use.Instruction switch
    {
        _ when use.IsTest => true,
        { Code.Name: "ret" or "starg" or "starg.s" } => true,

        // A cast to a .NET interface loses track of the class: any class may implement the interface, and
        // CodeWalk does not search for those implementations.
        { Code.Name: "isinst" or "castclass" or "unbox.any" or "unbox", Member: Type type } =>
            type.IsSealed || type.IsGenericParameter || !ApplicationBuild.IsOfPlatform(type)
                || type.IsAssignableTo(typeof(Exception)),
        { Member: FieldInfo { DeclaringType: { } owner } } when use.Instruction.Code == OpCodes.Stfld =>
            owner.IsClosure() && ((FieldInfo)use.Instruction.Member).AsDeclared().FieldType == typeof(object),

        // An event adapter uses this namespace's types only to pass its events on.
        { Called.DeclaringType.Namespace: "Akka.Persistence.Journal" } => true,
        { Called: { } called } => build.IsOwn(called.DeclaringType) && use.Parameter is { Position: var at }
            && called.AsDeclared().GetParameters()[at].ParameterType == typeof(object),
        _ => false,
    };
}
