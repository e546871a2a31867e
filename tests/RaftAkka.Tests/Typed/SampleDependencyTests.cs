using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>Samples whose meaning depends on a static instance.</summary>
public sealed class SampleDependencyTests : IDisposable
{
    private static readonly Claims.Charged Charged = new(Claims.Money.LateFee);
    private static readonly LaterClaims.Charged ChargedLater = new(LaterClaims.Money.LateFee);

    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-samples-").FullName;
    private readonly TypedRelease _first = new(typeof(Claims));
    private readonly TypedRelease _later = new(typeof(LaterClaims));

    public void Dispose()
    {
        _first.Dispose();
        _later.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void A_static_instance_whose_fields_have_changed_is_reported()
    {
        Assert.Contains("the file is new", FailureOf(new Claims.Box<object>(Charged), _first));
        Assert.Empty(Check(new Claims.Box<object>(Charged), _first));

        Assert.Contains(
            """Money.LateFee is { Amount: "8" }, but was { Amount: "5" }""",
            FailureOf(new LaterClaims.Box<object>(ChargedLater), _later));
    }

    [Fact]
    public void A_sample_of_release_050_passes_and_is_checked_from_then_on()
    {
        var old = StoredEvent.OfRelease050["Charged"];
        new SampleFile(TypedValueSerializer.Id, old.Manifest, old.Text)
            .Save(SampleFile.PathOf(_directory, "sample"));
        Assert.Equal(old, _first.Write(Charged));

        Assert.Contains("sample.statics", Assert.Single(Check(Charged, _first)));
        Assert.Contains("sample.statics now. Commit it.", Assert.Single(_first.Warnings));

        Assert.Contains("Money.LateFee", FailureOf(ChargedLater, _later));
    }

    private IReadOnlyList<string> Check(object value, TypedRelease release)
    {
        var samples = new StoredSamples(_directory).Add("sample", value);
        samples.Check(release.System, value.GetType());
        return samples.Warnings;
    }

    private string FailureOf(object value, TypedRelease release) =>
        Assert.Throws<StoredSamplesException>(() => Check(value, release)).Message;
}
