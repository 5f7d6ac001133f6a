using System.Text;
using Connect.BoardWeb.Integrations.Inviting;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Inviting;

public sealed class AddressListTests
{
    private static readonly string[] Both = ["ann@a.example", "o'b@b.example"];

    [Theory]
    [InlineData(" Ann@A.example\u00a0\r\n\r\n\u200bo’b@b.example.\r")]
    [InlineData("ann@a.example o'b@b.example")]
    [InlineData("To: \"Lee, Ann\" <ann@a.example>,\n \"old@b.example\" <o'b@b.example>")]
    [InlineData("Lee, Ann <ann@a.example>; 'o'b@b.example'")]
    [InlineData("- Ann Lee ann@a.example\n2. Pat (o'b@b.example)")]
    [InlineData("ann@a.example<mailto:ann@a.example>、ｏ'b＠b.example")]
    [InlineData("Ann\tLee\tann@a.example\nPat\t\to'b@b.example")]
    [InlineData("Email\nLee, Ann <ann@a.example>\no'b@b.example")]
    [InlineData("sep=;\nE-Mail-Liste;;\n\nName;E-Mail-Adresse;Notiz\nLee, Ann;ann@a.example;\"a\nx@c.example\"\n;;\nPat;o'b@b.example;")]
    [InlineData("Manager's email,Email sent,Work email\nboss@a.example,no,ann@a.example\nboss@a.example,no,\"Pat <o'b@b.example>\"")]
    [InlineData("Name,E-mail 1 - Label,E-mail 1 - Value\nAnn,* Home,ann@a.example ::: o'b@b.example")]
    [InlineData("BEGIN:VCARD\nFN:Ann\nEMAIL;TYPE=work:ann@a.example\nitem1.EMAIL:o'b@b.example\nIMPP:xmpp:x@c.example\nEND:VCARD")]
    public void Lists_are_read_as_people_and_programs_write_them(string text) =>
        Assert.Equal(Both.Select(address => (address, (ListFault?)null)), AddressList.Of(text).Entries.Select(e => (e.Text, e.Fault)));

    [Theory]
    [InlineData("ann@a.example\n\nben@example", 3, ListFault.Invalid)]
    [InlineData("ann@a.example\nben lee@b.example", 2, ListFault.Invalid)]
    [InlineData("ann@a.example\njörg@b.example", 2, ListFault.Invalid)]
    [InlineData("ann@a.example, ben.example.org", 1, ListFault.Invalid)]
    [InlineData("Ann <ann@a.example>, Ben <ben>", 1, ListFault.Invalid)]
    [InlineData("ben at gmail\nann@a.example", 1, ListFault.NoAddress)]
    [InlineData("ann@a.example\nANN@a.example", 2, ListFault.Repeated)]
    [InlineData("Name,Email\n\"Ann\nLee\",ann@a.example\n\nBen,", 5, ListFault.NoAddress)]
    [InlineData("Name,Email\nAnn,ann@a.example\nBen,Ben Lee@b.example", 3, ListFault.Invalid)]
    [InlineData("Email,Name\nann@a.example,Ann\nben@b.example,\"Ben\ncy@c.example,Cy", 4, ListFault.OpenQuote)]
    [InlineData("ann@a.example\nJane Doe@b.example", 2, ListFault.Invalid)]
    [InlineData("Name;Email\nBen;no email\nAnn;ann@a.example", 2, ListFault.NoAddress)]
    [InlineData("Name,Email,Manager,Note\nBen,,,has no email\nAnn,ann@a.example,boss@b.example,", 2, ListFault.NoAddress)]
    public void A_bad_entry_is_named_with_its_line_and_invites_nobody(string text, int line, ListFault fault)
    {
        var list = AddressList.Of(text);
        Assert.Equal(["ann@a.example"], list.Addresses);
        Assert.Contains(list.Entries, entry => entry.Line == line && entry.Fault == fault);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("latin1")]
    public void Files_are_read_in_the_encodings_of_spreadsheets(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        var text = AddressList.TextOf([.. encoding.Preamble, .. encoding.GetBytes("E-Mail\tName\r\nj@müller.example\tJörg\r\n")]);
        Assert.Equal([new ListEntry(2, "j@xn--mller-kva.example")], AddressList.Of(text!).Entries);
    }

    [Theory]
    [InlineData("Student email,Parent email", null, "left")]
    [InlineData("Manager email,Employee email", null, "right")]
    [InlineData("Coach email,Email address", null, "right")]
    [InlineData("Student email,Parent email", "Parent email", "right")]
    public void Of_several_columns_the_own_or_the_chosen_one_is_read(string headings, string? chosen, string expected) =>
        Assert.Equal([$"{expected}@a.example"], AddressList.Of($"{headings}\nleft@a.example,right@a.example", chosen).Addresses);

    [Fact]
    public void A_stray_zero_in_a_file_is_passed_over() =>
        Assert.Equal(["ann@a.example"], AddressList.Of(AddressList.TextOf([.. "Name,Email\nA\0nn,ann@a.example"u8])!).Addresses);

    [Fact]
    public void A_workbook_is_no_text() => Assert.Null(AddressList.TextOf([.. "PK\u0003\u0004\u0014\0\0\0"u8]));
}
