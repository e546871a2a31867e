using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Runtime.Serialization;
using System.Text;
using Microsoft.FSharp.Collections;
using RaftAkka.Persistence.Shapes;

namespace RaftAkka.Persistence.Tests.Shapes;

public sealed class ShapeRiskTests(Releases releases) : IClassFixture<Releases>
{
    private static readonly Was.FirstInvoice First = new(100);

    private readonly Release _typed = releases.Typed;
    private readonly Release _json = releases.AkkaJson;

    public static TheoryData<object> Holders => new(
        new Was.Box<Was.FirstInvoice>(First),
        new Was.Box<Was.FirstInvoice?[]>([null, First]),
        new Was.Box<ImmutableList<List<Was.FirstInvoice>>>([[], [First]]),
        new Was.Box<Dictionary<string, Was.FirstInvoice>>(new() { ["a"] = First }),
        new Was.Box<ReadOnlyCollection<Was.FirstInvoice>>(new([First])),
        new Was.Box<IReadOnlyList<Was.FirstInvoice>>(new ReadOnlyCollection<Was.FirstInvoice>([First])),
        new Was.Box<List<KeyValuePair<int, Was.FirstInvoice>>>([new(1, First)]),
        new Was.Box<(int, Was.FirstInvoice)>((1, First)),
        new Was.Maybe<Was.FirstInvoice>(First),
        new Was.Listed<Was.FirstInvoice>(ListModule.OfArray([First])),
        new Was.Chain<Was.FirstInvoice>(null, new(null, new(First, null))));

    [Fact]
    public void A_changed_default_affects_the_events_that_lack_the_member()
    {
        var risk = Assert.Single(
            _typed.Risks(typeof(Now.Invoice), typeof(Was.FirstInvoice), typeof(Was.Invoice)));

        Assert.Equal("Now.Invoice.TaxPercent=21", risk.Subject);
        Assert.Contains("Keep 19 as its default", risk.Text);
        Assert.True(risk.NeedsWitness);
        Assert.Equal(21, _typed.Read<Now.Invoice>(_typed.Write(First)).TaxPercent);
        Assert.True(risk.Affects(_typed.Write(First)));
        Assert.False(risk.Affects(_typed.Write(new Was.Invoice(100))));
        Assert.True(risk.MayAffect(_typed.ShapeOf(typeof(Was.FirstInvoice))));
        Assert.False(risk.MayAffect(_typed.ShapeOf(typeof(Was.Invoice))));
    }

    [Fact]
    public void A_default_that_has_run_before_is_no_risk() =>
        Assert.Empty(_typed.Risks(typeof(Now.Invoice), typeof(Now.Invoice), typeof(Was.Invoice)));

    [Theory, MemberData(nameof(Holders), DisableDiscoveryEnumeration = true)]
    public void A_changed_default_is_found_at_any_depth_in_both_forms(object holder)
    {
        var hidden =
            Activator.CreateInstance(typeof(Was.Hidden<>).MakeGenericType(holder.GetType()), holder)!;

        Assert.All([holder, hidden], value =>
        {
            var today = With(typeof(Now.Invoice), value.GetType());
            var risk = Assert.Single(_typed.Risks(today, With(typeof(Was.Invoice), value.GetType())));
            var stored = _typed.Write(value);

            Assert.True(risk.Affects(stored), Encoding.UTF8.GetString(stored));
            Assert.False(risk.Affects(_typed.Write(_typed.Read(today, stored))));
        });
    }

    [Fact]
    public void A_changed_default_of_a_subtype_affects_only_that_subtype()
    {
        var risk = Assert.Single(_typed.Risks(typeof(Now.Box<Now.Payment>), typeof(Was.Box<Was.Payment>)));

        Assert.Equal("Now.Card.Fee=2", risk.Subject);
        Assert.True(risk.Affects("""{"Value":{"$type":"Card","Number":1}}"""u8));
        Assert.False(risk.Affects("""{"Value":{"$type":"Cash","Number":1}}"""u8));
        Assert.False(risk.Affects(_typed.Write(new Was.Box<Was.Payment>(new Was.Card(1)))));
    }

    [Fact]
    public void A_changed_default_affects_only_the_place_whose_class_had_another()
    {
        var risk = Assert.Single(_typed.Risks(typeof(Now.Two), typeof(Was.Two)));

        Assert.True(risk.Affects("""{"Old":{"Net":1},"New":null}"""u8));
        Assert.False(risk.Affects("""{"Old":null,"New":{"Net":1}}"""u8));
    }

