# ./connect load loadtests/examples/api.yaml
# The format is described in docs/operate/load-scenarios.md.
description: Programs read and post through the API.

data:
  posts: posts.csv

headers:
  Authorization: Bearer ${token}

setup:
  - post: /api/v1/channels
    json: { slug: measurements, title: Measurements }
    check:
      status: [201, 202, 409, 422] # it can exist already
  - post: /api/v1/channels/measurements/topics
    json:
      title: Load test ${run}
      body: Simulated programs reply here.
    take:
      topic: $.id
  - pause: 1s # so that all nodes list the topic

steps:
  - name: read
    weight: 6
    steps:
      - name: topics
        get: /api/v1/channels/measurements/topics?limit=20
        take:
          chosen: { json: "$.items[*].id", pick: random }
      - name: posts
        get: /api/v1/topics/${chosen}/posts?limit=20
      - pause: 100ms..300ms

  - name: reply
    weight: 3
    steps:
      - name: send
        post: /api/v1/topics/${topic}/posts
        headers:
          Idempotency-Key: ${uuid}
        json:
          body: ${posts.text}
        take:
          post: $.id
        thresholds:
          - p95 < 1s
      - name: read it
        get: /api/v1/posts/${post}
        check:
          json:
            $.body: ${posts.text}
      - pause: 500ms

  - name: new topic
    weight: 1
    post: /api/v1/channels/measurements/topics
    headers:
      Idempotency-Key: ${uuid}
    json:
      title: ${posts.title}
      body: ${posts.text}

warm-up: 5s
load:
  - ramping-constant: { copies: 10, during: 10s }
  - keep-constant: { copies: 10, during: 20s }

thresholds:
  - p99 < 2s
  - errors <= 0
