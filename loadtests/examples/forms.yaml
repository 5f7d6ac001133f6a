# ./connect load loadtests/examples/forms.yaml
# The format is described in docs/operate/load-scenarios.md.
description: Members read pages and send forms, as a browser without scripts does.

data:
  posts: { file: posts.csv, order: random }

people: 10

# Once, with the administrator's token: a channel and a topic for the test.
setup:
  - post: /api/v1/channels
    headers: &administrator
      Authorization: Bearer ${token}
    json: { slug: measurements, title: Measurements }
    check:
      status: [201, 202, 409, 422] # it can exist already
  - post: /api/v1/channels/measurements/topics
    headers: *administrator
    json:
      title: Load test ${run}
      body: Simulated people reply here.
    take:
      topic: $.id

# Each person signs up, and keeps the cookie of their session.
each-person:
  - get: /signup
  - name: sign up
    submit: main form
    form:
      Name: load-${run}-${person}
      Password: ${uuid}
    check:
      html: form[action='/signout']

# Each iteration chooses one of these by its weight.
steps:
  - name: front page
    weight: 30
    get: /

  - name: read
    weight: 45
    steps:
      - name: channel
        get: /c/measurements
        take:
          link: { html: .topics a.title, attribute: href, pick: random }
      - pause: 500ms..2s
      - name: topic
        get: ${link}
        check:
          html: "#posts"

  - name: search
    weight: 10
    get: /search?q=${posts.word}

  - name: reply
    weight: 15
    steps:
      - name: open
        get: /t/${topic}?end=1
      - pause: 1s..3s
      - name: send
        submit: "#reply" # with its hidden fields
        form:
          # The board holds texts that newcomers repeat, but not thanks. For other texts, turn off its rules at /admin/sign-up/spam.
          Body: Thanks for sharing, that was **very helpful**. I will have a look at the ${posts.word}. (${iteration})
        thresholds:
          - p95 < 2s

warm-up: 5s
load:
  - ramping-inject: { rate: 10, during: 10s }
  - inject: { rate: 10, during: 20s }

thresholds:
  - p99 < 2s
  - errors <= 0
