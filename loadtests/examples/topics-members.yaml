# Pages that are in no cache. `scripts/measure-builds topics-members` generates a board, accounts and topics, and runs this file.
# For your own board, fill members.csv and topics.csv as day.yaml describes, with some thousand topics in a random order.
name: topics-members
description: Members read another old topic with each request.
data:
  members: { file: members.csv, order: constant }
  topics: topics.csv
headers: { Accept-Language: en, User-Agent: "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0" }
people: 100

each-person:
  - get: /signin
  - submit: form:has([name=Password])
    form: { Name: "${members.name}", Password: "${members.password}" }

steps:
  - { name: old topic, get: "/t/${topics.id}", check: { contains: [/signout, 'id="posts"'] } }

warm-up: 20s
load:
  - inject-random: { rate: 50, during: 1m }
