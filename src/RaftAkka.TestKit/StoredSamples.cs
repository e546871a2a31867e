using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.TestKit;

/// <summary>
/// Checks that the current classes can read what earlier releases stored. Each sample consists of a value in
/// your test, and a file with that value as it was serialized when you added it. Commit the files unchanged.
/// </summary>
public sealed class StoredSamples
{
    private readonly string _directory;
    private readonly OrderedDictionary<string, object> _values = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<string> _warnings = [];

    /// <param name="directory">
    /// The folder for the sample files, which must hold nothing else. A relative path is resolved against the
    /// caller's source file.
    /// </param>
    /// <param name="callerPath">The compiler sets it.</param>
    /// <exception cref="DirectoryNotFoundException">
    /// Neither the source file nor the folder is found.
    /// </exception>
    public StoredSamples(string directory, [CallerFilePath] string callerPath = "")
    {
        ArgumentException.ThrowIfNullOrEmpty(directory);
        _directory = SampleFile.FindDirectory(directory, callerPath);
    }

    /// <summary>
    /// The warnings of the last <see cref="Check"/>, for example that it wrote a new file of static
    /// instances. Each begins with its sample's name. The check also logs them in its actor system.
    /// </summary>
    public IReadOnlyList<string> Warnings => [.. _warnings];

    /// <summary>Adds a sample.</summary>
    /// <param name="name">Its file's name without <c>.json</c>: letters, digits, '.', '-' and '_'.</param>
    /// <param name="value">
    /// The value that the file must deserialize to. Avoid default values in its members.
    /// </param>
    /// <exception cref="ArgumentException">The name is invalid, or another sample has it.</exception>
    public StoredSamples Add(string name, object value)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(value);
        if (!name.All(one => char.IsLetterOrDigit(one) || one is '.' or '-' or '_'))
            throw new ArgumentException(
                $"Invalid name '{name}' of a sample. Expected letters, digits, '.', '-' or '_'.",
                nameof(name));

