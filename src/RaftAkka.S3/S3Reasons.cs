using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using System.Xml;
using Amazon.Runtime;
using RaftAkka.Settings;
using RaftAkka.Targets;

namespace RaftAkka.S3;

/// <summary>
/// Says why a call of the SDK has failed, and what to do. A source of credentials, or a server that refuses
/// them, may quote a secret. So this repeats only the texts that are known to have none.
/// </summary>
internal static partial class S3Reasons
{
    private const string Credentials = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
    private const string SignOnPackage = "AWSSDK.SSO";

    private const string SignOn = "With single sign-on, run 'aws sso login' and 'eval \"$(aws configure "
        + "export-credentials --format env)\"', unset AWS_PROFILE, and try again.";

    private const string Encryption =
        "If the bucket demands encryption of writes, add ?sse=AES256 or ?sse=aws:kms to the target.";

    public static string Of(Exception failure) => failure switch
    {
        BackupTargetException own => own.Message,
        _ when failure.GetBaseException() is SilenceException silence =>
            $"{silence.Message}. Check the endpoint and the network.",
        XmlException
            or AmazonServiceException { StatusCode: HttpStatusCode.OK, InnerException: XmlException } =>
            "the answer is cut, or is not that of S3. Check the endpoint and any proxy.",
        AmazonServiceException { StatusCode: > 0 } answer =>
            $"the server answered {(int)answer.StatusCode} {CodeOf(answer)}{TextOf(answer)}. "
            + AdviceOn(answer),
        _ when OfSetup(failure) is { } reason => reason,
        _ when failure.GetBaseException() is SocketException socket =>
            $"{socket.Message.TrimEnd('.')}. Check the endpoint and the network.",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } =>
            "the request failed with SecureConnectionError. Check the endpoint and its certificate. For a CA "
            + "of your own, set AWS_CA_BUNDLE to its file.",
        HttpRequestException request =>
            $"the request failed with {request.HttpRequestError}. Check the endpoint and any proxy.",
        IOException => "the connection broke. Check the network.",
        _ => $"the AWS SDK threw {failure.GetType().Name}, whose text may contain secrets and is left out. "
            + $"Check that the SDK finds credentials, such as {Credentials}, and check AWS_ENDPOINT_URL if "
            + "it is set.",
    };

    // The SDK has no types for most of these failures, and joins the texts of all sources.
    private static string? OfSetup(Exception failure)
    {
        var text = failure.ToString();
        if (text.Contains(SignOnPackage, StringComparison.Ordinal))
            return $"the AWS SDK needs {SignOnPackage} for the profile, which this program lacks. {SignOn}";

        return Quote(MissingProfile(), "Check AWS_PROFILE.")
            ?? Quote(MissingRegion(), "Set AWS_REGION, or AWS_ENDPOINT_URL for a server other than Amazon's.")
            ?? Quote(MissingCredentials(), $"Set {Credentials}, or check the profile or the role. {SignOn}");

        string? Quote(Regex sentence, string advice) => sentence.Match(text) is { Success: true } found
            ? $"the AWS SDK says: {found.Value}. {advice}"
            : null;
    }

    private static string CodeOf(AmazonServiceException answer) =>
        answer.ErrorCode is { Length: > 0 } code && code.All(c => char.IsAsciiLetterOrDigit(c) || c == '.')
            ? code
            : $"{answer.StatusCode}";

    private static string TextOf(AmazonServiceException answer) =>
        answer.ErrorCode is "AccessDenied" or "NoSuchBucket" or "PermanentRedirect" or "RequestTimeTooSkewed"
            or "InvalidObjectState" or "SlowDown" or "InternalError" or ['K', 'M', 'S', '.', ..]
            ? $": {MessageText.Line(answer.Message).TrimEnd('.')}"
            : "";

    private static string AdviceOn(AmazonServiceException answer) => answer.ErrorCode switch
    {
        "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "InvalidToken" or "InvalidClientTokenId" =>
            "Check the credentials, and that they are for this endpoint.",
        "ExpiredToken" or "TokenRefreshRequired" => "Renew the credentials.",
        "RequestTimeTooSkewed" => "Synchronize the clocks of this machine and of the server.",
        "AccessDenied" => $"Check the rights of the credentials. {Encryption}",
        "NoSuchBucket" => "Check the bucket's name and the endpoint.",
        "NoSuchKey" or "NoSuchUpload" => "It does not exist.",
        "PermanentRedirect" or "AuthorizationHeaderMalformed" => "Check that AWS_REGION is the bucket's.",
        "InvalidObjectState" => "Bring the object back from its archive storage class.",
        ['K', 'M', 'S', '.', ..] => "Check the key in KMS, and the rights on it.",
        _ when answer.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError =>
            "Try again later. If it lasts, check the service.",
        _ => "Look that up in the server's manual. The target's address has the options sse and path-style.",
    };

    [GeneratedRegex("""Unable to find (a profile named '[^'\n]+'|the "(?!default")[^"\n]+" profile)""")]
    private static partial Regex MissingProfile();

    [GeneratedRegex("No RegionEndpoint or ServiceURL configured")]
    private static partial Regex MissingRegion();

    [GeneratedRegex("Failed to resolve AWS credentials|Unable to get IAM security credentials")]
    private static partial Regex MissingCredentials();
}
