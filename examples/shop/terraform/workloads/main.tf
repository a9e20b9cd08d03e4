# The shop's tasks in one region, and in home's state the record that users resolve.
terraform {
  required_version = ">= 1.11"
  required_providers {
    aws = { source = "hashicorp/aws", version = ">= 5.100, < 7" }
  }
}

variable "region" { type = string }
variable "home_region" { type = string }
variable "active_region" { type = string } # The region that users are routed to.
variable "account" { type = string }
variable "name_suffix" { type = string } # IAM names are global.
variable "domain" { type = string }
variable "hosted_zone_id" { type = string }
variable "platform_states" { type = map(string) } # The path of the platform's state, by region.
variable "owns_record" { default = true }         # False after `muster adopt-record` has replaced the record.
variable "image" { default = "public.ecr.aws/docker/library/node:24-alpine" }

provider "aws" {
  region = var.region
  default_tags { tags = { application = "shop" } }
}

data "terraform_remote_state" "platform" {
  for_each = toset([var.region, var.active_region])
  backend  = "local"
  config   = { path = var.platform_states[each.key] }
}

locals {
  is_home  = var.region == var.home_region
  platform = data.terraform_remote_state.platform[var.region].outputs.platform
  active   = data.terraform_remote_state.platform[var.active_region].outputs.platform
  secret   = "arn:aws:secretsmanager:${var.region}:${var.account}:secret:shop/database-password"
}

resource "aws_cloudwatch_log_group" "web" {
  name              = "/shop/web"
  retention_in_days = 7
}

resource "aws_iam_role" "execution" {
  name = "shop-execution${var.name_suffix}"
  assume_role_policy = jsonencode({ Version = "2012-10-17", Statement = [
    { Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "ecs-tasks.amazonaws.com" } },
  ] })
}

resource "aws_iam_role_policy" "execution" {
  name = "start-tasks"
  role = aws_iam_role.execution.id
  policy = jsonencode({ Version = "2012-10-17", Statement = [
    { Effect = "Allow", Action = ["logs:CreateLogStream", "logs:PutLogEvents"], Resource = "${aws_cloudwatch_log_group.web.arn}:*" },
    { Effect = "Allow", Action = "secretsmanager:GetSecretValue", Resource = "${local.secret}-??????" },
  ] })
}

resource "aws_ecs_task_definition" "web" {
  family                   = "shop-web"
  requires_compatibilities = ["FARGATE"]
  network_mode             = "awsvpc"
  cpu                      = 256
  memory                   = 512
  execution_role_arn       = aws_iam_role.execution.arn
  runtime_platform {
    cpu_architecture        = "ARM64"
    operating_system_family = "LINUX"
  }
  container_definitions = jsonencode([{
    name      = "web"
    image     = var.image
    essential = true
    # There is no image to build. A task definition may have 64 KB.
    command      = ["node", "--input-type=module", "--eval", file("${path.module}/../../app/server.mjs")]
    portMappings = [{ containerPort = 8080, hostPort = 8080, protocol = "tcp" }]
    environment = [
      { name = "AWS_REGION", value = var.region },
      { name = "DATABASE_HOST", value = local.platform.database_host },
      { name = "DATABASE_NAME", value = "postgres" },
    ]
    secrets = [{ name = "DATABASE_PASSWORD", valueFrom = local.secret }]
    logConfiguration = {
      logDriver = "awslogs"
      options   = { awslogs-group = aws_cloudwatch_log_group.web.name, awslogs-region = var.region, awslogs-stream-prefix = "web" }
    }
  }])
}

resource "aws_ecs_service" "web" {
  name            = "web"
  cluster         = local.platform.cluster.arn
  task_definition = aws_ecs_task_definition.web.arn
  launch_type     = "FARGATE"
  desired_count   = local.is_home ? 2 : 1
  network_configuration {
    subnets          = local.platform.subnets
    security_groups  = [local.platform.tasks_group]
    assign_public_ip = true
  }
  load_balancer {
    target_group_arn = local.platform.target_group
    container_name   = "web"
    container_port   = 8080
  }
  depends_on = [aws_iam_role_policy.execution]
  lifecycle { ignore_changes = [desired_count] } # Muster changes it, and the bounds below.
}

resource "aws_appautoscaling_target" "web" {
  service_namespace  = "ecs"
  scalable_dimension = "ecs:service:DesiredCount"
  resource_id        = "service/${local.platform.cluster.name}/${aws_ecs_service.web.name}"
  min_capacity       = local.is_home ? 2 : 1
  max_capacity       = local.is_home ? 4 : 2
  lifecycle { ignore_changes = [min_capacity, max_capacity, suspended_state] }
}

resource "aws_cloudwatch_metric_alarm" "errors" {
  alarm_name          = "shop-errors" # for `verify.alarms` in muster.yaml
  evaluation_periods  = 1
  comparison_operator = "GreaterThanOrEqualToThreshold"
  threshold           = 10
  treat_missing_data  = "notBreaching"

  metric_query {
    id          = "errors"
    expression  = "balancer + tasks"
    return_data = true
  }

  # The load balancer counts its own errors apart from those that the tasks send.
  dynamic "metric_query" {
    for_each = { balancer = "HTTPCode_ELB_5XX_Count", tasks = "HTTPCode_Target_5XX_Count" }
    content {
      id = metric_query.key
      metric {
        namespace   = "AWS/ApplicationELB"
        metric_name = metric_query.value
        dimensions  = { LoadBalancer = local.platform.balancer.arn_suffix }
        stat        = "Sum"
        period      = 60
      }
    }
  }
}

resource "aws_route53_record" "shop" {
  count           = local.is_home && var.owns_record ? 1 : 0
  zone_id         = var.hosted_zone_id
  name            = var.domain
  type            = "A"
  allow_overwrite = true # The undo of `muster adopt-record` creates it outside Terraform.
  alias {
    name                   = local.active.balancer.dns_name
    zone_id                = local.active.balancer.zone_id
    evaluate_target_health = false
  }
}
