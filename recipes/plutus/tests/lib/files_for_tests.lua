-- For the tests of these recipes alone: the files of plutus-ops, and those by which an upstream repository deploys.

local crypto = require 'crypto'

local M = {}

--- Another table with the same values.
function M.copy(values)
  local all = {}
  for name, value in pairs(values) do
    all[name] = value
  end
  return all
end

--- A commit that a word stands for.
function M.commit(word)
  return crypto.sha256(word):sub(1, 40)
end

--- The files of plutus-ops, written as people write: the highest port is not the last, one entry has none, and what
--- looks like code may be a comment or a text.
--- @return table<string, string>
function M.ops()
  local files = {
    ['deploy.cue'] = [[
package bitte

#jobs: {
	#portBase: *null | uint // never "#portBase: 9000"
	play: "github:example/marlowe-cardano?rev=\(#revs.marlowe)#play"
	site: "github:example/marlowe-website?rev=\(#revs.marloweWebsite)#site"
}

#namespaces: Namespace

#namespaces: {
	"production": {
		vars: #revs: revisions["production"]
		jobs: #jobs & {#namespace: "prod", #portBase: 1820}
	}

	"staging": {
		vars: {
			#revs: revisions["staging"] // main
			#says: "}, \(nobody["{"])"
		}
		// who changes the port tells ops
		jobs: #jobs & {
			#namespace: "staging"
			#portBase: 1787
		}
	}

	"pioneers": {
		vars: #revs: revisions["pioneers"]
		jobs: #jobs & {#namespace: "pioneers"}
	} // the last one
}
]],
    ['revisions/combined.cue'] = [[
package revisions

import (
	"github.com/example/plutus-ops/pkg/revisions/production:production"
	"github.com/example/plutus-ops/pkg/revisions/staging:staging" // main
	"github.com/example/plutus-ops/pkg/revisions/pioneers:pioneers"
)

"production": production
"staging": staging
"pioneers": pioneers
]],
    ['clusters/plutus/playground/default.nix'] = [[
{ config, ... }: {
  # namespaces = { none };
  services.nomad.namespaces = {
    production.description = "Production; ${config.name}";

    staging = { description = "Staging"; };

    pioneers.description = "Pioneers";
  };
  cluster = { name = "plutus-playground"; };
}
]],
  }
  for _, folder in ipairs { 'production', 'staging', 'pioneers' } do
    for _, key in ipairs { 'marlowe', 'marloweWebsite' } do
      files[('revisions/%s/%s.cue'):format(folder, key)] = ('package %s\n\n%s: "%s"\n'):format(folder, key,
        M.commit(folder .. key))
    end
  end
  return files
end

--- The files by which an upstream repository deploys.
--- @param rule? string lines between the name of the branch and the table
--- @return table<string, string>
function M.upstream(rule)
  return {
    ['.github/workflows/deploy.yml'] = [[
name: "Deploy"
on:
  push:
    branches:
      - main # staging
      - sprint-*
jobs:
  deploy:
    runs-on: ubuntu-latest
]],
    ['scripts/deploy-bitte'] = ([[
#!/usr/bin/env bash
readonly name="marlowe"

ref="${GITHUB_REF_SLUG:-}"
%s
declare -A ref_env_mapping=(
    [main]=staging
    [sprint-]=sprint # of this month
)

env="${ref_env_mapping[${ref}]}"
]]):format(rule or 'ref="${ref//[0-9]/}"'),
  }
end

return M
