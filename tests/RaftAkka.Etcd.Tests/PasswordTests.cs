using System.Net;
using Grpc.Core;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Tests;

public sealed class PasswordTests
{
    private static readonly string Hash = BCrypt.Net.BCrypt.HashPassword("right", workFactor: 4);

    private readonly TaskCompletionSource _penalty = new();
    private readonly Passwords _passwords;

    public PasswordTests() => _passwords = new Passwords(() => _penalty.Task);

    [Fact]
    public async Task A_wrong_password_delays_the_next_guess_of_its_host_and_no_other_host()
    {
        Assert.True(await LogInAsync(Host(2), "right"));
        Assert.False(await LogInAsync(Host(1), "wrong"));

        var guess = LogInAsync(Host(1), "right");

        Assert.True(await LogInAsync(Host(2), "right"));
        Assert.False(guess.IsCompleted);
        _penalty.SetResult();
        Assert.True(await guess);
    }

    [Fact]
    public async Task A_connection_that_has_failed_no_longer_delays_the_others_of_its_host()
    {
        var stranger = Host(1);
        stranger.HasSentWrongPassword = true;

        Assert.False(await LogInAsync(stranger, "wrong"));

        Assert.True(await LogInAsync(Host(1), "right"));
    }

    [Fact]
    public async Task Only_a_queue_with_a_wrong_password_has_a_limit()
    {
        var many = Enumerable.Range(0, 2 * LoginQueues.LengthMax).Select(_ => LogInAsync(Host(1), "right"));
        Assert.All(await Task.WhenAll(many), Assert.True);
        await LogInAsync(Host(2), "wrong");

        var guesses =
            Enumerable.Range(0, LoginQueues.LengthMax).Select(_ => LogInAsync(Host(2), "?")).ToList();

        Assert.Equal(
            "ResourceExhausted: etcdserver: too many requests", await EtcdCaller.ErrorOf(guesses[^1]));
    }

    [Theory, InlineData(""), InlineData("right"), InlineData("\0\ud800")]
    public async Task No_password_is_right_without_a_hash(string password) =>
        Assert.False(await _passwords.VerifyAsync(Host(1), "ann", password, "", CancellationToken.None));

    [Theory, InlineData("plain"), InlineData("JDJhJDMxJA==")]
    public Task A_hash_from_a_client_must_be_bcrypt(string hashed) =>
        Assert.ThrowsAsync<RpcException>(() => _passwords.HashAsync("", hashed));

    [Fact]
    public void A_token_ends_with_its_age_and_its_time_cannot_be_changed()
    {
        var accounts = new Accounts();
        accounts.AddUser("ann", Hash);
        var token = LoginTokens.Issue("ann", accounts.User("ann"), time: 100);

        Assert.Equal("ann", LoginTokens.UserOf(token, accounts, earliest: 100));
        Assert.Null(LoginTokens.UserOf(token, accounts, earliest: 101));
        Assert.Null(LoginTokens.UserOf(token.Replace(".100.", ".200."), accounts, earliest: 101));
        Assert.All(
            ["", "lol", "..", "=.1.", "A.1.x"], text => Assert.Null(LoginTokens.UserOf(text, accounts, 0)));
    }

    private static CallOrigin Host(byte number) => new(new IPAddress([192, 0, 2, number]));

    private Task<bool> LogInAsync(CallOrigin origin, string password) =>
        _passwords.VerifyAsync(origin, "ann", password, Hash, CancellationToken.None)
            .WaitAsync(Patience.Limit);
}
