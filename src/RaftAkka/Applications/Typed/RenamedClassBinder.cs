using System.Collections.Concurrent;
using System.Reflection.Metadata;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace RaftAkka.Typed;

/// <summary>
/// Lets Akka's JSON read what it stored before the application had typed values, after a class has been
/// renamed or moved. A class that it does not find by its full name is the one with that stored name.
/// </summary>
internal sealed class RenamedClassBinder(ValueNames names, ISerializationBinder usual) : ISerializationBinder
{
    private readonly ConcurrentDictionary<(string? Assembly, string Name), Type> _renamed = new();

    /// <param name="names">The application's types.</param>
    /// <param name="own">The application's own settings, which apply first; null if it has none.</param>
    public static NewtonSoftJsonSerializerSetup Setup(ValueNames names, NewtonSoftJsonSerializerSetup? own) =>
        NewtonSoftJsonSerializerSetup.Create(settings =>
        {
            own?.ApplySettings(settings);

            // The application's own binder may reject types on purpose.
            settings.SerializationBinder ??= new RenamedClassBinder(names, new DefaultSerializationBinder());
        });

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName) =>
        usual.BindToName(serializedType, out assemblyName, out typeName);

    public Type BindToType(string? assemblyName, string typeName)
    {
        if (_renamed.TryGetValue((assemblyName, typeName), out var known)) return known;

        try
        {
            return usual.BindToType(assemblyName, typeName);
        }
        catch (Exception e) when (e is JsonSerializationException or IOException)
        {
            var full = assemblyName is null ? typeName : $"{typeName}, {assemblyName}";
            if (!TypeName.TryParse(full, out var parsed) || Find(parsed) is not { } renamed) throw;

            return _renamed[(assemblyName, typeName)] = renamed;
        }
    }

    private Type? Find(TypeName name)
    {
        if (name.IsSZArray) return Find(name.GetElementType())?.MakeArrayType();
        if (!name.IsConstructedGenericType)
        {
            return Type.GetType(name.AssemblyQualifiedName, throwOnError: false)
                ?? names.FindRenamed(name.FullName);
        }

        var arguments = name.GetGenericArguments().Select(Find).ToArray();
        return arguments.Contains(null) ? null
            : Find(name.GetGenericTypeDefinition())?.MakeGenericType(arguments!);
    }
}