    [Theory]
    [InlineData(typeof(Now.Point), typeof(Was.Point), "Now.Point.Y=2")]
    [InlineData(typeof(Now.Counter), typeof(Was.Counter), "Now.Counter._step=2")]
    [InlineData(typeof(Now.Priced), typeof(Was.Priced), "Now.Priced.Gross=121")]
    [InlineData(typeof(Now.Sized), typeof(Was.Sized), "Now.Sized.Size=\"Tiny\"")]
    [InlineData(typeof(Now.QuantifiedOnce), typeof(Was.Quantified), "Now.QuantifiedOnce.Quantity=1")]
    public void A_default_may_change_in_many_ways(Type today, Type ran, string subject)
    {
        var risk = Assert.Single(_typed.Risks(today, ran));

        Assert.Equal(subject, risk.Subject);
        Assert.True(risk.Affects("{}"u8));
        Assert.False(risk.MayAffect(_typed.ShapeOf(ran)));
    }

    [Fact]
    public void A_member_that_the_writer_omits_is_missing()
    {
        var risk = Assert.Single(_typed.Risks(typeof(Now.Omitting), typeof(Was.Omitting)));
        var omitted = _typed.Write(new Was.Omitting());

        Assert.Equal((5, 5), _typed.Read<Now.Omitting>(omitted).At);
        Assert.True(risk.Affects(omitted));
        Assert.True(risk.MayAffect(_typed.ShapeOf(typeof(Was.Omitting))));
        Assert.False(risk.Affects(_typed.Write(new Was.Omitting { At = (1, 0) })));
    }

