namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>An item of <c>steps</c>, <c>setup</c> or <c>each-person</c>.</summary>
internal abstract record Step;

/// <summary>Waits for a random time between two limits.</summary>
internal sealed record PauseStep(TimeSpan Least, TimeSpan Most) : Step;

/// <param name="Weights">One for each step, and one step is run. Empty if all are run in their order.</param>
internal sealed record GroupStep(IReadOnlyList<Step> Steps, IReadOnlyList<double> Weights) : Step
{
    /// <param name="chance">From 0, and less than 1.</param>
    public IReadOnlyList<Step> Choose(double chance)
    {
        var left = chance * Weights.Sum();
        for (var i = 0; i < Weights.Count; i++)
        {
            left -= Weights[i];
            if (left < 0 || i == Weights.Count - 1)
                return [Steps[i]];
        }
        return Steps;
    }
}

/// <param name="Name">The name in the report.</param>
/// <param name="Request">Makes the request from the variables, the target and the answer before it.</param>
internal sealed record RequestStep(
    string Name,
    long Line,
    Func<Values, Uri, Answer?, Request> Request,
    IReadOnlyList<(string Name, Template Value)> Headers,
    Checks Checks,
    IReadOnlyList<Extraction> Takes,
    TimeSpan Timeout
) : Step
{
    /// <summary>The answer is a live stream, which stays open.</summary>
    public bool Listens { get; init; }

    /// <summary>The event of the stream after which the page before it is loaded again; null for none.</summary>
    public string? ReloadsOn { get; init; }

    /// <summary>False if the person's cookies are neither sent nor changed.</summary>
    public bool HasCookies { get; init; } = true;
}

/// <param name="Content">Makes the content, again for a redirect; null if there is none.</param>
/// <param name="PostText">The field <c>body</c> of the content, which is the text of a post; null if there is none.</param>
internal sealed record Request(HttpMethod Method, Uri Address, Func<HttpContent>? Content = null, string? PostText = null)
{
    /// <exception cref="StepException">The text is no address.</exception>
    public static Uri Resolve(Uri root, string address, long line) =>
        Uri.TryCreate(root, address, out var resolved) ? resolved : throw new StepException(line, "the address is not valid");

    public Request WithForm(IReadOnlyList<KeyValuePair<string, string>> fields, bool multipart = false) =>
        this with
        {
            Content = () => multipart ? Multipart(fields) : new FormUrlEncodedContent(fields),
            PostText = fields.FirstOrDefault(field => field.Key.Equals("body", StringComparison.OrdinalIgnoreCase)).Value,
        };

    private static MultipartFormDataContent Multipart(IEnumerable<KeyValuePair<string, string>> fields)
    {
        var content = new MultipartFormDataContent();
        foreach (var (name, value) in fields)
            content.Add(new StringContent(value), name);
        return content;
    }
}
