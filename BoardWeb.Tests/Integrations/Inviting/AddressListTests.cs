using System.Text;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.Node.Files;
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
    [InlineData("BEGIN:VCARD\r\nEMAIL;TYPE=work:ann@a.exam\r\n ple\r\nNOTE:a\r\n EMAIL:x@c.example\r\nEM\r\n\tAIL:o'b@\r\n b.example\r\n")]
    [InlineData("Class 3b\n\n  begin:vcard\n  email;LABEL=\"x@c.example: a\":mailto:ann@a.exam\n   ple\n  EMAIL;INTERNET:o'b@b.example")]
    [InlineData("BEGIN:VCARD\nEMAIL;ENCODING=QUOTED-PRINTABLE:ann=40a.exam=\nple\nX-BOSS-EMAIL:x@c.example\nEMAIL:o'b@b.example")]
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
    [InlineData("Ann;ann@a.example\nBen;no email\nCy;cy@example", 2, ListFault.NoAddress)]
    [InlineData("Contact: office@b.example\nEmail\nann@a.example", 1, ListFault.AboveHeadings)]
    [InlineData("ann@a.example\nben@b.exampleです", 2, ListFault.Invalid)]
    [InlineData("ann@a.example\nben@b.example–Ben", 2, ListFault.Invalid)]
    [InlineData("ann@a.example\nben_b.example#EXT#@a.example", 2, ListFault.Invalid)]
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
        var text = ListFile.TextOf([.. encoding.Preamble, .. encoding.GetBytes("E-Mail\tName\r\nj@müller.example\tJörg\r\n")]);
        Assert.Equal([new ListEntry(2, "j@xn--mller-kva.example")], AddressList.Of(text!).Entries);
    }

    [Theory]
    [InlineData("Student email,Parent email", null, "left")]
    [InlineData("Manager email,Employee email", null, "right")]
    [InlineData("Coach email,Email address", null, "right")]
    [InlineData("Student email,Parent email", "Parent email", "right")]
    public void Of_several_columns_the_own_or_the_chosen_one_is_read(string headings, string? chosen, string expected) =>
        Assert.Equal([$"{expected}@a.example"], AddressList.Of($"{headings}\nleft@a.example,right@a.example", chosen).Addresses);

    [Theory]
    [InlineData("Class 3b. Questions: office@b.example\nName,Email,Parent email", "Email", "Parent email")]
    [InlineData("Contact:,office@b.example,\n,,\nName,Email,Parent email", "Email", "Parent email")]
    [InlineData("Nom,Adresse de messagerie,Adresse de messagerie 2", "Adresse de messagerie", "Adresse de messagerie 2")]
    [InlineData("Display name,User principal name,Alternate email address", "User principal name", "Alternate email address")]
    [InlineData("E-Mail-Liste\nJméno,Adresa,Rodič", "Adresa", "Rodič")]
    [InlineData("office@b.example,,\nJméno,Adresa,Rodič", "Adresa", "Rodič")]
    [InlineData("Class 3b, room 2, Mrs Lee, 2026\nJméno,Adresa,Rodič", "Adresa", "Rodič")]
    [InlineData("Class 3b, room 2, ask office@b.example\nJméno,Adresa,Rodič", "Adresa", "Rodič")]
    [InlineData("Name,Email,Parent email\n,(required),(optional)", "Email", "Parent email")]
    [InlineData("Name,Student,Parent email", "Student", "Parent email")]
    [InlineData("Name,Email,Email", "2: Email", "3: Email")]
    [InlineData("Name,Email,", "Email", "3: mum@c.example")]
    [InlineData("Email list", "2: ann@a.example", "3: mum@c.example")]
    [InlineData("", "2: ann@a.example", "3: mum@c.example")]
    public void Several_columns_with_addresses_are_offered_whatever_their_headings(string above, string own, string other)
    {
        foreach (var delimiter in ",;\t|")
        {
            var text = $"{above}\r\nAnn,ann@a.example,mum@c.example\r\n\"Pat\",o'b@b.example,dad@c.example\r\n".Replace(',', delimiter);
            var list = AddressList.Of(text);
            Assert.Equal([own, other], list.Columns);
            Assert.Equal(Both, list.Addresses);
            Assert.Equal(["mum@c.example", "dad@c.example"], AddressList.Of(text, other).Addresses);
            Assert.Equal(4, AddressList.Of(text, AddressList.AllColumns).Addresses.Count());
        }
    }

    [Theory]
    [InlineData("a@a.example, b@a.example,\nc@a.example, d@a.example")]
    [InlineData("Lee, Ann <a@a.example>; Ben <b@a.example>;\nCy <c@a.example>; Di <d@a.example>")]
    public void Recipients_in_several_lines_are_all_read_unless_a_column_is_chosen(string text)
    {
        var list = AddressList.Of(text);
        Assert.Equal((AddressList.AllColumns, 4), (list.Column, list.Addresses.Count()));
        Assert.Equal(["a@a.example", "c@a.example"], AddressList.Of(text, list.Columns[0]).Addresses);
    }

    [Fact]
    public void The_aliases_of_Microsoft_365_are_read_only_if_chosen_and_one_by_one()
    {
        const string Text = "Proxy addresses,User principal name\nSMTP:ann@a.example+smtp:a+b@a.example,ann@a.example";
        Assert.Equal(["ann@a.example"], AddressList.Of(Text).Addresses);
        Assert.Equal(["ann@a.example", "a+b@a.example"], AddressList.Of(Text, "Proxy addresses").Addresses);
    }

    [Theory]
    [InlineData("shift_jis", "氏名,保護者メール,メールアドレス\r\n山田　ポン,mum@c.example,ann＠a.example")]
    [InlineData("shift_jis", "氏名,フリガナ,メール\r\n山田　太郎,ﾔﾏﾀﾞ,ann@a.example")]
    [InlineData("big5", "姓名,電子郵件\r\n王一,ann@a.example")]
    [InlineData("gbk", "姓名,家长邮箱,邮箱\r\n王一,mum@c.example,ann@a.example")]
    [InlineData("euc-kr", "이름,이메일\r\n김민수,ann@a.example")]
    [InlineData("windows-1252", "“Zoë” O’Brien–Šimek,ann@a.example")]
    public void Files_are_read_in_the_encoding_of_their_country(string name, string text)
    {
        TextBytes.Register();
        Assert.Equal(text, ListFile.TextOf(Encoding.GetEncoding(name).GetBytes(text)));
        Assert.Equal("ann@a.example", Assert.Single(AddressList.Of(text).Entries).Text);
    }

    [Fact]
    public void A_stray_zero_in_a_file_is_passed_over() =>
        Assert.Equal(["ann@a.example"], AddressList.Of(ListFile.TextOf([.. "Name,Email\nA\0nn,ann@a.example"u8])!).Addresses);

    [Fact]
    public void A_workbook_is_no_text() => Assert.Null(ListFile.TextOf([.. "PK\u0003\u0004\u0014\0\0\0"u8]));
}