    [Theory]
    [InlineData(typeof(Now.Charged), true)]
    [InlineData(typeof(Now.Charged), false)]
    [InlineData(typeof(Now.ChargedRequired), true)]
    [InlineData(typeof(Now.ChargedRequired), false)]
    [InlineData(typeof(Now.ChargedUnset), true)]
    [InlineData(typeof(Now.ChargedUnset), false)]
    public void A_new_member_needs_a_default(Type today, bool isTyped)
    {
        var release = releases.Of(isTyped);

        var risk = Assert.Single(release.Risks(today, typeof(Was.Charged)));

        Assert.Contains(".Currency is new and has no default", risk.Text);
        Assert.True(risk.Affects(release.Write(new Was.Charged(1))));
        Assert.False(risk.Affects(release.Write(new Now.Charged(1, "EUR"))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_has_run_without_a_default_stays_accepted(bool isTyped)
    {
        Type[] ran = [typeof(Was.Charged), typeof(Was.Quantified)];

        Assert.Empty(releases.Of(isTyped).Risks(typeof(Was.Quantified), ran));
        Assert.Empty(releases.Of(isTyped).Risks(typeof(Now.Quantified), ran));
    }

    [Theory, InlineData(typeof(Was.Charged)), InlineData(typeof(Was.Ordered))]
    public void With_Akkas_JSON_a_default_may_not_begin_to_vary(Type ran)
    {
        var risk = Assert.Single(_json.Risks(typeof(Now.ChargedToday), ran));

        Assert.Equal("Now.ChargedToday.Quantity varies", risk.Subject);
        Assert.True(risk.Affects(_json.Write(new Was.Charged(1))));
        Assert.False(risk.Affects(_json.Write(new Now.ChargedToday(1))));
        Assert.Empty(_json.Risks(typeof(Now.ChargedToday), ran, typeof(Now.ChargedToday)));
    }

    [Fact]
    public void An_event_that_goes_to_the_upcaster_is_not_affected()
    {
        var (release, stored) = (releases.WithUpcaster, _typed.Write(new Was.Charged(1)));

        Assert.Throws<SerializationException>(() => release.Read<Now.ChargedRequired>(stored));
        Assert.False(
            Assert.Single(release.Risks(typeof(Now.ChargedRequired), typeof(Was.Charged))).Affects(stored));
        Assert.True(Assert.Single(release.Risks(typeof(Now.Charged), typeof(Was.Charged))).Affects(stored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_may_be_removed_only_after_a_release_that_does_not_need_it(bool isTyped)
    {
        var release = releases.Of(isTyped);

        var risk = Assert.Single(release.Risks(typeof(Now.Noted), typeof(Was.NoteUnused), typeof(Was.Noted)));

        Assert.Equal("Now.Noted.Note removed", risk.Subject);
        Assert.Contains("[Obsolete]", risk.Text);
        Assert.False(risk.NeedsWitness);
        Assert.Empty(release.Risks(typeof(Now.Noted), typeof(Was.Noted), typeof(Was.NoteUnused)));
        Assert.Empty(release.Risks(typeof(Now.Noted), typeof(Was.NoteOptional)));
    }

    [Fact]
    public void A_removed_member_is_no_risk_if_the_previous_release_refuses_new_events()
    {
        var stored = _typed.Write(new Now.Charged(1, "EUR"));

        Assert.Throws<SerializationException>(() => _typed.Read<Was.Noted>(stored));
        Assert.True(Assert.Single(_typed.Risks(typeof(Now.Charged), typeof(Was.Noted))).NeedsWitness);
    }

    [Fact]
    public void A_removed_member_is_no_risk_for_a_serializer_that_only_reads() => Assert.Empty(
        ShapeComparison.RisksOf(
            typeof(Now.Noted), _typed.Payloads.Json.Identifier, _typed.Payloads,
            _json.ShapeOf(typeof(Now.Noted)), [_json.ShapeOf(typeof(Was.Noted))]));

    [Fact]
    public void A_redefined_combination_affects_its_stored_name()
    {
        var risk = Assert.Single(_typed.Risks(
            typeof(Now.Box<Dictionary<Now.Rights, Now.Rights>>),
            typeof(Was.Box<Dictionary<Was.Rights, Was.Rights>>)));

        Assert.Contains("It was Read | Write", risk.Text);
        Assert.True(risk.Affects(Write(Was.Rights.All, Was.Rights.Read)));
        Assert.True(risk.Affects(Write(Was.Rights.Read, Was.Rights.All)));
        Assert.False(risk.Affects(Write(Was.Rights.Read, Was.Rights.Write)));

        byte[] Write(Was.Rights key, Was.Rights value) =>
            _typed.Write(new Was.Box<Dictionary<Was.Rights, Was.Rights>>(new() { [key] = value }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_string_does_not_become_bytes(bool isTyped)
    {
        var release = releases.Of(isTyped);

        var risk = Assert.Single(release.Risks(typeof(Now.Box<byte[]>), typeof(Was.Box<string>)));

        Assert.StartsWith("Now.Box<Byte[]>.Value was stored as String", risk.Text);
        Assert.True(risk.Affects(release.Write(new Was.Box<string>("text"))));
        Assert.False(risk.Affects(release.Write(new Was.Box<string?>(null))));
    }

    [Fact]
    public void A_changed_static_instance_affects_the_events_that_name_it()
    {
        var risks = _typed.Risks(typeof(Now.Box<Now.Fee>), typeof(Was.Box<Was.Fee>));
        var late = _typed.Write(new Was.Box<Was.Fee>(Was.Fee.Late));
        var lost = _typed.Write(new Was.Box<Was.Fee>(Was.Fee.Lost));

        Assert.Equal(8, _typed.Read<Now.Box<Now.Fee>>(late).Value.Amount);
        Assert.Contains("Fee.Late is stored by name", Assert.Single(risks, risk => risk.Affects(late)).Text);
        Assert.DoesNotContain(risks, risk => !risk.NeedsWitness || risk.Affects(lost));
    }

    [Fact]
    public void A_reordered_union_affects_only_the_cases_that_are_stored_by_position()
    {
        var risk = Assert.Single(_typed.Risks(typeof(Now.Change), typeof(Was.Change)));
        var named = _typed.Write(Was.Change.Resumed);
        var ofRelease050 = "#2{\"_tag\":\"1\"}\r\r"u8.ToArray();

        Assert.Equal(Now.Change.Resumed, _typed.Read<Now.Change>(named));
        Assert.False(risk.Affects(named));
        Assert.False(risk.MayAffect(_typed.ShapeOf(typeof(Was.Change))));
        Assert.Equal(Now.Change.Suspended, _typed.Read<Now.Change>(ofRelease050));
        Assert.True(risk.Affects(ofRelease050));
    }

    [Fact]
    public void Other_private_fields_of_a_library_affect_the_events_that_have_them()
    {
        var filed = new Was.Filed(new(2026, 3, 1));

        var risk = Assert.Single(_typed.Risks(typeof(Now.Filed), filed.GetType()));

        Assert.Contains("library NodaTime. They were yearMonthDayCalendar", risk.Text);
        Assert.True(risk.Affects(_typed.Write(filed)));
        Assert.False(risk.Affects(_typed.Write(filed with { On = null })));
        Assert.False(risk.Affects(releases.WithConverter.Write(filed)));
    }

    [Fact]
    public void A_converter_may_be_added_and_retired()
    {
        var type = typeof(Was.Filed);

        Assert.Empty(releases.WithConverter.Risks(type, [_typed.ShapeOf(type)]));
        Assert.Empty(_typed.Risks(type, [releases.WithConverter.ShapeOf(type)]));
    }

    [Fact]
    public void A_changed_initializer_affects_the_zeros_that_akkas_json_leaves_out()
    {
        var risk = Assert.Single(_json.Risks(typeof(Now.Ordered), typeof(Was.Ordered)));
        var zero = _json.Write(new Was.Ordered(5));

        Assert.Equal(1, _json.Read<Now.Ordered>(zero).Quantity);
        Assert.True(risk.Affects(zero));
        Assert.True(risk.MayAffect(_json.ShapeOf(typeof(Was.Ordered))));
        Assert.False(risk.Affects(_json.Write(new Was.Ordered(5) { Quantity = 3 })));
    }

    [Fact]
    public void Akkas_json_ignores_the_default_of_a_new_parameter()
    {
        var risk = Assert.Single(_json.Risks(typeof(Now.QuantifiedOnce), typeof(Was.Charged)));
        var stored = _json.Write(new Was.Charged(5), "Was+Charged", "Now+QuantifiedOnce");

        Assert.Contains("has the default 1", risk.Text);
        Assert.Equal(0, _json.Read<Now.QuantifiedOnce>(stored).Quantity);
        Assert.True(risk.Affects(stored));
    }

    [Fact]
    public void Moved_numbers_of_an_enum_affect_akkas_json()
    {
        var risks = _json.Risks(typeof(Now.Sized), typeof(Was.Sized));
        var flags = Assert.Single(_json.Risks(typeof(Now.Box<Now.Days[]>), typeof(Was.Box<Was.Days[]>)));

        Assert.All(Enum.GetValues<Was.Size>(), size =>
            Assert.Single(risks, risk => risk.Affects(_json.Write(new Was.Sized(1) { Size = size }))));
        Assert.Contains("Friday = 2", flags.Text);
        Assert.True(flags.Affects(_json.Write(new Was.Box<Was.Days[]>([Was.Days.All]))));
        Assert.False(flags.Affects(_json.Write(new Was.Box<Was.Days[]>([Was.Days.Monday]))));
    }

    [Fact]
    public void Akkas_json_names_a_subtype_by_its_class()
    {
        var risk = Assert.Single(_json.Risks(typeof(Now.Box<Now.Shipping>), typeof(Was.Box<Was.Shipping>)));

        Assert.True(risk.Affects(_json.Write(new Was.Box<Was.Shipping>(new Was.Parcel()))));
        Assert.False(risk.Affects(_json.Write(new Was.Box<Was.Shipping>(new Was.Shipping()))));
    }

    [Fact]
    public void The_changes_that_the_manual_allows_are_no_risk()
    {
        var stored = _typed.Write(new Was.Allowed(30, ["gift"], Was.Size.Huge, new Was.Card(7)));

        var read = _typed.Read<Now.Allowed>(stored);

        Assert.Equal((30, Now.Size.Huge, new Now.CreditCard(7)), (read.Total, read.Size, read.Paid));
        Assert.Empty(_typed.Risks(typeof(Now.Allowed), typeof(Was.Allowed)));
    }

    [Theory]
    [InlineData(typeof(Now.Box<Now.Size[]>), typeof(Was.Box<Was.Size[]>), true)]
    [InlineData(typeof(Now.Box<Now.Days>), typeof(Was.Box<Was.Days>), true)]
    [InlineData(typeof(Now.Several), typeof(Was.Single), true)]
    [InlineData(typeof(Now.WithOption), typeof(Was.Charged), true)]
    [InlineData(typeof(Now.QuantifiedOnce), typeof(Was.Charged), true)]
    [InlineData(typeof(Now.Box<Now.Color>), typeof(Was.Box<Was.Color>), false)]
    [InlineData(typeof(Now.Several), typeof(Was.Single), false)]
    [InlineData(typeof(Now.AllowedInJson), typeof(Was.Charged), false)]
    [InlineData(typeof(Now.StampedWhenMade), typeof(Was.Charged), false)]
    public void A_harmless_change_is_no_risk(Type today, Type ran, bool isTyped) =>
        Assert.Empty(releases.Of(isTyped).Risks(today, ran));

    [Theory]
    [InlineData("")]
    [InlineData("#2")]
    [InlineData("{\"Net\":")]
    [InlineData("[1]")]
    public void Damaged_bytes_prove_nothing(string text) => Assert.False(
        Assert.Single(_typed.Risks(typeof(Now.Invoice), typeof(Was.Invoice)))
            .Affects(Encoding.UTF8.GetBytes(text)));

    private static Type With(Type invoice, Type holder) =>
        holder == typeof(Was.FirstInvoice) ? invoice
        : holder.IsArray ? With(invoice, holder.GetElementType()!).MakeArrayType()
        : holder.IsGenericType ? holder.GetGenericTypeDefinition()
            .MakeGenericType([.. holder.GenericTypeArguments.Select(one => With(invoice, one))])
        : holder;
}
