using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Tls;

/// <summary>
/// The current credentials. Changed files take effect without a restart. If new files cannot work, the old
/// credentials stay in effect, and one warning says why.
/// </summary>
internal sealed class TlsCredentialStore
{
    /// <summary>The files are checked at most this often, and only when they are needed.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly TlsSettings _settings;
    private readonly ILoggingAdapter _log;
    private readonly ITimeProvider _clock;
    private readonly Lock _gate = new();
    private Dictionary<string, byte[]> _files;
    private volatile TlsCredentials _current;
    private TlsCredentials? _held;   // Loaded, but worse than the current ones; may become valid.
    private volatile CertificateUse _use = CertificateUse.Client;
    private TimeSpan _lastCheck;
    private string? _defect;   // Why the files on disk yield no credentials.
    private string? _problem;   // The last logged problem; reset when the files change.
    private volatile string? _lastingProblem;

    /// <exception cref="TlsFileException">A file is invalid; the message names it.</exception>
    public TlsCredentialStore(TlsSettings settings, ILoggingAdapter log, ITimeProvider clock)
    {
        (_settings, _log, _clock) = (settings, log, clock);
        _files = TlsCredentials.ReadFiles(settings);
        _current = TlsCredentials.Read(settings, _files);
        _lastCheck = clock.MonotonicClock;
        LogExpiry();
    }

    /// <summary>Whether a server's certificate must name the server's host.</summary>
    public bool ChecksHost => _settings.ChecksHost;

    public TlsCredentials Current
    {
        get
        {
            lock (_gate)
            {
                var now = _clock.MonotonicClock;
                if (now - _lastCheck >= CheckInterval)
                {
                    _lastCheck = now;
                    ReloadIfChanged();
                }

                return _current;
            }
        }
    }

    public DateTimeOffset Now => _clock.Now;

    /// <summary>Whether the files on disk were the ones in effect at the last check.</summary>
    public bool IsUpToDate => Volatile.Read(ref _problem) is null;

    /// <summary>Why new connections fail; null if the certificate works.</summary>
    public string? Fault => Current.Review.FaultAt(Now, _use);

    /// <summary>
    /// Why the files on disk are not in effect; null if they are. A renewal replaces the files one by one, so
    /// a problem is reported only if two consecutive checks have found it.
    /// </summary>
    public string? Refusal
    {
        get
        {
            _ = Current;
            return _lastingProblem is { } problem
                ? $"{problem} The previous files stay in effect, but only until a restart. Mend the new ones."
                : null;
        }
    }

    /// <summary>
    /// Sets the use that the current and later certificates must support. Default: client use.
    /// </summary>
    public void UseFor(CertificateUse use)
    {
        // Without the lock: a server calls this, and must not wait for files.
        if (_use == use) return;
        _use = use;
        LogDoubts();
    }

    /// <summary>Logs a warning if a certificate expires soon, or if a revocation list is out of date.</summary>
    public void WarnOfExpiry()
    {
        try
        {
            lock (_gate)
                if (!ReloadIfChanged()) LogExpiry();   // The files may have been replaced since the last connection.
        }
        catch (Exception e)
        {
            // This runs on one of .NET's own threads, where an unhandled exception would end the process.
            _log.Error(
                LogId.TlsFilesUnusable, e, "The end of the certificate in {0} was not checked.", _settings.Certificate);
        }
    }

    /// <returns>Whether new files have taken effect.</returns>
    private bool ReloadIfChanged()
    {
        try
        {
            // Compares the contents: the files are small, and a symbolic link that now points elsewhere keeps its time stamp.
            var files = TlsCredentials.ReadFiles(_settings);
            if (!files.All(file => _files[file.Key].AsSpan().SequenceEqual(file.Value))) Hold(files);

            Report(_defect ?? _held?.Review.RegressionFrom(_current.Review, Now, _use));
        }
        catch (TlsFileException e)
        {
            Report(e.Message);
        }

        if (_held is null || _problem is not null) return false;

        (_current, _held) = (_held, null);
        _log.Info(
            LogId.TlsReloaded,
            "The TLS files have changed. New connections use them. Open ones stay, unless their certificate is no longer trusted.");
        LogDoubts();
        LogExpiry();
        return true;
    }

    private void Hold(Dictionary<string, byte[]> files)
    {
        (_files, _held, _defect, _problem) = (files, null, null, null);
        try
        {
            _held = TlsCredentials.Read(_settings, files);
        }
        catch (TlsFileException e)
        {
            _defect = e.Message;
        }
    }

    private void Report(string? problem)
    {
        _lastingProblem = problem == _problem ? problem : null;
        if (problem is not null && problem != _problem)
            _log.Warning(LogId.TlsFilesUnusable, "{0} The previous files stay in effect.", problem);
        _problem = problem;
    }

    private void LogDoubts()
    {
        var review = _current.Review;
        foreach (var doubt in review.FaultAt(Now, _use) is { } fault ? [fault] : review.Doubts(_use))
            _log.Warning(LogId.TlsFilesUnusable, "{0}", doubt);
    }

    private void LogExpiry()
    {
        foreach (var warning in _current.Review.ExpiryWarningsAt(Now))
            _log.Warning(LogId.CertificateExpiry, "{0}", warning);

        if (_current.Revoked.NextUpdate is { } update && update < _clock.Now)
            _log.Warning(
                LogId.RevocationListStale,
                "A revocation list in {0} is out of date: its CA announced a new one for {1:u}. Replace the file, as certificates "
                + "that were revoked since then are still accepted. No restart is needed.", string.Join(", ", _settings.Revoked),
                update.UtcDateTime);
    }
}
