using RaftAkka.S3;
using RaftAkka.Targets;

namespace RaftAkka.Processes.S3;

/// <summary>A service that refuses or is busy, and credentials that the SDK cannot get.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Machine)]
public sealed class S3RefusalTests
{
    private const string Location = "s3://backups/shop";

    [SkippableTheory]
    [InlineData(403, "InvalidAccessKeyId", ". Check the credentials, and that they are for this endpoint.")]
    [InlineData(400, "ExpiredToken", ". Renew the credentials.")]
    [InlineData(400, "KMS.DisabledException", ": Its reason. Check the key in KMS, and the rights on it.")]
    [InlineData(500, "InternalError", ": Its reason. Try again later. If it lasts, check the service.")]
    public void An_error_has_its_reason_and_only_the_advice_that_fits(int status, string code, string rest)
    {
        using var bucket = new PlayedBucket(_ => Error(status, code));
        using var target = LoopbackS3.Target(bucket.Port, Location);

        var failure = Assert.Throws<BackupTargetException>(() => target.Get("raft/a", default));

        Assert.EndsWith($"{status} {code}{rest}", failure.Message, StringComparison.Ordinal);
    }

    [SkippableTheory, InlineData(90, true), InlineData(900, false)]
    public void A_restore_outlasts_a_spell_of_503s_within_a_download_unless_it_lasts(int seconds, bool ends)
    {
        var (clock, shown, address) = (new SecondsClock(), new List<string>(), S3Address.Parse(Location)!);
        using var bucket = new PlayedBucket(request =>
            request.IsFirst ? PlayedAnswer.Ok("half rest").WithoutLast(5)
            : (clock.Seconds += 10) < seconds ? Error(503, "SlowDown")
            : PlayedAnswer.Of(206, " rest"));
        using var target = new S3Target(address, new S3Calls(address, () => LoopbackS3.Client(bucket.Port))
        {
            Limits = new SilenceLimits(Patience.Limit),
            Busy = new BusyWait(shown.Add, clock) { Interval = TimeSpan.Zero },
        });

        if (ends) Assert.Equal("half rest"u8.ToArray(), target.Get("raft/a", default));
        else Assert.Throws<BackupTargetException>(() => target.Get("raft/a", default));

        Assert.Contains("repeated for 120 s more", shown[0], StringComparison.Ordinal);
    }

    [SkippableTheory]
    [InlineData(500, "InternalError", true), InlineData(400, "RequestTimeout", true)]
    [InlineData(403, "AccessDenied", false), InlineData(501, "NotImplemented", false)]
    public void A_restore_waits_only_after_an_error_that_may_pass(int status, string code, bool waits) =>
        Assert.Equal(waits, Outlasts(Error(status, code), hasWorked: false));

    [SkippableTheory, InlineData(true), InlineData(false)]
    public void A_restore_outlasts_broken_connections_only_to_a_service_that_has_worked(bool hasWorked) =>
        Assert.Equal(hasWorked, Outlasts(new PlayedAnswer(""), hasWorked));

    [SkippableTheory]
    [InlineData("old", "export-credentials"), InlineData("new", "export-credentials")]
    [InlineData("misspelt", "Check AWS_PROFILE")]
    [Needs(Need.Processes | Need.LongRun)]
    public async Task A_profile_that_the_SDK_cannot_use_says_what_to_do(string profile, string advice)
    {
        using var bucket = new PlayedBucket(_ => Error(403, "AccessDenied"));
        using var home = new TempFolder();
        var portal = $"sso_start_url = https://127.0.0.1:{bucket.Port}/start\nsso_region = us-east-1\n";
        const string role = "sso_account_id = 111122223333\nsso_role_name = restore\n";
        File.WriteAllText(
            home["config"],
            $"[profile old]\n{role}{portal}[profile new]\n{role}sso_session = s\n[sso-session s]\n{portal}");

        using var check = LoopbackS3.StartTool(
            bucket.Port, [$"HOME={home[""]}", $"AWS_CONFIG_FILE={home["config"]}", $"AWS_PROFILE={profile}"],
            "backups", "check", Location);

        Assert.Matches(advice, (await check.EndedAsync()).Error);
    }

    // The service fails until the restore has paused once.
    private static bool Outlasts(PlayedAnswer failure, bool hasWorked)
    {
        var address = S3Address.Parse(Location)!;
        var works = true;
        using var bucket = new PlayedBucket(_ => works ? PlayedAnswer.Ok("whole") : failure);
        using var target = new S3Target(address, new S3Calls(address, () => LoopbackS3.Client(bucket.Port))
        {
            Limits = new SilenceLimits(Patience.Limit),
            Busy = new BusyWait(_ => works = true, new SecondsClock()) { Interval = TimeSpan.Zero },
        });
        if (hasWorked) target.Get("raft/a", default);

        works = false;
        return Record.Exception(() => target.Get("raft/a", default)) is null;
    }

    private static PlayedAnswer Error(int status, string code) =>
        PlayedAnswer.Of(status, $"<Error><Code>{code}</Code><Message>Its reason.</Message></Error>");
}
