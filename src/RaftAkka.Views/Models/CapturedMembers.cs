using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftAkka.Views.Models;

/// <summary>
/// Says which captured objects belong to the model with their members. Any other may hold the state of a
/// process, such as the random IV of a cipher, and would build the view again at each start.
/// </summary>
internal static class CapturedMembers
{
    private static readonly Assembly[] JsonLibraries =
        [typeof(JsonSerializerOptions).Assembly, typeof(Newtonsoft.Json.JsonSerializerSettings).Assembly];

    /// <summary>Whether a type's members count: it is a tuple or a closure, or sets up JSON.</summary>
    public static bool CountIn(Type type) => IsPair(type) || type.IsAssignableTo(typeof(ITuple))
        || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) || SetsUpJson(type);

    /// <summary>Whether a type is the item of a dictionary.</summary>
    public static bool IsPair(Type type) => type == typeof(DictionaryEntry)
        || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>));

    // The application's own JSON converter or naming policy is a part of the options.
    private static bool SetsUpJson(Type? type) =>
        type is not null && (JsonLibraries.Contains(type.Assembly) || SetsUpJson(type.BaseType));
}
