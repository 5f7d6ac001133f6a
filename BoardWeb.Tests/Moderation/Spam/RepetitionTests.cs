using Connect.BoardWeb.Moderation.Spam;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation.Spam;

public sealed class RepetitionTests(ITestOutputHelper output)
{
    private const string Question = "Which varnish protects an oak table against sunlight, rain and red wine through several winters?";

    private readonly Replay _board = new();
    private readonly Advertisements _ads = new(1);

    public static TheoryData<string> Tricks => [.. Advertisements.Tricks];

    [Theory, MemberData(nameof(Tricks)), Trait("Run", "all")]
    public void At_most_five_of_200_variations_pass_and_all_are_one_wave(string trick) =>
        Assert.All(Advertisements.Templates.Keys, template =>
        {
            var board = new Replay();
            Assert.InRange(Enumerable.Range(0, 200).Count(_ => !board.Holds(_ads.Next(template, trick))), 1, 5);
            Assert.False(board.Holds(Question));
            Assert.Equal(200, Assert.Single(WaveGroups.In(board.Recent)).Count);
        });

    [Theory]
    [InlineData("git clone git@github.com:ann/boat", 0)]
    [InlineData("ssh pi@192.168.1.2", 0)]
    [InlineData("sign in as user@example.com", 0)]
    [InlineData("write to git@watches.com", 1)]
    [InlineData("write to sales@watches.com1", 1)]
    [InlineData("use actions/checkout@v4.1.1 and react@19.0.0-rc.1", 0)]
    public void An_address_in_a_command_is_no_contact(string text, int contacts) =>
        Assert.Equal(contacts, TextPrint.Of(text, "board.test").Named.Count);

    [Fact]
    public void At_most_five_of_200_variations_with_changing_sites_pass() =>
        Assert.InRange(Enumerable.Range(0, 200).Count(_ => !_board.Holds(_ads.Next("watches", "many-sites"))), 1, 5);

    [Theory]
    [InlineData("> Cheap watches https://ad.example unsubscribe")]
    [InlineData("> Cheap watches https://SITE.example unsubscribe")]
    [InlineData("NOISE\n--\nJoin our mailing list at https://ad.example")]
    [InlineData("NOISE\n> https://ad.example/attachments/1")]
    [InlineData("NOISE\n> https://ad.example/listinfo/watches")]
    [InlineData("cc: a@b Cheap watches https://SITE.example")]
    [InlineData("NOISE\ncc: https://ad.example a@b")]
    [InlineData("NOISE\ncc: sales@ad.example")]
    [InlineData("NOISE\nRegards\n+1 202 555 0143")]
    [InlineData("NOISE\nBest\nsales@ad.example")]
    [InlineData("NOISE\n--\n202.555.0143")]
    [InlineData("NOISE <sales@ad.example>")]
    [InlineData("NOISE\n\nCheap watches https://SITE.example")]
    public void The_form_of_an_email_hides_no_advertisement(string text)
    {
        Assert.InRange(Passing(() => text.Replace("NOISE", _ads.Noise(20)).Replace("SITE", _ads.Noise(1))), 1, 5);
        Assert.Equal(30, Assert.Single(WaveGroups.In(_board.Recent)).Count);
    }

    [Fact]
    public void People_repeat_their_own_signature_and_quote_that_of_a_member()
    {
        for (var i = 0; i < 30; i++)
            Assert.False(_board.Holds($"{_ads.Noise(8)}\nRegards\nann@home.example, +1 202 555 0143", "ann"));
        _board.Add($"{Question}\n--\nben@work.example", Trust.Member);
        Assert.Equal(30, Passing(() => $"{_ads.Noise(8)}\n> ben@work.example"));
    }

    [Fact]
    public void An_answer_does_not_let_one_account_repeat_a_link_without_end()
    {
        const string Text = $"{Question} https://shop.example/";
        Assert.False(_board.Holds(Text, "bot", "oak"));
        Assert.False(_board.Holds($"> {Question}\n\nVarnish {_ads.Noise(8)}", "ann", "oak"));
        Assert.InRange(Enumerable.Range(0, 30).Count(_ => !_board.Holds(Text, "bot")), 0, 4);
    }

