using System.Reflection;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Persistence.Journal;
using Akka.Serialization;
using RaftAkka.Typed.Code;

namespace RaftAkka.Persistence.Calls;

/// <summary>The application's code that turns stored bytes into events.</summary>
/// <param name="payloads">Provides the serializers, the converters and the upcaster.</param>
/// <param name="journal">The section of the journal's plugin, with its event adapters.</param>
/// <param name="entry">The entry assembly; null if unknown.</param>
internal sealed class ReadingCode(Payloads payloads, Config journal, Assembly? entry)
{
    // These methods only write, so changing them does not affect how stored data is read.
    private static readonly string[] Writers =
        ["ToJournal", "Manifest", "ToBinary", "get_IncludeManifest", "WriteJson", "BindToName"];

    /// <summary>
    /// The roots of the code hash that all aggregates and views share. The caller adds its own.
    /// </summary>
    public CodeRoots NewRoots()
    {
        var roots = new CodeRoots { Upcaster = payloads.Mender };
        if (entry is not null) roots.Assemblies.Add(entry);
        if (payloads.TypedValues?.Names is { Options: var options } names)
        {
            roots.Assemblies.AddRange(options.Assemblies);
            roots.IsTypedValue = names.OwnTypes.Contains;
            foreach (var converter in options.Converters.Concat(options.ReadOnlyConverters))
                roots.Add(new Service(converter.GetType(), Creator.Program));
        }

        AddSerializers(roots);
        AddPartsOfJson(roots);
        AddAdapters(roots);
        return roots;
    }

    // A name may contain an assembly version, so the resolved type is hashed instead of the name.
    private static Type? Find(string name) => Type.GetType(name, throwOnError: false);

    private static IEnumerable<KeyValuePair<string, HoconValue>> EntriesOf(
        Config config, string section) => config.HasPath(section)
        ? config.GetConfig(section).AsEnumerable().OrderBy(one => one.Key, StringComparer.Ordinal)
        : [];

    private void AddSerializers(CodeRoots roots)
    {
        var settings = payloads.System.Settings;
        var named = EntriesOf(settings.Config, "akka.actor.serializers")
            .Select(one => Find(one.Value.GetString())).OfType<Type>()
            .Select(type => new Service(type, Creator.Container));
        var made = settings.Setup.Get<SerializationSetup>().GetOrElse(null!)
            ?.CreateSerializers(payloads.System)
            .Select(one => new Service(one.Serializer.GetType(), Creator.Program))
            .OrderBy(one => one.Class.FullName, StringComparer.Ordinal);
        foreach (var serializer in named.Concat(made ?? Enumerable.Empty<Service>()))
            if (!ApplicationBuild.IsOfPlatform(serializer.Class))
                roots.Add(serializer with { Ignored = Writers });
    }

    // Akka has collected these JSON settings from its HOCON and its setup. The contract resolver is left out,
    // because Akka always replaces it with its own.
    private void AddPartsOfJson(CodeRoots roots)
    {
        if (payloads.JsonSettings is not { } json) return;

        object?[] parts = [.. json.Converters, json.SerializationBinder, json.EqualityComparer];
        foreach (var type in parts.OfType<object>().Select(part => part.GetType()))
        {
            // Hash only the name of a Json.NET converter. Akka adds one itself, and that library's version
            // must not affect the hash.
            if (type.Assembly == json.GetType().Assembly) roots.Settings.Add(CodeText.NameOf(type));
            else if (!ApplicationBuild.IsOfPlatform(type))
                roots.Add(new Service(type, Creator.Program) { Ignored = Writers });
        }

        foreach (var call in new Delegate?[] { json.Error, json.ReferenceResolverProvider }) roots.Add(call);
    }

    private void AddAdapters(CodeRoots roots)
    {
        var readers = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (name, value) in EntriesOf(journal, "event-adapters"))
        {
            if (Find(value.GetString()) is not { } type || !type.IsAssignableTo(typeof(IReadEventAdapter)))
                continue;

            readers.Add(name);
            roots.Settings.Add($"{name} = {CodeText.NameOf(type)}");
            roots.Add(new Service(type, Creator.Container) { Ignored = Writers });
        }

        // A binding without a reading adapter can hide a base class's binding. So if any adapter reads, all
        // bindings are hashed.
        if (readers.Count == 0) return;

        foreach (var (name, value) in EntriesOf(journal, "event-adapter-bindings"))
        {
            if (Find(name) is not { } bound) continue;

            var adapters = value.IsArray() ? value.GetStringList() : [value.GetString()];
            roots.Settings.Add($"{CodeText.NameOf(bound)} = {string.Join(',', adapters)}");
            if (readers.Overlaps(adapters)) roots.Members.Add(bound);
        }
    }
}
