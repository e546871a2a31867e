using System.Reflection;
using Akka.Actor;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Views;

/// <summary>
/// Finds code that makes a view's handler write different rows on each instance, or in each build.
/// </summary>
internal static class VaryingHandler
{
    public static IEnumerable<string> MistakesOf(Type handler, Type context, ExtendedActorSystem system)
    {
        if (handler.IsInterface) return [];   // Only the application's services know its class.

        var typed = TypedValueSerializer.Of(system)?.Names.Options.Assemblies ?? [];
        var code = new ReplayedCode(handler, [context.Assembly, .. typed]);
        var methods = handler.GetInterfaces()
            .Where(one => one.IsMadeFrom(
                typeof(IViewHandler<>), typeof(IBatchViewHandler<>), typeof(IErasingViewHandler<>)))
            .SelectMany(one => handler.GetInterfaceMap(one).TargetMethods).OfType<MethodBase>().ToList();
        string?[] mistakes =
        [
            code.FindVaryingValue(methods, "Take the value from the event or its envelope."),
            code.FindMisreadText(methods),
            ChangedFields.FindIn(
                code, methods, "The handler lacks that data after a restart or a failure. Keep it in a row."),
        ];
        return mistakes.OfType<string>();
    }
}
