resource "aws_acm_certificate" "this" {
  domain_name       = var.domain
  validation_method = "DNS"
}

# One record validates the name in every region of an account (ACM User Guide, "DNS validation"), so home's state owns it.
resource "aws_route53_record" "certificate" {
  count   = local.is_home ? 1 : 0
  zone_id = var.hosted_zone_id
  name    = one(aws_acm_certificate.this.domain_validation_options[*].resource_record_name)
  type    = one(aws_acm_certificate.this.domain_validation_options[*].resource_record_type)
  records = [one(aws_acm_certificate.this.domain_validation_options[*].resource_record_value)]
  ttl     = 60
}

resource "aws_acm_certificate_validation" "this" {
  certificate_arn = aws_acm_certificate.this.arn
  depends_on      = [aws_route53_record.certificate]
  timeouts { create = "30m" } # If it times out, the zone is probably not delegated.
}

resource "aws_lb" "this" {
  name               = "shop-${var.region}"
  load_balancer_type = "application"
  subnets            = aws_subnet.public[*].id
  security_groups    = [aws_security_group.balancer.id]
  client_keep_alive  = 300 # An open connection stays in the old region after a move, by default for an hour.
  depends_on         = [aws_internet_gateway.this]
}

resource "aws_lb_target_group" "web" {
  name                 = "shop-web"
  port                 = 8080
  protocol             = "HTTP"
  target_type          = "ip"
  vpc_id               = aws_vpc.this.id
  deregistration_delay = 10
  health_check {
    path                = "/healthz"
    interval            = 10
    healthy_threshold   = 2
    unhealthy_threshold = 10 # ECS replaces unhealthy tasks, and the database restarts during a promote.
  }
}

resource "aws_lb_listener" "https" {
  load_balancer_arn = aws_lb.this.arn
  port              = 443
  protocol          = "HTTPS"
  ssl_policy        = "ELBSecurityPolicy-TLS13-1-2-2021-06"
  certificate_arn   = aws_acm_certificate_validation.this.certificate_arn
  default_action {
    type             = "forward"
    target_group_arn = aws_lb_target_group.web.arn
  }
}

resource "aws_ecs_cluster" "this" { name = "shop" }
