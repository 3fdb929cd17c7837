package jobs

// A program of a job, behind a port of its own.
#Component: {
	flake: string // key of #flakes
	domain: string
	rule:   *"Host(`\(domain)`)" | string
	port:   *null | uint // null: nomad chooses one
	more:   *[] | [...{...}] // ports
	check:  *null | string // path that answers when it is healthy
	memory: *1024 | uint
	env: [string]: string
	secret: *null | string // in vault
}

#Job: {
	#components: [string]: #Component
	#flakes: [string]:     string
	#namespace: string // nomad's
	#name:      string

	Job: {
		ID:        #name
		Name:      #name
		Namespace: #namespace
		Type:      "service"
		Priority:  50
		Datacenters: *["eu-central-1"] | [...string]
		if #program == null {
			Constraints: [{LTarget: "${node.class}", Operand: "=", RTarget: "client"}]
		}
		if #program != null {
			Datacenters: ["dc1"]
			// Whatever fails has failed at once, and what is slow has a minute.
			Update: {MinHealthyTime: 1000000000, HealthyDeadline: 60000000000, ProgressDeadline: 0}
		}
		TaskGroups: [ for name, its in #components {
			Name:  name
			Count: 1
			if #program != null {
				RestartPolicy: {Attempts: 0, Interval: 5000000000, Delay: 1000000000, Mode: "fail"}
			}
			Networks: [{
				Mode: "host"
				if its.port == null {
					DynamicPorts: [{Label: name}]
				}
				if its.port != null {
					ReservedPorts: [{Label: name, Value: its.port}, for port in its.more {port}]
				}
			}]
			Services: [{
				Name:      "\(#namespace)-\(name)"
				PortLabel: name
				if #program != null {
					Provider: "nomad"
				}
				Tags: [
					#namespace,
					"ingress",
					"traefik.enable=true",
					"traefik.http.routers.\(#namespace)-\(name).rule=\(its.rule)",
					"traefik.http.routers.\(#namespace)-\(name).entrypoints=https",
					"traefik.http.middlewares.\(#namespace)-\(name)-ratelimit.ratelimit.average=100",
					"traefik.http.middlewares.\(#namespace)-\(name)-ratelimit.ratelimit.burst=250",
					"traefik.http.middlewares.\(#namespace)-\(name)-ratelimit.ratelimit.period=1m",
				]
				if its.check != null {
					let pause = {if #program == null {10000000000}, if #program != null {1000000000}}
					Checks: [{Type: "http", PortLabel: name, Path: its.check, Interval: pause, Timeout: 2000000000}]
				}
			}]
			Tasks: [{
				Name: name
				Env:  its.env
				if its.port == null {
					Env: PORT: "${NOMAD_PORT_\(name)}"
				}
				if its.port != null {
					Env: PORT: "\(its.port)"
				}
				KillTimeout: 30000000000
				if #program != null {
					Driver: "raw_exec"
					Config: command: #program
					Env: FLAKE: #flakes[its.flake]
					Resources: {CPU: 100, MemoryMB: 64}
				}
				if #program == null {
					Driver: "exec"
					Config: {flake: #flakes[its.flake], command: "/bin/entrypoint"}
					Resources: {CPU: 4000, MemoryMB: its.memory}
					Vault: Policies: ["nomad-cluster"]
					if its.secret != null {
						Templates: [{
							DestPath:     "secrets/env.txt"
							Envvars:      true
							EmbeddedTmpl: """
								{{with secret "kv/nomad-cluster/\(#namespace)/\(its.secret)"}}
								GITHUB_CLIENT_ID="{{.Data.data.GITHUB_CLIENT_ID}}"
								GITHUB_CLIENT_SECRET="{{.Data.data.GITHUB_CLIENT_SECRET}}"
								{{end}}
								"""
						}]
					}
				}
			}]
		}]
	}
}
