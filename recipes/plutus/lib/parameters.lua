-- Parameters that several recipes take.

local ALL = {
  ops = param.path { default = '../plutus-ops', help = 'local checkout of the plutus-ops repository' },
  environment = param.string { help = 'name of the environment in deploy.cue, such as staging' },
  github = param.url {
    env = 'GITHUB_API_URL', default = 'https://api.github.com', may_change = true, help = "address of GitHub's API",
  },
  github_token = param.secret {
    env = 'GITHUB_TOKEN', required = false, may_change = true,
    help = 'token with permission to write to plutus-ops and open pull requests',
  },
  nomad = param.url { env = 'NOMAD_ADDR', help = 'Nomad address, such as https://nomad.plutus.example' },
  nomad_token = param.secret {
    env = 'NOMAD_TOKEN', required = false, may_change = true,
    help = 'Nomad ACL token; to get one, run: vault read -field secret_id nomad/creds/admin',
  },
  vault = param.url { env = 'VAULT_ADDR', required = false, help = 'Vault address' },
  vault_token = param.secret {
    env = 'VAULT_TOKEN', required = false, may_change = true, help = 'Vault token; to show yours, run: vault print '
      .. 'token',
  },
  core = param.string {
    required = false, help = 'ssh destination of the server core-1, such as root@HOST; if omitted, you deploy core-1 '
      .. 'manually',
  },
}

local parameters = {}

parameters.of = param.picker(ALL)

return parameters
