// The libraries are those of tests/real/tools/terraform-provider-local.mod, so that they are built once.
module runbook.test/terraform-provider-aws

go 1.20

require (
	github.com/hashicorp/terraform-plugin-sdk v1.0.0
	golang.org/x/crypto v0.0.0-20190820162420-60c769a6c586
)
