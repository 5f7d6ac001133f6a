using Connect.BoardWeb.Reading.Presence;
using Connect.Node.Presence;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

public sealed class PresenceTallyTests
{
    [Fact]
    public void After_each_page_that_comes_or_goes_it_equals_a_count_of_all_pages()
    {
        var (topic, random) = (Guid.NewGuid(), new Random(1));
        PresentPerson?[] people =
        [
            null,
            .. Enumerable.Range(0, 30).Select(i => new PresentPerson(Guid.NewGuid(), $"{"aAbB"[i % 4]}{i % 5}")),
        ];
        var (tally, pages) = (new PresenceTally(topic), new List<PresentPerson?>());
        for (var step = 0; step < 1000; step++)
        {
            if (random.Next(50) < pages.Count)
            {
                var closed = pages[random.Next(pages.Count)];
                pages.Remove(closed);
                tally.Add(closed, -1);
            }
            else
            {
                pages.Add(people[random.Next(people.Length)]);
                tally.Add(pages[^1], 1);
            }
            Assert.Equal(TopicPresence.Of(topic, pages.OfType<PresentPerson>(), 0, pages.Count(page => page is null)), tally.Readers);
        }
    }
}
