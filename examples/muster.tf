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

# A copy of the runbooks in home, and Aurora's own events from there. Optional, unless a service has `kind: eks`.
module "muster_home" {
  source     = "./muster"
  region     = "us-east-1"
  providers  = { aws = aws.home }
  depends_on = [module.muster]
}

output "request_url" {
  value = module.muster.outputs["muster"].RequestUrl
}
