using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>Scenarios for a <see cref="KeptBoard"/>: the examples, and those with one kind of request.</summary>
internal static class ScenarioText
{
    private const string Posts = "posts";

    private const string Reply = "json: { body: \"A short reply of one or two sentences, as most replies are.\" }";

    /// <summary>Posts in one topic through the API.</summary>
    public static string Posting(Guid topic) => Of(Posts, $"steps: [{{ {Post(topic)} }}]");

    /// <summary>The file of an example.</summary>
    public static string PathOf(string example) => Path.Combine(Provenance.Repository, $"loadtests/examples/{example}.yaml");

    public static string Example(string name) => File.ReadAllText(PathOf(name));

    public static string OfGuests(string name, string path) => Of(name, $"steps: [{{ get: \"{path}\" }}]");

    /// <summary>With the token of a member.</summary>
    public static string OfProgram(string name, string path) =>
        Of(name, $$"""steps: [{ get: "/api/v1{{path}}", headers: { Authorization: "Bearer ${tokens.token}" } }]""");

    /// <param name="person">The number of the only reader.</param>
    public static string OfMembers(string name, string path, int person) =>
        Of(
            name,
            $$"""
            people: 1
            each-person:
              - get: /signin
              - submit: form:has([name=Password])
                form: { Name: "person{{person}}", Password: "${members.password}" }
            steps:
              - { get: "{{path}}", check: { contains: /signout } }
            """
        );

    private static string Post(Guid topic) =>
        $"post: /api/v1/topics/{topic}/posts, cookies: false, "
        + """headers: { Authorization: "Bearer ${token}", Idempotency-Key: "${uuid}" }, """
        + Reply;

    /// <summary>Random order gives all builds the same rows, but repeats some. So it is used only if the number of the iteration
    /// makes each address unique.</summary>
    private static string OrderFor(string steps) => steps.Contains("${iteration}", StringComparison.Ordinal) ? "random" : "circular";

    private static string Of(string name, string rest) =>
        $$"""
            name: "{{name}}"
            data:
              members: { file: members.csv, order: constant }
              profiles: { file: members.csv, order: {{OrderFor(rest)}} }
              tokens: tokens.csv
              topics: { file: topics.csv, order: {{OrderFor(rest)}} }
              posts: { file: posts.csv, order: {{OrderFor(rest)}} }
              words: { file: words.csv, order: {{OrderFor(rest)}} }
            headers: { Accept-Language: en, User-Agent: "{{Browser.Firefox}}" }
            {{rest}}
            """;
}
