using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Tls;

/// <summary>
/// The current credentials. Changed files take effect without a restart, for new connections. If a new file is invalid, the old
/// credentials stay in effect, and one warning says why.
/// </summary>
internal sealed class TlsCredentialStore
{
    /// <summary>The files are checked at most this often, and only for new connections.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ExpiryNotice = TimeSpan.FromDays(14);

    private readonly TlsSettings _settings;
    private readonly ILoggingAdapter _log;
    private readonly ITimeProvider _clock;
    private readonly Lock _gate = new();
    private Dictionary<string, byte[]> _files;
    private TlsCredentials _current;
    private TimeSpan _lastCheck;
    private string? _problem;   // The last one that was logged, until the files are readable again.

    /// <exception cref="TlsFileException">A file is invalid; the message names it.</exception>
    public TlsCredentialStore(TlsSettings settings, ILoggingAdapter log, ITimeProvider clock)
    {
        (_settings, _log, _clock) = (settings, log, clock);
        _files = TlsCredentials.ReadFiles(settings);
        _current = TlsCredentials.Read(settings, _files);
        _lastCheck = clock.MonotonicClock;
        LogExpiry();
    }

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

    /// <summary>Logs a warning if the certificate expires soon, or if a revocation list is out of date.</summary>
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
            _problem = null;
            if (files.All(file => _files[file.Key].AsSpan().SequenceEqual(file.Value))) return false;

            _files = files;
            _current = TlsCredentials.Read(_settings, files);
            _log.Info(
                LogId.TlsReloaded,
                "The TLS files have changed. New connections use the new files; open connections are kept.");
            LogExpiry();
            return true;
        }
        catch (TlsFileException e)
        {
            if (e.Message != _problem) _log.Warning(
                LogId.TlsFilesUnusable, "{0} The previous files stay in effect.", e.Message);
            _problem = e.Message;
            return false;
        }
    }

    private void LogExpiry()
    {
        var end = _current.Own.TargetCertificate.NotAfter.ToUniversalTime();
        var rest = end - _clock.Now.UtcDateTime;
        if (rest < TimeSpan.Zero)
            _log.Warning(
                LogId.CertificateExpiry,
                "The certificate in {0} expired on {1:u}: other processes refuse connections with this one.", _settings.Certificate, end);
        else if (rest < ExpiryNotice)
            _log.Warning(
                LogId.CertificateExpiry,
                "The certificate in {0} expires on {1:u}. Replace the file before then; no restart is needed.", _settings.Certificate, end);

        if (_current.Revoked.NextUpdate is { } update && update < _clock.Now)
            _log.Warning(
                LogId.RevocationListStale,
                "A revocation list in {0} is out of date: its CA announced a new one for {1:u}. Replace the file, as certificates "
                + "that were revoked since then are still accepted. No restart is needed.", string.Join(", ", _settings.Revoked),
                update.UtcDateTime);
    }
}
