# Pages that are in no cache. `scripts/measure-builds topics-guests` generates a board and the ids of its topics, and runs this file.
# For your own board, put the ids of some thousand public topics into topics.csv, in a random order.
name: topics-guests
description: Each guest reads another old topic.
data:
  topics: topics.csv
headers: { Accept-Language: en, User-Agent: "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0" }

steps:
  - { name: old topic, get: "/t/${topics.id}", check: { contains: 'id="posts"' } }

warm-up: 20s
load:
  - inject-random: { rate: 50, during: 1m }
