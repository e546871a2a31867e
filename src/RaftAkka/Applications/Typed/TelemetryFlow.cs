using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Follows a value through one method and the helpers that it is passed to, to learn whether it only reaches
/// logs, metrics and traces. The value escapes if it is returned, is stored in an object, or decides a
/// branch.
/// </summary>
/// <param name="body">The method's instructions.</param>
/// <param name="read">Returns the instructions of a helper.</param>
/// <param name="depth">The number of calls that have passed the value on.</param>
internal sealed class TelemetryFlow(
    List<Instruction> body, Func<MethodBase, List<Instruction>> read, int depth = 0)
{
    private const int DepthMax = 3;

    // The methods of these types have no side effects: an argument only affects their result.
    [SuppressMessage("ApiDesign", "RS0030", Justification = "It only names the clocks, and reads none.")]
    private static readonly Type[] Calculators =
    [
        typeof(DateTime), typeof(DateTimeOffset), typeof(TimeSpan), typeof(Stopwatch), typeof(TimeProvider),
        typeof(Guid), typeof(Math), typeof(Convert), typeof(string), typeof(object), typeof(Nullable<>),
        typeof(KeyValuePair<,>),
    ];

    private readonly Dictionary<int, Instruction> _steps = body.ToDictionary(step => step.Offset);
    private readonly HashSet<int> _followed = [];

    public static bool IsLogger(Type type) =>
        type.GetInterfaces().Append(type).Any(one => one.Name is "ILogger" or "ILoggingAdapter");

    /// <summary>Whether anything but telemetry may get the result of an instruction.</summary>
    public bool Escapes(Instruction producer) => _followed.Add(producer.Offset)
        && Types.Walk(producer.Next.Select(offset => new Place(offset, Above: 0)), After)
            .Any(place => Takes(place) && EscapesAt(_steps[place.Offset], place.Above));

    private static bool IsTelemetry(MethodBase called) => called.DeclaringType is { } type
        && (type.Namespace == typeof(Meter).Namespace || type == typeof(Activity) || type == typeof(Debug)
            || type == typeof(Trace) || type == typeof(Console) || IsLogger(type)
            || (called is MethodInfo method && method.ReturnType == typeof(void)
                && (ReplayedCode.IsExempt(method)
                    || (method.GetParameters() is [var first, ..] && IsLogger(first.ParameterType)))));

    private static bool Calculates(MethodBase called) => called.DeclaringType is { } type
        && (type.IsPrimitive || Calculators.Contains(type.Definition()))
        && !called.GetParameters().Any(one => one.ParameterType.IsByRef || one.ParameterType.IsByRefLike);

    // The variables of an async method are fields of the compiler's class.
    private static object? VariableOf(Instruction step) => step switch
    {
        { Local: { } index } => index,
        { Method.Name: nameof(IAsyncStateMachine.MoveNext), Member: FieldInfo { Name: ['<', ..] } field }
            when field.DeclaringType == step.Method.DeclaringType => field.Name,
        _ => null,
    };

    private bool Takes(Place place) => _steps[place.Offset] is var step && step.Code != OpCodes.Dup
        && (step.Pops > place.Above || step.Code == OpCodes.Ret);

    private IEnumerable<Place> After(Place place)
    {
        var step = _steps[place.Offset];
        int[] positions = Takes(place) ? []
            : step.Code != OpCodes.Dup ? [place.Above - step.Pops + (step.Pushes ? 1 : 0)]
            : place.Above == 0 ? [0, 1]
            : [place.Above + 1];
        return step.Next.SelectMany(offset => positions.Select(above => new Place(offset, above)));
    }

    private bool EscapesAt(Instruction step, int above)
    {
        if (step.Called is { } called) return EscapesInCall(step, called, above);
        if (step.Code == OpCodes.Pop || step.Code == OpCodes.Initobj) return false;

        // The initializer of an array, as for the arguments of a log line, leaves that array on the stack.
        if (step.Pushes || step.Code == OpCodes.Stelem_Ref) return Escapes(step);

        return VariableOf(step) is not { } variable
            || body.Where(load => load.Pushes && variable.Equals(VariableOf(load))).Any(Escapes);
    }

    private bool EscapesInCall(Instruction step, MethodBase called, int above)
    {
        if (IsTelemetry(called)) return false;
        if (Calculates(called)) return step.Pushes ? Escapes(step) : called.IsConstructor && !IsReceiver();

        if (called.DeclaringType == typeof(DefaultInterpolatedStringHandler))
            return body.Find(later => later.Offset > step.Offset
                && later.Called?.Name is nameof(DefaultInterpolatedStringHandler.ToStringAndClear))
                is not { } text || Escapes(text);

        if (called.IsVirtual || depth == DepthMax || IsReceiver() || read(called) is not [_, ..] helper)
            return true;

        var position = called.GetParameters().Length - 1 - above;
        return helper.Where(load => load.Pushes && load.Parameter?.Position == position)
            .Any(new TelemetryFlow(helper, read, depth + 1).Escapes);

        bool IsReceiver() => above == called.GetParameters().Length;
    }

    // The value's position on the stack before an instruction, with the number of values above it.
    private readonly record struct Place(int Offset, int Above);
}
