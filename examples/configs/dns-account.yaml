# The hosted zone is in another account. `muster zone-role` prints the template for its owner.
# Try it: npx --no-install muster rehearse --config dns-account.yaml
version: 1
slack: { team_id: T01ABCDEF, app_id: A01ABCDEF, channel: C01ABCDEF }
people:
  mia: { name: Mia Berg, slack: U01MIA, approver: true }
  raj: { name: Raj Rao, slack: U01RAJ, approver: true }
  zoe: { name: Zoe Kim, slack: U01ZOE, approver: true }
applications:
  store:
    home: eu-west-1
    standby: eu-central-1
    database:
      kind: aurora-global
      globalCluster: store
      home: store-ireland
      standby: store-frankfurt
      writesThrough: cluster
      maxLoss_s: 60
    services:
      - kind: ecs
        name: web
        home: { cluster: prod, service: web }
        standby: { cluster: prod, service: web }
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
    traffic:
      strategy: record
      record: store.example.com
      hostedZoneId: Z0123456789ABC
      zoneRole: arn:aws:iam::444455556666:role/muster-dns # it reads, and muster-dns-write changes the record
      home: { target: store-123456.eu-west-1.elb.amazonaws.com }
      standby: { target: store-654321.eu-central-1.elb.amazonaws.com }
    verify:
      healthUrl: https://store.example.com/health
      writeUrl: https://store.example.com/health/write # a harmless POST, by which Muster measures the downtime
    drill:
      scaleOut_percent: 25 # a drill starts new tasks in the standby
      smokeTests: [{ kind: http, name: front-page, url: "https://store.example.com/" }]
