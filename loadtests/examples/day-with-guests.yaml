# The day of day.yaml with two differences: two in five visits are by guests, and open lists load their numbers of unread posts again when
# the board says so. All lists are visible, which is the most work. `scripts/measure-builds day-with-guests` generates a board and runs
# this file. For your own board, see the top of day.yaml.
name: day-with-guests
description: Members and guests read, members also search, react and post, and each has a page open.
data:
  members: { file: members.csv, order: constant }
  topics: { file: topics.csv, order: random }
  posts: { file: posts.csv, order: random }
headers: { Accept-Language: en, User-Agent: "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0" }
people: 2000

each-person:
  - get: /signin
    take:
      key: &key { regex: 'name="__RequestVerificationToken"[^>]* value="([^"]+)"' }
  - post: /signin
    form: { Name: "${members.name}", Password: "${members.password}", __RequestVerificationToken: "${key}" }
    check: &member { contains: /signout }
    take:
      key: *key
      channel: { regex: 'class="sub">\s*<a class="channel"[^>]* href="(/c/[^"]+)"', pick: random }
      first: { regex: 'class="title" href="/t/([0-9a-f-]{36})', pick: random }
  - steps:
      - { weight: 1, listen: /live, reload-on: unread }
      - { weight: 4, listen: "/t/${first}/live" }

# Members have 90 of the weights, as in day.yaml, and guests 60.
steps:
  # Regulars begin at the front page or in their channel. Most go on to a topic, at its first unread post.
  - weight: 14
    steps:
      - &front
        name: front page
        get: /
        check: *member
        take: &list
          stream: { regex: 'data-live="(/live[^"]*)"' }
          link: { regex: 'class="title" href="(/t/[^"]+)"', pick: random }
          unlocked: { regex: 'class="title" href="/t/([0-9a-f-]{36})[^>]*>(?!(?s:.{0,400})>locked<)', pick: random }
      - &list-stream { name: stream of a list, listen: "${stream}", reload-on: unread }
  - weight: 5
    steps:
      - &channel { name: channel, get: "${channel}", check: *member, take: *list }
      - *list-stream
  - weight: 32
    steps:
      - &any-list
        steps:
          - steps: [{ weight: 5, steps: [*front] }, { weight: 3, steps: [*channel] }]
          - *list-stream
          - &look { pause: 200ms..600ms }
      - name: recent topic
        get: ${link}
        check: *member
        take: &topic
          topic: &id { regex: '"/t/([0-9a-f-]{36})/feed"' }
          after: &after { regex: 'id="posts"(?:[^>]*data-after="([^"]*)")?' }
          last: &last { regex: ' id="p-([0-9a-f-]{36})"', pick: last }
      - &topic-stream { name: stream of a topic, listen: "/t/${topic}/live?after=${after}" }
      # The page's script reports what was read. Releases whose pages do not get no lines with this anchor.
      - &seen { name: page read, post: /write/read, form: { Topic: "${topic}", Post: "${last}", __RequestVerificationToken: "${key}" } }

  # Links and bookmarks lead to any topic of the past, which is seldom in a cache.
  - weight: 14
    steps:
      - { name: old topic, get: "/t/${topics.id}", check: *member, take: *topic }
      - *topic-stream
      - *seen
  - weight: 14
    steps:
      - steps:
          - { weight: 6, name: unread, get: /unread, check: *member }
          - { weight: 5, name: notifications, get: /notifications, check: *member }
          - { weight: 3, name: search, get: "/search?q=${posts.word}", check: { not-contains: still building its search index } }
      - &header-stream { name: stream of the header, listen: /header/live }

  # About one visit in ten is at the end of a running discussion. Reacting is more usual than writing.
  - weight: 10.8
    steps:
      - *any-list
      - name: end of a topic
        get: /t/${unlocked}?end=1
        take:
          topic: *id
          after: *after
          last: *last
          post: { regex: 'href="/p/([0-9a-f-]{36})#react"', pick: last }
          place: { regex: 'name="Place" value="([^"]+)"' }
      - *topic-stream
      - *seen
      - *look
      - steps:
          - weight: 4 # the script sends it when the screen has shown a further post
            name: read mark
            post: /write/read
            form: { Topic: "${topic}", Post: "${post}", __RequestVerificationToken: "${key}" }
          - weight: 5
            name: reaction
            post: /p/${post}?handler=react&toggle=like
            form: { __RequestVerificationToken: "${key}" }
            check: *member
          - weight: 1.8
            steps:
              - name: draft
                post: /write/draft
                form: { Place: "${place}", Body: "${posts.text}", Seen: 0, __RequestVerificationToken: "${key}" }
              - name: reply
                post: /t/${topic}
                form: { Body: "${posts.text}", FormKey: "${uuid}", __RequestVerificationToken: "${key}" }
                take: *topic
              - *topic-stream
              - *seen

  # One post in ten begins a topic.
  - weight: 0.2
    steps:
      - { name: form for a topic, get: "${channel}/new", check: *member }
      - *header-stream
      - name: new topic
        post: ${channel}/new
        form: { Title: "${posts.title}", Body: "${posts.text}", FormKey: "${uuid}", __RequestVerificationToken: "${key}" }
        take: *topic
      - *topic-stream
      - *seen

  # A guest takes the place of a member: their page stays open until that member's next visit. Most come from a search engine.
  - weight: 40
    steps:
      - { name: guest's old topic, get: "/t/${topics.id}", cookies: false, take: &guest-topic { topic: *id, after: *after } }
      - &guest-stream { name: guest's stream of a topic, listen: "/t/${topic}/live?after=${after}", cookies: false }
  - weight: 20
    steps:
      - name: guest's front page
        get: /
        cookies: false
        take: { link: { regex: 'class="title" href="(/t/[^"]+)"', pick: random } }
      - { name: guest's stream of a list, listen: /live, cookies: false }
      - steps:
          - { weight: 1, pause: 1ms }
          - weight: 1
            steps:
              - *look
              - { name: guest's recent topic, get: "${link}", cookies: false, take: *guest-topic }
              - *guest-stream

warm-up: 20s
load:
  - inject-random: { rate: 30, during: 1m }
thresholds:
  - p99 < 200ms
