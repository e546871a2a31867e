using System.Globalization;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class ApplyCultureTests
{
    [Fact]
    public void Apply_gives_one_state_under_every_culture()
    {
        CultureInfo.CurrentCulture = WithComma();

        Assert.Equal("1.5", new Formatting().Fold("", 1.5));
        Assert.Equal("1,5", $"{1.5}");
    }

    [Fact]
    public void A_number_that_Apply_would_misread_stops_the_start()
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        Assert.Null(ReplayCheckTests.RefusalOf(typeof(Parsing)));

        CultureInfo.CurrentCulture = WithComma();
        Assert.Matches(@"uses Decimal\.Parse without", ReplayCheckTests.RefusalOf(typeof(Parsing)));
        Assert.Null(ReplayCheckTests.RefusalOf(typeof(ParsingInvariantly)));
    }

    [Theory]
    [InlineData("M/d/yyyy", false), InlineData("yyyy/MM/dd", false), InlineData("dd/MM/yyyy", true)]
    public void A_date_that_Apply_would_misread_stops_the_start(string pattern, bool isRefused)
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.DateTimeFormat.ShortDatePattern = pattern;
        CultureInfo.CurrentCulture = culture;

        Assert.Equal(isRefused, ReplayCheckTests.RefusalOf(typeof(ParsingDates)) is not null);
    }

    private static CultureInfo WithComma()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat = new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." };
        return culture;
    }

    internal sealed class Formatting() : Aggregate<string>("")
    {
        protected override string Apply(string state, object stored) => $"{stored}";
    }

    internal sealed class Parsing() : Aggregate<decimal>(0)
    {
#pragma warning disable CA1305 // The missing culture is the subject.
        protected override decimal Apply(decimal state, object stored) => decimal.Parse((string)stored);
#pragma warning restore CA1305
    }

    internal sealed class ParsingDates() : Aggregate<int>(0)
    {
#pragma warning disable CA1305 // The missing culture is the subject.
        protected override int Apply(int state, object stored) => Convert.ToDateTime((string)stored).Day;
#pragma warning restore CA1305
    }

    internal sealed class ParsingInvariantly() : Aggregate<decimal>(0)
    {
        protected override decimal Apply(decimal state, object stored) =>
            decimal.Parse((string)stored, CultureInfo.InvariantCulture);
    }
}
