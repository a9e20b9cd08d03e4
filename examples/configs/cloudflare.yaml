# CNAME records at Cloudflare, proxied or not. There is no hosted zone.
# Try it: npx --no-install muster rehearse --config cloudflare.yaml
version: 1
slack: { team_id: T0EXAMPLE, app_id: A0EXAMPLE, channel: C0INCIDENT }
people:
  ana: { name: Ana, slack: [U0ANA], approver: true }
  bo: { name: Bo, slack: [U0BO], approver: true }
  chen: { name: Chen, slack: [U0CHEN], approver: true }
applications:
  login:
    home: us-east-1
    standby: us-west-2
    database:
      kind: aurora-global
      globalCluster: login
      home: login-east
      standby: login-west
      writesThrough: cluster
      maxLoss_s: 60
    services:
      - kind: ecs
        name: web
        home:
          cluster: prod
          service: login
          targetGroupArn: arn:aws:elasticloadbalancing:us-east-1:111122223333:targetgroup/login/0123456789abcdef
        standby:
          cluster: prod
          service: login
          targetGroupArn: arn:aws:elasticloadbalancing:us-west-2:111122223333:targetgroup/login/fedcba9876543210
        active: { min: 2, desired: 2, max: 6 }
        idle: { min: 1, desired: 1, max: 2 }
    traffic:
      strategy: cloudflare
      zoneId: 023e105f4ecef8ad9ca31a8372d0c353 # on the zone's overview in Cloudflare
      tokenSecret: dns/cloudflare # a secret in the standby, with an API token that has DNS Write
      record: login.example.com
      names: [sso.example.com]
      home: { target: login-123456.us-east-1.elb.amazonaws.com }
      standby: { target: login-654321.us-west-2.elb.amazonaws.com }
    verify:
      healthUrl: https://login.example.com/health
      writeUrl: https://login.example.com/health/write # a harmless POST
      regionHeader: x-region # behind the proxy, only this shows which region answers
      resolvers: [1.1.1.1, 8.8.8.8]
    drill:
      smokeTests: [{ kind: http, name: front-page, url: "https://login.example.com/" }]
