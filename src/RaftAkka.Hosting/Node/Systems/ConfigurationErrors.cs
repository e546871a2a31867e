using System.Net.Sockets;
using System.Reflection;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using RaftAkka.Log;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Systems;

/// <summary>Distinguishes startup failures that an operator can fix from bugs.</summary>
internal static class ConfigurationErrors
{
    // The binder has no exception type of its own, so its failures are recognized by their source assembly.
    private static readonly string? Binder = typeof(ConfigurationBinder).Assembly.GetName().Name;

    /// <summary>The message for the operator; null unless a setting has caused the failure.</summary>
    public static string? Explain(Exception? failure) => failure switch
    {
        null => null,
        AggregateException many => many.InnerExceptions.Select(Explain).Distinct().ToList() is [_, ..] all
            && !all.Contains(null) ? string.Join('\n', all) : null,
        TargetInvocationException => Explain(failure.InnerException),
        SocketException socket when IsOfAddress(socket) =>
            $"A socket cannot be opened: {socket.Message}. Check the addresses and ports on which the "
            + "application listens, such as the setting urls.",
        _ => CauseIn(failure) is not { } cause ? null
            : failure.Message.Contains(cause.Message, StringComparison.OrdinalIgnoreCase) ? failure.Message
            : $"{failure.Message} {cause.Message}",
    };

    /// <summary>Whether a server has failed because it cannot use the directory that it was given.</summary>
    public static bool IsOfDirectory(Exception cause) => cause
        is DiskException { Failure: DiskFailure.Locked or DiskFailure.Refused or DiskFailure.NotFound }
        or UnusableLogException { IsForeign: true };

    private static Exception? CauseIn(Exception? failure) =>
        failure is null || IsOfSetting(failure) || IsOfDirectory(failure) || IsOfAddress(failure)
            ? failure
            : CauseIn(failure.InnerException);

    private static bool IsOfSetting(Exception cause) =>
        cause is RaftConfigurationException or ConfigurationException or OptionsValidationException
        || (cause is InvalidOperationException && cause.Source == Binder);

    private static bool IsOfAddress(Exception cause) => cause is SocketException
    {
        SocketErrorCode: SocketError.AddressAlreadyInUse or SocketError.AddressNotAvailable
        or SocketError.AccessDenied,
    };
}