    [Theory]
    [InlineData("Thanks!")]
    [InlineData("Thank you very much, that solved my problem. It works perfectly now!")]
    [InlineData("Hello everyone, I am new here and looking forward to learning from you all.")]
    [InlineData("Vielen Dank für die schnelle Antwort, das hat mir sehr geholfen.")]
    [InlineData("ありがとうございます。よろしくお願いします。")]
    [InlineData("See https://board.example/rules and http://127.0.0.1:8080/")]
    [InlineData("NOISE with ASP.NET on github.com")]
    [InlineData("https://github.com/NOISE/NOISE and https://www.youtube.com/watch?v=NOISE")]
    [InlineData($"> {Question}\n\nGood question, thanks!")]
    public void Many_newcomers_can_write_this(string text)
    {
        _board.Add(Question, Trust.Newcomer, "oak");
        for (var i = 0; i < 30; i++)
            Assert.False(_board.Holds(text.Replace("NOISE", _ads.Noise(1), StringComparison.Ordinal), topic: "oak"));
    }

    [Fact]
    public void A_link_counts_in_any_text_unless_a_member_has_brought_it_up()
    {
        _board.Add("Read https://manual.example/start", Trust.Member);
        Assert.Equal(30, Passing(() => $"{_ads.Noise(20)} https://manual.example/{_ads.Noise(1)}"));
        Assert.Equal(2, Passing(() => $"{_ads.Noise(20)} https://shop.example/{_ads.Noise(1)}"));
        _board.Add("Never open shop.example", Trust.Member);
        Assert.Equal(0, Passing(() => $"{_ads.Noise(20)} https://shop.example/"));
    }

    [Fact]
    public void A_class_shares_texts_or_links_but_no_advertisement()
    {
        Assert.Equal(30, Passing(() => Question, network: 1));
        Assert.Equal(30, Passing(() => $"{_ads.Noise(5)} https://school.example/", network: 2));
        Assert.Equal(30, Passing(() => $"Homework, week one, sorting exercise: https://pages.uni.edu/~{_ads.Noise(1)}", network: 4));
        Assert.InRange(Passing(() => _ads.Next("essays", "one-site"), network: 3), 1, 5);
    }

    [Fact]
    public void One_account_cannot_repeat_an_advertisement_without_end() =>
        Assert.Equal(3, Enumerable.Range(0, 30).Count(_ => !_board.Holds($"{Question} https://shop.example/", "ann")));

    [Theory]
    [InlineData("\n--\n")]
    [InlineData("\n> ")]
    public void A_link_counts_in_a_signature_or_quote(string between) =>
        Assert.Equal(2, Passing(() => $"{_ads.Noise(20)}{between}Buy watches https://shop.example/"));

    [Fact]
    public void Filler_posts_do_not_free_a_link_that_is_held()
    {
        Assert.Equal(2, Passing(() => $"{_ads.Noise(20)} https://shop.example/"));
        for (var i = 0; i < 3; i++)
            Assert.False(_board.Holds(_ads.Noise(20), "bot"));
        Assert.True(_board.Holds("https://shop.example/", "bot"));
        Assert.Equal(0, Passing(() => $"{_ads.Noise(20)} https://shop.example/"));
    }

    [Fact]
    public void A_question_that_a_wave_has_copied_is_not_selected_with_it()
    {
        Assert.False(_board.Holds(Question));
        Assert.Equal(1, Passing(() => $"{Question} https://shop.example/"));
        var wave = Assert.Single(WaveGroups.In(_board.Recent));
        Assert.Equal(_board.Recent[0].Post, Assert.Single(wave, post => WaveGroups.MayBeHonest(post, wave)).Post);
    }

