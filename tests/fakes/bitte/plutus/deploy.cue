package bitte

import (
	jobDef "github.com/input-output-hk/plutus-ops/pkg/jobs:jobs"
	"github.com/input-output-hk/plutus-ops/pkg/revisions:revisions"
)

let fqdn = "@domain@"

Namespace: [Name=_]: {
	vars: {
		namespace: Name
		#revs: [string]: =~"^[0-9a-f]{40}$"
		#variant: string@testnet@
		#flakes: [string]: string
		#flakes: {
			if #variant == "plutus" {
				let apps = "github:input-output-hk/plutus-apps?rev=\(#revs.plutus)"
				webGhcServer: "\(apps)#web-ghc-server-entrypoint"
				for side in ["client", "server"] {
					"plutus-playground-\(side)": "\(apps)#plutus-playground-\(side)-entrypoint"
				}
			}
			if #variant == "marlowe" {
				let cardano = "github:input-output-hk/marlowe-cardano?rev=\(#revs.marlowe)"
				let website = "github:input-output-hk/marlowe-website?rev=\(#revs.marloweWebsite)"
				webGhcServer:   "\(cardano)#web-ghc-server-entrypoint"
				marloweRun:     "\(cardano)#marlowe-run-entrypoint"
				marloweWebsite: "\(website)#marlowe-website-entrypoint"
				for side in ["client", "server"] {
					"marlowe-playground-\(side)": "\(cardano)#marlowe-playground-\(side)-entrypoint"
				}
			}
		}
	}
	jobs: [string]: jobDef.#Job
}

#Playground: jobDef.#Job & {
	#variant: string
	#part:    string
	#host:    string

	#components: {
		"\(#variant)-playground-client": {
			flake:  "\(#variant)-playground-client"
			domain: #host
			memory: 32
		}
		"\(#variant)-playground-server": {
			flake:  "\(#variant)-playground-server"
			domain: #host
			rule:   "Host(`\(#host)`) && PathPrefix(`/api`)"
			env: {
				WEBGHC_URL:           "web-ghc-\(#part).\(fqdn)"
				FRONTEND_URL:         "https://\(#host)"
				GITHUB_CALLBACK_PATH: "/#/gh-oauth-cb"
			}
			secret: "\(#variant)/github"
		}
	}
}

#jobs: {
	#namespace: string
	#portBase: @port_type@
	#variant: string

	"web-ghc-server": jobDef.#Job & {
		#components: "web-ghc-server": {
			flake:  "webGhcServer"
			domain: "web-ghc-\(#namespace).\(fqdn)"
			rule:   "Host(`\(domain)`,`webghc.\(fqdn)`)"
			check:  "/health"
			memory: 4000
			if #portBase != null {
				port: #portBase
			}
		}
	}
	if #variant == "plutus" {
		"plutus-playground": #Playground & {
			#variant: "plutus"
			#part:    #namespace
			if #namespace == "plutus-apps-prod" {
				#host: "playground.plutus.test"
			}
			if #namespace != "plutus-apps-prod" {
				#host: "plutus-playground-\(#namespace).\(fqdn)"
			}
			if #portBase != null {
				#components: "plutus-playground-client": port: #portBase + 1
				#components: "plutus-playground-server": port: #portBase + 2
			}
		}
	}
	if #variant == "marlowe" {
		"marlowe-playground": #Playground & {
			#variant: "marlowe"
			#part:    #namespace
			if #namespace == "prod" {
				#host: "play.marlowe.test"
			}
			if #namespace != "prod" {
				#host: "marlowe-playground-\(#namespace).\(fqdn)"
			}
			if #portBase != null {
				#components: "marlowe-playground-client": port: #portBase + 3
				#components: "marlowe-playground-server": port: #portBase + 4
			}
		}
		"marlowe-website": jobDef.#Job & {
			#components: "marlowe-website": {
				flake:  "marloweWebsite"
				check:  "/index.html"
				memory: 32
				if #namespace == "prod" {
					domain: "marlowe.test"
				}
				if #namespace != "prod" {
					domain: "marlowe-website-\(#namespace).\(fqdn)"
				}
				if #portBase != null {
					port: #portBase + 5
				}
			}
		}
		"marlowe-run": jobDef.#Job & {
			#components: "marlowe-run": {
				flake: "marloweRun"
				check: "/api/healthcheck"
				if #namespace == "prod" {
					domain: "run.marlowe.test"
				}
				if #namespace != "prod" {
					domain: "marlowe-run-\(#namespace).\(fqdn)"
				}
				if #portBase != null {
					port: #portBase + 6
					more: [
						{Label: "pab-node", Value: #portBase + 7},
						{Label: "pab-chain-index", Value: #portBase + 8},
						{Label: "pab-signing-process", Value: #portBase + 9},
						{Label: "pab-wallet", Value: #portBase + 10},
					]
				}
			}
		}
	}
}

#namespaces: Namespace

#namespaces: {
@namespaces@}

for nsName, nsValue in #namespaces {
	rendered: "\(nsName)": {
		for jName, jValue in nsValue.jobs {
			let job = jValue & {#name: jName, #namespace: nsName, #flakes: nsValue.vars.#flakes}
			"\(jName)": Job: job.Job
		}
	}
}
