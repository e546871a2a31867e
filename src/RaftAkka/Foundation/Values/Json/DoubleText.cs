using System.Globalization;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Parses a double, if the text has the digits that the double gives back. To format each number again would
/// take twice as long as to parse it, so arithmetic decides all but the close cases.
/// </summary>
internal static class DoubleText
{
    private const int ScaleMax = 280;

    // A double holds the powers of ten up to this one exactly.
    private const int ExactScaleMax = 22;

    // A number with at most 15 digits is the shortest text of its nearest double. No text needs 18.
    private const long SafeDigitsEnd = 1_000_000_000_000_000;
    private const long DigitsEnd = 100 * SafeDigitsEnd;

    // The errors of the arithmetic are below 1e-12 of a last digit.
    private const double Margin = 1 + 1e-6;

    private const NumberStyles Style =
        NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    private static readonly NumberFormatInfo Format = NumberFormatInfo.InvariantInfo;

    // Each is the sum of two doubles, which has about 30 digits.
    private static readonly (double High, double Low)[] PowersOfTen = FindPowers();

    public static bool TryParse(ReadOnlySpan<byte> text, out double value)
    {
        var isNegative = text.StartsWith((byte)'-');
        var isDecimal = TrySplit(isNegative ? text[1..] : text, out var digits, out var scale);
        if (isDecimal && digits < SafeDigitsEnd && scale is >= 0 and <= ExactScaleMax)
        {
            // Both operands are exact, so the quotient is the nearest double.
            value = (isNegative ? -1.0 : 1.0) * digits / PowersOfTen[ScaleMax + scale].High;
            return true;
        }

        return double.TryParse(text, Style, Format, out value)
            && ((isDecimal && AreShortest(digits, scale, Math.Abs(value))) || IsTextOf(value, text));
    }

    // The text is digits / 10^scale.
    private static bool TrySplit(ReadOnlySpan<byte> text, out long digits, out int scale)
    {
        (digits, scale) = (0, 0);
        if (text is [] or [(byte)'0', not (byte)'.', ..] || !char.IsAsciiDigit((char)text[0])) return false;

        var (at, point) = (0, -1);
        for (; at < text.Length && text[at] != 'E'; at++)
        {
            if (char.IsAsciiDigit((char)text[at]) && digits < DigitsEnd / 10)
                digits = (digits * 10) + (text[at] - '0');
            else if (text[at] == '.' && point < 0) point = at;
            else return false;
        }

        short exponent = 0;
        var isWhole = at == text.Length || (char.IsAsciiDigit((char)text[^1])
            && short.TryParse(text[(at + 1)..], NumberStyles.AllowLeadingSign, Format, out exponent));
        scale = (point < 0 ? 0 : at - point - 1) - exponent;
        return isWhole && Math.Abs(scale) <= ScaleMax;
    }

    // The digits of a double are the fewest that lie within half a step of it, and the nearest of those.
    // All distances here count in units of the last digit.
    private static bool AreShortest(long digits, int scale, double value)
    {
        // Below a power of two, the steps are only half as long.
        if (!double.IsNormal(value) || double.IsPow2(value)) return false;

        var (high, low) = PowersOfTen[ScaleMax + scale];
        var product = value * high;
        var whole = (long)product;
        var rest = (product - whole) + Math.FusedMultiplyAdd(value, high, -product) + (value * low);
        var error = (digits - whole) - rest;
        var halfStep = (Math.BitIncrement(value) - value) * high / 2;

        var last = digits % 10;
        var toShorter = Math.Min(last - error, 10 - last + error);
        return Math.Abs(error) * Margin < Math.Min(0.5, halfStep) && toShorter > halfStep * Margin;
    }

    private static bool IsTextOf(double value, ReadOnlySpan<byte> text)
    {
        Span<byte> exact = stackalloc byte["-1.2345678901234567E-300".Length];
        return value.TryFormat(exact, out var length, default, Format) && text.SequenceEqual(exact[..length]);
    }

    private static (double High, double Low)[] FindPowers()
    {
        var all = new (double High, double Low)[(2 * ScaleMax) + 1];
        all[ScaleMax] = (1, 0);
        for (var scale = 1; scale <= ScaleMax; scale++)
        {
            var (high, low) = all[ScaleMax + scale - 1];
            all[ScaleMax + scale] = Sum(high * 10, Math.FusedMultiplyAdd(high, 10, -high * 10) + (low * 10));

            (high, low) = all[ScaleMax - scale + 1];
            all[ScaleMax - scale] = Sum(high / 10, (Math.FusedMultiplyAdd(-high / 10, 10, high) + low) / 10);
        }

        return all;

        static (double, double) Sum(double large, double small) =>
            (large + small, small - (large + small - large));
    }
}
