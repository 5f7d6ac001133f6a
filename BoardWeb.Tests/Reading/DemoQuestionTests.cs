using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Integrations.Archive;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Demo;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>The quality of the ranking, with model-labelled questions about the demonstration.</summary>
[Trait("Run", "slow")]
public sealed class DemoQuestionTests
{
    /// <summary>The mean of 1 / place of the right topic. It leaves room for changes of the demonstration.</summary>
    private const double MinReciprocalRank = 0.85;

    /// <summary>Each with the beginning of the title of the topic that answers it.</summary>
    private static readonly (string Question, string Title)[] English =
    [
        ("how can I reserve the cargo bike", "The cargo bike"),
        ("why does my bicycle creak when it is raining", "It creaks"),
        ("what is a good lock for a bike that stays outside at night", "Which lock"),
        ("am I too old to learn riding a bicycle", "Learning to ride"),
        ("the readings of my moisture sensor keep jumping", "Moisture sensor"),
        ("why are my solder joints dull and grey", "Grey solder joints"),
        ("there is no wifi on the roof", "The roof has no Wi-Fi"),
        ("an old radio is humming, can it be repaired", "My grandfather's radio"),
        ("how do I get back a file that I deleted with all its versions", "I have deleted the poster"),
        ("which tomato should I plant", "Tomatoes"),
        ("who is eating the bean plants", "Something eats our beans"),
        ("is it normal that compost gets hot", "The compost is too hot"),
        ("what can I do with all these courgettes", "Too many courgettes"),
        ("why does my bread come out flat", "My bread is as flat"),
        ("a soup recipe for forty people", "Soup for forty"),
        ("where can I borrow a ladder", "Who has the long ladder"),
        ("should I glue a split leg of a chair", "Chair leg split"),
        ("sharpening the iron of a hand plane", "How do I sharpen a plane iron"),
        ("how to fix a squeaking stair step", "The third step squeaks"),
        ("when will the lift be repaired", "The lift"),
    ];

    /// <summary>These ask about a topic of the demonstration in their language, so the result must name the right post.</summary>
    private static readonly (string Question, string Text)[] Others =
    [
        ("Was ist der Feierabend?", "der Feierabend"),
        ("Wie sagt man in Wien zu den Tüten?", "das Sackerl"),
        ("Warum gehen Esel nicht durch das Wasser?", "Ein Esel geht"),
        ("Welche Wörter sind wie die Zeitungen?", "Die Zeitung"),
        ("Wer ist zu der Einweihungsfeir eingeladen?", "die Einweihungsfeier"),
        ("¿Cómo se dice papa en México?", "En México"),
        ("Qui habite dans une boîte aux lettres ?", "au facteur"),
    ];

    [Fact]
    public async Task Questions_find_their_topics_in_English_and_German_also_with_a_typo()
    {
        await using var board = await NewBoard.StartAsync(Engine.MariaDB);
        await new DemoImport(board.Node.Url, board.Token, "ring").RunAsync(DateTimeOffset.UtcNow, default);
        using var http = board.Node.Client(board.Token);
        foreach (var (title, body, _) in GermanDemo.Topics)
            (await http.PostAsJsonAsync("/api/v1/channels/general/topics", new { title, body })).EnsureSuccessStatusCode();
        await board.Node.IndexAsync();
        foreach (var questions in new[] { English, GermanDemo.Topics.Select(topic => (topic.Question, topic.Title)) })
        foreach (var typed in new Func<string, string>[] { question => question, WithTypo })
        {
            var places = new List<int>();
            foreach (var (question, title) in questions)
            {
                var titles = (await AskAsync(typed(question))).Select(item => (string)item!["title"]!).ToList();
                places.Add(1 + titles.FindIndex(found => found.StartsWith(title, StringComparison.Ordinal)));
            }
            Assert.True(places.Average(place => place == 0 ? 0 : 1.0 / place) >= MinReciprocalRank, string.Join(' ', places));
        }
        foreach (var (question, text) in Others)
            Assert.Contains(text, (string?)(await AskAsync(question))[0]!["post"]!["body"], StringComparison.Ordinal);

        async Task<JsonArray> AskAsync(string question)
        {
            var page = await http.GetFromJsonAsync<JsonNode>($"/api/v1/search?match=some&limit=10&q={Uri.EscapeDataString(question)}");
            return page!["items"]!.AsArray();
        }
    }

    /// <summary>The longest word loses its third letter.</summary>
    private static string WithTypo(string question)
    {
        var word = question.Split(' ').MaxBy(each => each.Length)!;
        return question.Replace(word, word.Remove(2, 1), StringComparison.Ordinal);
    }
}
