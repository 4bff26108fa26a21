using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using ReplicatedState.AspNetCore.Security;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class AcceptedTokenTests : IDisposable
{
    private readonly RSA _key = RSA.Create(2048);
    private readonly string _file = Path.GetTempFileName();
    private readonly TokenValidator _validator;

    public AcceptedTokenTests()
    {
        File.WriteAllText(_file, _key.ExportSubjectPublicKeyInfoPem());
        _validator = new TokenValidator(new AdminApiSection { JwtKeyFile = _file, JwtAudience = "ledger" }, NullLogger.Instance);
    }

    [Fact]
    public async Task A_token_that_was_accepted_is_not_parsed_again()
    {
        string token = Token(TimeSpan.FromHours(1));
        byte[] hash = HashOf(token);
        await _validator.ValidateAsync(token, hash);

        // Nothing that could be parsed goes with the hash.
        Assert.Equal(("ada", AccessRole.Operator, ""), await _validator.ValidateAsync("", hash));
    }

    [Fact]
    public async Task A_token_that_only_the_tolerance_of_clocks_admits_is_checked_each_time()
    {
        string token = Token(TimeSpan.FromSeconds(-1));
        Assert.Equal("ada", (await _validator.ValidateAsync(token, HashOf(token))).Subject);

        Assert.Null((await _validator.ValidateAsync("", HashOf(token))).Subject);
    }

    [Fact]
    public async Task A_token_that_was_accepted_is_refused_when_its_key_is_withdrawn()
    {
        string token = Token(TimeSpan.FromHours(1));
        Assert.Equal("ada", (await _validator.ValidateAsync(token, HashOf(token))).Subject);

        using var next = RSA.Create(2048);
        await File.WriteAllTextAsync(_file, next.ExportSubjectPublicKeyInfoPem());

        await Integration.Eventually.HoldsAsync(
            "the refusal", async () => (await _validator.ValidateAsync(token, HashOf(token))).Subject is null, () => "");
    }

    [Theory]
    [InlineData("a.b.c")]
    [InlineData("abcd.abcd.abcd")]
    [InlineData("abc")]
    public async Task Text_that_is_no_token_is_called_so(string text) =>
        Assert.EndsWith("it is no token.", (await _validator.ValidateAsync(text, HashOf(text))).Problem, StringComparison.Ordinal);

    [Fact]
    public async Task Another_token_in_the_same_slot_is_checked()
    {
        string token = Token(TimeSpan.FromHours(1));
        await _validator.ValidateAsync(token, HashOf(token));
        byte[] other = HashOf(token);
        other[^1] ^= 1;

        Assert.Null((await _validator.ValidateAsync("", other)).Subject);
    }

    [Fact]
    public void Joined_key_files_give_all_keys_and_a_warning_of_a_certificate()
    {
        using var authority = new TestAuthority();
        using var log = new RecordedWarnings();
        File.AppendAllText(_file, $"{_key.ExportRSAPublicKeyPem()}\n{File.ReadAllText(authority.CaFile)}");

        Assert.Equal(2, TokenKeyFile.Read(_file, log).Length);
        Assert.StartsWith($"The node ignores 1 of the blocks in {_file} (admin_api.jwt_key_file)", Assert.Single(log.Messages));
    }

    public void Dispose()
    {
        _key.Dispose();
        File.Delete(_file);
    }

    private static byte[] HashOf(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    private string Token(TimeSpan life) => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Audience = "ledger",
        NotBefore = DateTime.UtcNow.AddHours(-1),
        Expires = DateTime.UtcNow + life,
        Claims = new Dictionary<string, object> { ["sub"] = "ada", ["role"] = "operator" },
        SigningCredentials = new SigningCredentials(new RsaSecurityKey(_key), SecurityAlgorithms.RsaSha256),
    });
}
