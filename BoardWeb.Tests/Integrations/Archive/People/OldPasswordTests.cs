using System.Text.Json.Nodes;
using Connect.Node.Security;
using Microsoft.AspNetCore.Identity;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

public sealed class OldPasswordTests
{
    /// <summary>The hashes of bcrypt and Argon2 come from libxcrypt and libargon2.</summary>
    [Theory]
    [InlineData("phpbb:$argon2id$v=19$m=64,t=2,p=2$c2l4dGVlbiBieXRlIHNsdA$xef8QFBRAo8BcMG9by/0KwOeaY3vHUKPLMv27kZvIoY", "tea")]
    [InlineData("phpbb:$argon2i$v=19$m=64,t=2,p=2$c2l4dGVlbiBieXRlIHNsdA$tBjOaY33wggg/0M71tO1V/g8q35Tj+gzmDbwKTVCGlQ", "чай")]
    [InlineData("phpbb:$2y$04$abcdefghijklmnopqrstuuqAjTINZakZCBIxUytPKxeFnfaJliV0q", " a & \"b\" <c> 'd' ")]
    [InlineData("phpbb:$2a$04$abcdefghijklmnopqrstuuiKtiZ93zv/95ZmONp2o/fSw2SXOz0gC", "Ka\u0308se и\u0306")]
    [InlineData("phpbb:$H$7saltSALTdSFNtKc3D51FK8MyxOfs30", "tea")]
    [InlineData("phpbb:$P$7saltSALTdSFNtKc3D51FK8MyxOfs30", "tea")]
    [InlineData("phpbb:$H\\2y$7saltSALT$04\\abcdefghijklmnopqrstuu$B2v9vzM18cUIcBFBS49/bgpWYpk8U06", "tea")]
    [InlineData("phpbb:$CP$df8c6fa71f648115ea03cb499348df07", "it's")]
    [InlineData("phpbb:$CP$$H$7saltSALTlNvFpIS3go6hsTktmeHoV0", "tea")]
    [InlineData("phpbb:$CP$75490f32c06a50051804339453d3fe2f0cd5564b", "tea")]
    [InlineData("bcrypt:$2y$04$abcdefghijklmnopqrstuuWn/xwTMmYqv6mJUo7TIhJ8fBA/IHZni", "a & b")]
    [InlineData("bcrypt:$2b$04$abcdefghijklmnopqrstuuPHboQSso93A9LgX56mhJlsAVxcpLvtq", "tea")]
    [InlineData("sha512-bcrypt:$2a$04$abcdefghijklmnopqrstuu/j2ovHFVLsy8jCiYpNhK79WvjfXWf16", "tea")]
    [InlineData("pbkdf2-sha256:1000:0a1b:0d8226f4ec8da067dfbf1818108c49d9206dfef8c9ed4d1051a8358214dbe688", "Käse")]
    public void An_old_hash_matches_only_its_password_and_no_earlier_release_reads_it(string hash, string password)
    {
        Assert.True(OldPasswordHash.Matches(hash, password));
        Assert.All(["", "x" + password, hash, "\ud800"], wrong => Assert.False(OldPasswordHash.Matches(hash, wrong)));
        Assert.Throws<FormatException>(() => new PasswordHasher<object>().VerifyHashedPassword(this, hash, password));
    }

    [Theory]
    [InlineData("phpbb:")]
    [InlineData("phpbb:$H$zsaltSALT0123456789012345678901")]
    [InlineData("phpbb:$argon2id$v=19$m=4194304,t=1,p=1$c2l4dGVlbiBieXRl$c2l4dGVlbiBieXRlIHNsdA")]
    [InlineData("phpbb:$argon2id$v=19$m=65536,t=99,p=1$c2l4dGVlbiBieXRl$c2l4dGVlbiBieXRlIHNsdA")]
    [InlineData("phpbb:$argon2id$v=19$m=65536,t=1,p=0$c2l4dGVlbiBieXRl$c2l4dGVlbiBieXRlIHNsdA")]
    [InlineData("phpbb:$argon2id$v=19$m=64,t=1,p=1$c2l4dGVlbiBieXRl$c2l4dGVlbiBieXRlIHNsdB")]
    [InlineData("bcrypt:$2y$31$abcdefghijklmnopqrstuuPp7HPfoAs8I2dCQCQ/fW7zEJv8I8C8e")]
    [InlineData("bcrypt:$2y$04$abcdefghijklmnopqrstuu")]
    [InlineData("pbkdf2-sha256:99999999:salt:0000000000000000000000000000000000000000000000000000000000000000")]
    [InlineData("pbkdf2-sha256:1000:salt:")]
    [InlineData("plain:tea")]
    [InlineData("AQAAAAIAAzRQAAAAEA==")]
    public void An_unknown_or_too_expensive_hash_matches_nothing(string hash) =>
        Assert.Equal((false, false), (OldPasswordHash.IsSupported(hash), OldPasswordHash.Matches(hash, "tea")));

    [Fact]
    [Trait("Run", "all")]
    public void The_hashes_that_phpBB_wrote_match()
    {
        var people = JsonNode.Parse(File.ReadAllText(Samples.At("phpbb/expected.json")))!["passwords"]!.AsArray();
        Assert.NotEmpty(people);
        Assert.All(people, p => Assert.True(OldPasswordHash.Matches(OldPasswordHash.OfPhpbb((string)p!["hash"]!), (string)p["password"]!)));
    }
}