        return _values.TryAdd(name, value)
            ? this
            : throw new ArgumentException($"Two samples have the name '{name}'.", nameof(name));
    }

    /// <summary>
    /// Deserializes each file, and compares all fields with the sample's value. For a new sample, writes the
    /// file and fails once, so that a build cannot pass with a file that was never committed. A second file
    /// records the fields of the static instances in a sample, and the check also fails if those change.
    /// </summary>
    /// <param name="system">
    /// An actor system with the application's serializers and its event mender (upcaster). The mender gets an
    /// unreadable file as event 1, with the sample's name as the persistence id. If the mender returns null
    /// for a file, that file needs no value in the test.
    /// </param>
    /// <param name="storedTypes">
    /// The types of events, snapshots and reminders. Each of their classes needs a sample. Subtypes are
    /// found in the assemblies of these types and of the samples.
    /// </param>
    /// <exception cref="StoredSamplesException">It lists all samples that fail or are missing.</exception>
    public void Check(ActorSystem system, params Type[] storedTypes)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(storedTypes);
        if (storedTypes is [] || storedTypes.Any(type => type is null))
            throw new ArgumentException(
                "Name the types that need samples, such as the base type of your events.",
                nameof(storedTypes));

        var extended = (ExtendedActorSystem)system;
        _warnings.Clear();
        List<string> problems =
        [
            .. _values.Select(sample => ProblemOf(sample.Key, sample.Value, extended)).OfType<string>(),
            .. SampleFile.NamesIn(_directory)
                .Where(name => !_values.ContainsKey(name) && !IsDropped(name, extended))
                .Select(name =>
                    $"{name}: the file has no value in the test. Add its value. Delete the file only if no "
                    + "journal or backup has such data."),
            .. ClassesOf(storedTypes).Where(type => !HasSample(type)).Select(type =>
                $"{type.Display()} has no sample. Add one, and run the test."),
        ];
        foreach (var text in _warnings)
            system.Log.Warning(LogId.TypeChanged, "raft {0}: stored sample {1}", system.Name, text);
        if (problems.Count > 0) throw new StoredSamplesException(_directory, problems, _warnings);
    }

    private IEnumerable<Type> ClassesOf(Type[] storedTypes) => storedTypes
        .Concat(_values.Values.Select(value => value.GetType())).Where(type => !type.IsOfDotNet())
        .Select(type => type.Assembly).Distinct().SelectMany(DerivedTypes.TypesOf).Concat(storedTypes)
        .Where(type => !type.IsAbstract && storedTypes.Any(type.IsAssignableTo)).Distinct();

    private bool HasSample(Type type) =>
        _values.Values.Any(value => value.GetType() == type || value.GetType().IsMadeFrom(type));

    private string? ProblemOf(string name, object value, ExtendedActorSystem system)
    {
        // Sample names are case-insensitive, but some file systems are case-sensitive.
        var stored = SampleFile.NamesIn(_directory)
            .FirstOrDefault(one => one.Equals(name, StringComparison.OrdinalIgnoreCase));
        var path = SampleFile.PathOf(_directory, stored ?? name);
        var isNew = !File.Exists(path);
        try
        {
            var file = isNew ? SampleFile.Of(value, system) : SampleFile.Load(path);
            var read = isNew ? file.Read(system) : file.ReadOrMend(name, system);
            if (read is null && !isNew)
            {
                return $"{name}: the event mender returns no event for the file. If that is right, keep the "
                    + "file, and remove its value from the test.";
            }

            if (DifferenceOf(value, read, system) is { } member)
            {
                return $"{name}: {member} does not read as it was written. Expected {value}, but read "
                    + $"{read}. {(isNew ? "No file was written" : "Undo the change, or correct the test")}.";
            }

            var typed = TypedValueSerializer.Of(system);
            var isTyped = file.Serializer == TypedValueSerializer.Id && typed is not null;
            var statics = new SampleStatics(path, isTyped ? PartsOf(read!, typed!) : []);
            if (!isNew) return ProblemOf(name, statics);

            file.Save(path);
            if (!statics.IsEmpty) statics.Save();
            return $"{name}: the file is new, and was written now. Commit it, and run the test again.";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var failure = isNew ? "the value cannot be stored" : "the file cannot be read";
            return $"{name}: {failure}: {e.Message}";
        }
    }

    private string? ProblemOf(string name, SampleStatics statics)
    {
        if (statics.IsEmpty) return null;
        if (statics.IsSaved) return statics.FindChange() is { } change ? $"{name}: {change}" : null;

        // Release 0.5.0 wrote no such file, and its samples must still pass.
        try
        {
            statics.Save();
            _warnings.Add($"{name}: its static instances were written to {statics.FileName} now. Commit it.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _warnings.Add($"{name}: its static instances are not checked, for lack of a file: {e.Message}");
        }

        return null;
    }

    private static IEnumerable<ValuePart> PartsOf(object value, TypedValueSerializer typed) =>
        TypedValuesIn(value, typed).SelectMany(one => OwnPartsOf(one, typed));

    // The value itself, and the values in its members of type object, which are serialized separately.
    private static IEnumerable<object> TypedValuesIn(object value, TypedValueSerializer typed) => Types.Walk(
        [value],
        one => OwnPartsOf(one, typed).Where(at => at.Shape.Type == typeof(object)).Select(at => at.Value),
        Types.ByReference);

    private static IEnumerable<ValuePart> OwnPartsOf(object value, TypedValueSerializer typed) =>
        typed.Names.Of(value.GetType()) is not null && ValuePart.Of(value, typed.ShapeOf(value)) is { } whole
            ? whole.Walk()
            : [];

    private bool IsDropped(string name, ExtendedActorSystem system)
    {
        try
        {
            return SampleFile.Load(SampleFile.PathOf(_directory, name)).ReadOrMend(name, system) is null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }

    // Compares fewer fields for other serializers, which may deliberately skip a private field such as a
    // cache.
    private static string? DifferenceOf(object value, object? read, ExtendedActorSystem system)
    {
        var shape = system.Serialization.FindSerializerFor(value) is TypedValueSerializer typed
            ? typed.ShapeOf(value)
            : ShapeCatalog.Foreign.Of(value.GetType());
        return shape.Type.IsInstanceOfType(read)
            ? ValueDiff.AfterStoring(value, read, shape)?.PathFrom(shape.Type)
            : shape.Type.Display();
    }
}

/// <summary>
/// Thrown if samples are missing, or no longer deserialize to the values that were written.
/// </summary>
public sealed class StoredSamplesException : Exception
{
    internal StoredSamplesException(
        string directory, IReadOnlyList<string> problems, IReadOnlyList<string> warnings)
        : base($"The samples in {directory} do not pass:\n- {string.Join("\n- ", problems)}"
            + string.Concat(warnings.Select(text => $"\nWarning for {text}"))) =>
        Problems = problems;

    /// <summary>
    /// One message per failed sample or class, beginning with the sample's or class's name.
    /// </summary>
    public IReadOnlyList<string> Problems { get; }
}
