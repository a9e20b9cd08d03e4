# Deploys the folder "muster" that `npx --no-install muster package --out muster` writes beside this file (docs/reference/deployment.md).

provider "aws" {
  region = "us-west-2" # the standby region: Muster lives there
}

provider "aws" {
  alias  = "home"
  region = "us-east-1"
}

module "muster" {
  source = "./muster"
  region = "us-west-2"
}

# Apply the module in each home too. Only its alarm there tells you that the standby, and Muster with it, is lost.
module "muster_home" {
  source     = "./muster"
  region     = "us-east-1"
  providers  = { aws = aws.home }
  depends_on = [module.muster]
}

output "request_url" {
  value = module.muster.outputs["muster"].RequestUrl
}

output "paging" {
  value = module.muster.paging
}
