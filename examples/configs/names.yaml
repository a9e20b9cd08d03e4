# Three load balancers on one database. The zone of example.org is in another account.
# Try it: npx --no-install muster rehearse --config names.yaml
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
        name: www
        home:
          cluster: prod
          service: www
          targetGroupArn: arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/www/0123456789abcdef
        standby:
          cluster: prod
          service: www
          targetGroupArn: arn:aws:elasticloadbalancing:eu-central-1:111122223333:targetgroup/www/fedcba9876543210
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
      - kind: ecs
        name: api
        home:
          cluster: prod
          service: api
          targetGroupArn: arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/api/0123456789abcdef
        standby:
          cluster: prod
          service: api
          targetGroupArn: arn:aws:elasticloadbalancing:eu-central-1:111122223333:targetgroup/api/fedcba9876543210
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
      - kind: ecs
        name: admin
        home:
          cluster: prod
          service: admin
          targetGroupArn: arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/admin/0123456789abcdef
        standby:
          cluster: prod
          service: admin
          targetGroupArn: arn:aws:elasticloadbalancing:eu-central-1:111122223333:targetgroup/admin/fedcba9876543210
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
    traffic:
      strategy: stop # one flag moves all names, and no record changes
      flag: { bucket: store-flag-frankfurt, key: store/standby-is-active }
      healthCheckId: 11111111-2222-3333-4444-555555555555
      recordsInStack: false # muster adopt-record makes the failover pairs
      record: www.store.example.com # the main entrance: choose the name that takes writes
      hostedZoneId: Z0EXAMPLECOM
      home: { target: www-123456.eu-west-1.elb.amazonaws.com }
      standby: { target: www-654321.eu-central-1.elb.amazonaws.com }
      entrances:
        - record: api.store.example.com
          hostedZoneId: Z0EXAMPLECOM # optional, because it is the main entrance's zone
          home: { target: api-123456.eu-west-1.elb.amazonaws.com }
          standby: { target: api-654321.eu-central-1.elb.amazonaws.com }
          healthUrl: https://api.store.example.com/health
        - record: admin.example.org
          hostedZoneId: Z0EXAMPLEORG
          zoneRole: arn:aws:iam::444455556666:role/read-zone # it only reads that zone
          home: { target: admin-123456.eu-west-1.elb.amazonaws.com }
          standby: { target: admin-654321.eu-central-1.elb.amazonaws.com }
          healthUrl: https://admin.example.org/health
    verify:
      healthUrl: https://www.store.example.com/health
      writeUrl: https://www.store.example.com/health/write # always on the main entrance
    drill:
      record: drill.store.example.com # an unused name in the main entrance's zone
      scaleOut_percent: 25
      smokeTests: # each goes to the load balancer of its host
        - { kind: http, name: front-page, url: "https://www.store.example.com/" }
        - { kind: http, name: api, url: "https://api.store.example.com/v1/ping" }
