# Deploys the stacks of this package that belong into one region and account, with their functions' code and state machines.
# Written by `muster package`: change muster.yaml, not this file.

terraform {
  required_version = ">= 1.5"
  required_providers {
    aws = { source = "hashicorp/aws", version = ">= 5.0" }
  }
}

variable "region" {
  type        = string
  description = "Whose stacks are deployed; the AWS provider must be of this region."
}

variable "account" {
  type        = string
  default     = null
  description = "Only for an application in another account: its id. The provider must be of that account."
}

locals {
  stacks = {
    for stack in jsondecode(file("${path.module}/stacks.json")).stacks : stack.name => stack
    if stack.region == var.region && stack.account == var.account
  }
  code = toset(flatten([for stack in local.stacks : stack.code]))
}

data "aws_region" "current" {}

resource "aws_s3_bucket" "code" {
  bucket_prefix = "muster-code-"
  force_destroy = true
}

resource "aws_s3_bucket_public_access_block" "code" {
  bucket                  = aws_s3_bucket.code.id
  block_public_acls       = true
  block_public_policy     = true
  ignore_public_acls      = true
  restrict_public_buckets = true
}

# Named by their contents, and removed only after the stacks were updated: a roll-back needs the earlier ones.
resource "aws_s3_object" "code" {
  for_each = local.code
  bucket   = aws_s3_bucket.code.id
  key      = basename(each.key)
  source   = "${path.module}/${each.key}"

  lifecycle { create_before_destroy = true }
}

resource "aws_s3_object" "template" {
  for_each = local.stacks
  bucket   = aws_s3_bucket.code.id
  key      = "${each.key}-${filesha256("${path.module}/${each.value.template}")}.json"
  source   = "${path.module}/${each.value.template}"

  lifecycle { create_before_destroy = true }
}

resource "aws_cloudformation_stack" "muster" {
  for_each     = local.stacks
  name         = each.key
  template_url = "https://${aws_s3_bucket.code.bucket_regional_domain_name}/${aws_s3_object.template[each.key].key}"
  parameters   = { for name in each.value.bucketParameters : name => aws_s3_bucket.code.id }
  capabilities = ["CAPABILITY_NAMED_IAM"]
  depends_on   = [aws_s3_object.code]

  lifecycle {
    precondition {
      condition     = data.aws_region.current.id == var.region
      error_message = "The AWS provider is of ${data.aws_region.current.id}, and region says ${var.region}."
    }
  }
}

output "outputs" {
  description = "What each stack prints: RequestUrl is the address for Slack."
  value       = { for name, stack in aws_cloudformation_stack.muster : name => stack.outputs }
}

output "paging" {
  description = "What remains to be done before a page reaches someone. Terraform cannot see a topic's subscribers."
  value       = jsondecode(file("${path.module}/stacks.json")).paging
}
