-- Installs everything that the stack needs on this machine. Run it again when the checkout's dependencies change.
--
--   git clone https://github.com/CoopHive/coophive ../coophive
--   runbook run recipes/coophive/install

local accounts = require 'accounts'
local docker = require 'docker'
local docker_daemon = require 'docker_daemon'
local fs = require 'fs'
local git = require 'git'
local hardhat = require 'hardhat'
local parameters = require 'parameters'
local process = require 'process'
local programs = require 'programs'

local BACALHAU = 'https://github.com/bacalhau-project/bacalhau/releases/download/v1.0.3/'
  .. 'bacalhau_v1.0.3_linux_amd64.tar.gz'

-- The download is a tar.gz or a plain binary. It is renamed last, so a broken connection leaves no partial program.
local FETCH = [[set -e; mkdir -p ~/.local/bin; cd ~/.local/bin
trap 'rm -f bacalhau.download bacalhau.new' EXIT
curl -fsSL -o bacalhau.download "$0"
if head -c 4 bacalhau.download | grep -q ELF; then mv bacalhau.download bacalhau.new
else tar -xzOf bacalhau.download bacalhau >bacalhau.new
fi
chmod 755 bacalhau.new; mv bacalhau.new bacalhau]]

local p = recipe {
  name = 'coophive/install',
  summary = "Build the stack's dependencies and write its accounts to .env",
  params = parameters.of({ 'coophive' }, {
    eth_faucet = param.path { default = '../eth-faucet', help = 'eth-faucet checkout; cloned if it is missing' },
    bacalhau_url = param.url { default = BACALHAU, help = 'URL of the bacalhau binary or its tar.gz; downloaded '
      .. 'only if bacalhau is not on PATH' },
  }),
  needs = { git = '*', go = '*', node = '>=16', yarn = '*' },
  lock = 'coophive',
}

--- Whether a program is on PATH, for the body of a step.
local function has(program)
  return process.run({ 'sh', '-c', 'command -v "$0"', program, reads = true, check = false }).code == 0
end

--- Returns why Docker cannot be used, or nil. For the body of a step.
--- @return string?
local function docker_problem()
  if not has 'docker' then
    return 'docker is not installed'
  end
  return docker_daemon.problem() and 'the Docker daemon does not respond'
end

step('find the checkout', function()
  if not fs.exists(p.coophive .. '/go.mod') then
    fail {
      'there is no checkout of coophive in ' .. p.coophive,
      hint = ('git clone https://github.com/CoopHive/coophive "%s"'):format(p.coophive), exit = 40,
    }
  end
end)

-- 1. What boot needs.
local file = p.coophive .. '/.env'
step('write the accounts', { on_replay = 'repeat' }, function()
  if fs.exists(file) and fs.stat(file).size > 0 then
    return skip 'keeping the keys in the existing .env'
  end
  fs.write(file, accounts.of_development(), { mode = '0600' })
end)
accounts.of_env(file)
each('install yarn packages', { 'hardhat', 'frontend' }, { timeout = '30m' }, function(name)
  process.run { 'yarn', 'install', '--frozen-lockfile', cwd = p.coophive .. '/' .. name, idempotent = true }
end)
step('compile the contracts', { timeout = '10m' }, function()
  hardhat.compile { cwd = p.coophive .. '/hardhat' }
end)

-- 2. What the services need.
step('build coophive', { timeout = '30m' }, function()
  process.run { 'go', 'mod', 'download', cwd = p.coophive, idempotent = true }
  programs.build(p.coophive)
end)
step('install bacalhau', { timeout = '10m', on_replay = 'repeat' }, function()
  if programs.has_bacalhau 'bacalhau' then
    return
  end
  process.run { 'sh', '-c', FETCH, p.bacalhau_url, idempotent = true }
  if not programs.has_bacalhau 'bacalhau' then
    fail {
      'bacalhau is in ~/.local/bin, which is not on PATH', hint = 'export PATH=~/.local/bin:$PATH; then runbook resume',
      exit = 40,
    }
  end
end)

-- 3. What needs Docker, which is optional.
step('clone the faucet', { timeout = '10m', on_replay = 'repeat' }, function()
  if not fs.exists(p.eth_faucet) then
    git.clone('https://github.com/CoopHive/eth-faucet.git', p.eth_faucet)
  end
end)
step('build the faucet image', { timeout = '30m' }, function()
  local problem = docker_problem()
  if problem then
    return skip(problem .. '; it is required for the faucet, the web application and running jobs')
  end
  docker.build(p.eth_faucet, { tag = 'hive-faucet' })
end)
step('check the nvidia runtime', function()
  if docker_problem() or process.run({ 'sh', '-c', 'nvidia-smi -L', reads = true, check = false }).code ~= 0 then
    return skip 'docker or the GPU is not available'
  end
  if not docker.command({ 'info', '--format', '{{json .Runtimes}}', reads = true }).text:find('"nvidia"', 1, true) then
    fail {
      'docker cannot pass the GPU to containers: the nvidia runtime is missing',
      hint = 'install nvidia-container-toolkit, then run: nvidia-ctk runtime configure; systemctl restart docker; '
        .. 'runbook resume',
      exit = 40,
    }
  end
end)