    [Theory]
    [InlineData("LIST", "\n- ", true)]
    [InlineData("LIST", "\n- ", false)]
    [InlineData("LIST", ", ", true)]
    [InlineData("NOISE\n\nLIST", "\n1. ", true)]
    [InlineData("LIST\n\nNOISE", "\n", true)]
    public void A_list_that_grows_within_a_topic_passes(string form, string separator, bool copiesLatest)
    {
        const string Begun = "Buffet for the summer party: Lena brings potato salad, Marek brings grilled sausages";
        var list = Begun.Replace(", ", separator, StringComparison.Ordinal).Replace(": ", ":" + separator, StringComparison.Ordinal);
        Assert.False(_board.Holds(list, topic: "buffet"));
        for (var i = 0; i < (copiesLatest ? 20 : 10); i++)
        {
            var longer = $"{list}{separator}{_ads.Noise(1)} brings {_ads.Noise(2)}";
            Assert.False(_board.Holds(form.Replace("NOISE", _ads.Noise(2)).Replace("LIST", longer), topic: "buffet"), $"Copy {i} is held.");
            list = copiesLatest ? longer : list;
        }

        Assert.True(_board.Holds($"{list}{separator}Ann brings https://shop.example/", topic: "buffet"));
        Assert.True(_board.Holds($"{list}{separator}Ann brings sales@shop.example", topic: "buffet"));
        Assert.True(_board.Holds($"{list}{separator}Ann brings lemonade", topic: "elsewhere"));
    }

    [Fact]
    public void An_advertisement_does_not_pass_without_end_as_a_list()
    {
        var text = "Cheap replica watches, free shipping worldwide, visit DealKing";
        Assert.False(_board.Holds(text, topic: "noise"));
        Assert.InRange(Enumerable.Range(0, 200).Count(_ => !_board.Holds($"{text} {_ads.Noise(1)}", topic: "noise")), 0, 4);
        var board = new Replay();
        Assert.InRange(Enumerable.Range(0, 60).Count(_ => !board.Holds(text += $", {_ads.Noise(1)}", topic: "longer")), 1, 41);
    }

    [Fact]
    public void People_fill_in_the_lines_of_a_list()
    {
        var lines = "Monday Tuesday Wednesday Thursday Friday Saturday Sunday".Split(' ').Select(day => $"{day} watch:").ToArray();
        for (var i = 0; i < lines.Length; i++)
        {
            lines[i] += $" {_ads.Noise(1)}";
            Assert.False(_board.Holds(string.Join('\n', lines), topic: "rota"));
        }
    }

    [Theory, Trait("Run", "slow")]
    [InlineData(". ")]
    [InlineData("\n- ")]
    public void At_most_five_of_200_variations_without_a_link_pass_within_one_topic(string separator) =>
        Assert.All(Advertisements.Templates.Keys, template =>
        {
            var board = new Replay();
            var texts = Enumerable.Range(0, 200).Select(_ => _ads.Next(template, "no-link").Replace(". ", separator));
            Assert.InRange(texts.Count(text => !board.Holds(text, topic: "one")), 1, 5);
        });

    [Fact]
    public void An_approved_text_does_not_carry_an_advertisement()
    {
        _board.Add(Question, Trust.Approved);
        Assert.Equal(30, Passing(() => Question));
        Assert.InRange(Passing(() => $"{Question} {_ads.Next("essays", "many-sites")}"), 1, 5);
    }

    [Fact, Trait("Run", "all")]
    public void At_most_one_percent_of_a_mailing_list_is_held()
    {
        var mbox = Environment.GetEnvironmentVariable("CONNECT_MAILING_LIST");
        Assert.SkipWhen(mbox is null, "CONNECT_MAILING_LIST names no mbox file.");
        var (mails, held, oldest) = (Replay.MailsIn(mbox!), 0, 0);
        foreach (var (at, author, topic, text) in mails)
        {
            for (; (at - mails[oldest].At).TotalDays > RecentSamples.Days || _board.Recent.Count > RecentSamples.MaxPosts; oldest++)
                _board.Recent.RemoveAt(0);
            held += _board.Holds(text, author, topic) ? 1 : 0;
        }
        output.WriteLine($"{held} of {mails.Count} posts were held.");
        Assert.NotEmpty(mails);
        Assert.InRange(held, 0, mails.Count / 100);
    }

    private int Passing(Func<string> text, int network = 0) => Enumerable.Range(0, 30).Count(_ => !_board.Holds(text(), network: network));
}
