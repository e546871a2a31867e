using System.Runtime.Serialization;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

public sealed class SharedNameTests
{
    [Fact]
    public void Two_subtypes_with_one_name_warn_at_the_start()
    {
        using var release = new TypedRelease(typeof(LaterClaims));

        Assert.Matches(
            @"LaterClaims\+Created and .*LaterClaims\+GroupCreated .*'Created'.*IChange.*\[StoredName\]",
            Assert.Single(release.Warnings));
    }

    [Fact]
    public void Their_refusal_names_the_whole_cure()
    {
        using var release = new TypedRelease(typeof(LaterClaims));

        var refusal = Assert.Throws<SerializationException>(
            () => release.Write(new LaterClaims.Logged(new LaterClaims.GroupCreated("staff"))));

        Assert.Matches(@"\[JsonDerivedType.*\[StoredName\]", refusal.Message);
    }

    [Fact]
    public void The_cure_keeps_what_release_050_wrote_and_the_name_of_the_event()
    {
        using var release = new TypedRelease(typeof(CuredClaims));
        var newer = new CuredClaims.Audited(new CuredClaims.GroupCreated("staff"));

        Assert.Empty(release.Warnings);
        Assert.Equal(
            new CuredClaims.Audited(new CuredClaims.Created("ann")),
            release.Read(StoredEvent.OfRelease050["Audited"]));
        Assert.Equal(newer, release.Read(release.Write(newer)));
        Assert.Equal("Group.Created", release.Write(newer.Change).Manifest);
    }

    [Fact]
    public void Pages_controllers_and_components_give_up_only_a_shared_name()
    {
        Type[] web = [typeof(OrderPage), typeof(OrderApi), typeof(BareApi), typeof(Row), typeof(Summary)];

        Assert.Null(NamesOf(web).Find("Order"));
        Assert.Equal(typeof(Order), NamesOf([.. web, typeof(Order)]).Find("Order"));
        Assert.Equal(typeof(OrderPage), NamesOf([typeof(OrderPage)]).Find("Order"));
        Assert.Throws<InvalidOperationException>(() => NamesOf([.. web, typeof(Order), typeof(Purchase)]));
    }

    private static ValueNames NamesOf(Type[] types) =>
        new(new(types[0].Assembly) { Includes = types.Contains });

    [StoredName("Order")]
    private sealed record Order;

    [StoredName("Order")]
    private sealed record Purchase;

    [StoredName("Order")]
    private sealed class OrderPage : PageModel;

    [StoredName("Order")]
    private sealed class OrderApi : ControllerBase;

    [StoredName("Order")]
    [ApiController]
    private sealed class BareApi;

    [StoredName("Order")]
    private sealed class Row : ComponentBase;

    [StoredName("Order")]
    private sealed class Summary : ViewComponent;
}
