using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>What each way of hosting makes of a text as its backup target.</summary>
[Needs(Need.Machine)]
public sealed class TargetSettingTests : IDisposable
{
    private static readonly string[] Sources = ["code", "config", "hocon", "file"];

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("off"), InlineData("OFF"), InlineData("False"), InlineData("no")]
    public void Off_means_no_backups_in_every_source(string text) =>
        Assert.All(InEverySource(text), plan => Assert.Empty(TargetsOf(plan)));

    [Theory]
    [InlineData("code: BackupTarget=off | config: BackupTarget=weaker")]
    [InlineData("config: BackupTarget=off | file: backup.target = weaker")]
    [InlineData("config: BackupTarget=weaker | config: BackupTarget=off")]
    [InlineData("config: BackupTarget=off | hocon: backup.target = weaker")]
    public void Off_takes_precedence_over_a_weaker_target(string inputs) =>
        Assert.All(Plans(inputs), plan => Assert.Empty(TargetsOf(plan)));

    [Theory]
    [InlineData("s3:/bucket/orders"), InlineData("s3:bucket"), InlineData("S3:/bucket")]
    [InlineData("s3//bucket"), InlineData("s3 ://bucket")]
    [InlineData(@"s3:\\bucket"), InlineData("s3;//bucket"), InlineData("s3 bucket")]
    [InlineData("arn:aws:s3:::bucket"), InlineData("S3://bucket"), InlineData("gs://bucket")]
    [InlineData("https://bucket.example/x"), InlineData("bucket.s3.eu-west-1.amazonaws.com/orders")]
    [InlineData("file:/backups"), InlineData("nas:/export/backups"), InlineData("user@nas:backups")]
    [InlineData("192.0.2.5:/export"), InlineData("192.0.2.5:9000/bucket"), InlineData("my_nas:/export")]
    [InlineData("[2001:db8::5]:/export")]
    [InlineData("none"), InlineData("None"), InlineData("disabled"), InlineData("on"), InlineData("0")]
    [InlineData("\"s3://bucket\""), InlineData("'off'"), InlineData("backups\""), InlineData("off # for now")]
    [InlineData("$TARGET"), InlineData("${TARGET}"), InlineData("$(TARGET)"), InlineData("%S3_TARGET%")]
    [InlineData("backups-$STAGE"), InlineData("{{ .Values.target }}"), InlineData("<bucket>/orders")]
    public void A_text_that_means_no_folder_is_refused(string text)
    {
        var plans = Plans($"code: BackupTarget={text}").Concat(Plans(InSource("file", text)));

        Assert.All(plans, plan => Assert.Matches("BackupTarget|backup.target", plan.Refusal ?? "accepted"));
    }

    [Theory]
    [InlineData("./off"), InlineData("./s3:/bucket"), InlineData("s3/bucket"), InlineData("offsite")]
    [InlineData("/mnt/My Backups"), InlineData("/mnt/2026-03-01T12:00"), InlineData("/mnt/c$/50%")]
    [InlineData(@"C:\backups"), InlineData("C:/backups"), InlineData(@"\\nas\share$\backups")]
    public void A_path_raises_no_doubt(string text) => Assert.Null(TargetRules.Doubt(text));

    [Theory, InlineData("off"), InlineData("none"), InlineData("s3 bucket")]
    public void A_folder_that_has_backups_under_such_a_name_stays_the_target(string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder["etc"], name)).FullName;
        var group = Directory.CreateDirectory(Path.Combine(folder, "raft")).FullName;
        File.WriteAllText(Path.Combine(group, "backup"), "");

        Assert.All(Plans(InSource("file", name)), plan =>
        {
            Assert.Equal([folder], TargetsOf(plan));
            Assert.Contains(
                plan.All, fact => fact.Value.Contains("already has files", StringComparison.Ordinal));
        });
    }

    private static string InSource(string source, string text) => source is "code" or "config"
        ? $"{source}: BackupTarget={text}"
        : $"{source}: backup.target = {Hocon.HoconWriter.Word(text)}";

    private static List<string> TargetsOf(PlanFacts plan)
    {
        Assert.Null(plan.Refusal);
        return [.. plan.All.Where(fact => fact.Name == "BackupTarget").Select(fact => fact.Value).Distinct()];
    }

    private IEnumerable<PlanFacts> InEverySource(string text) =>
        Sources.SelectMany(source => Plans(InSource(source, text)));

    private List<PlanFacts> Plans(string inputs)
    {
        var ways = HostingWays.All
            .Where(way => way.HasServer && way.Takes(new(inputs, _folder.Path))).ToList();
        Assert.NotEmpty(ways);
        return ways.ConvertAll(way => way.Plan(new($"{way.Least} | {inputs}", _folder.Path)));
    }
}
