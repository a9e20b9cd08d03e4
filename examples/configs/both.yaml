# Both regions serve users, by latency records. The database's writer is at home.
# Try it: npx --no-install muster rehearse take-out --config both.yaml
version: 1
slack: { team_id: T01ABCDEF, app_id: A01ABCDEF, channel: C01ABCDEF }
people:
  mia: { name: Mia Berg, slack: U01MIA, approver: true }
  raj: { name: Raj Rao, slack: U01RAJ, approver: true }
  zoe: { name: Zoe Kim, slack: U01ZOE, approver: true }
applications:
  cart:
    home: us-east-2
    standby: us-west-2
    serves: both
    database:
      kind: aurora-global
      globalCluster: cart
      home: cart-ohio
      standby: cart-oregon
      writesThrough: global # or cluster, with write forwarding
      maxLoss_s: 60
    services:
      - kind: ecs
        name: web
        home: { cluster: prod, service: web }
        standby: { cluster: prod, service: web }
        idle: { min: 4, desired: 6, max: 12 } # each region, while both serve
        active: { min: 8, desired: 12, max: 24 } # one region alone
    traffic:
      strategy: record
      routing: latency
      record: cart.example.com
      hostedZoneId: Z0123456789ABC
      home: { target: cart-123456.us-east-2.elb.amazonaws.com }
      standby: { target: cart-654321.us-west-2.elb.amazonaws.com }
      standbyCheckId: 7c9e6679-7425-40de-944b-e07fc1f90ae7 # the health check of the standby's record set
    verify:
      healthUrl: https://cart.example.com/health
      writeUrl: https://cart.example.com/health/write
    drill:
      record: drill.cart.example.com # an unused name in the zone
      smokeTests: [{ kind: http, name: front-page, url: "https://cart.example.com/" }]
