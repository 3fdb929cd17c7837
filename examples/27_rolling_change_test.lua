local test = require 'test'

--- Returns fake hosts. The upgrade fails on the hosts in `broken`, and those in `unhealthy` fail the health check.
local function fleet(broken, unhealthy)
  local versions = {}
  return {
    ['ssh.run'] = function(call)
      if broken[call.host] then
        return { code = 100 }
      end
      versions[call.host] = call.list[4]
    end,
    ['http.get'] = function(call)
      return { status = unhealthy[call.url:match '//(%w+)'] or 200 }
    end,
    state = function() return versions end,
  }
end

local function upgrade(hosts, limit)
  local params = { hosts = 'web1,web2,web3,web4', version = '2.1' }
  return test.run('27_rolling_change.lua', { params = params, calls = { hosts }, limit = limit })
end

local NEW = 'shop=2.1'

test('one failure is tolerated, and only that host is retried', function()
  local broken = { web2 = true }
  local hosts = fleet(broken, {})
  local run = upgrade(hosts)
  test.equal({ run.exit, run.error.code }, { 1, 'RB1223' })
  test.equal(hosts.state(), { web1 = NEW, web3 = NEW, web4 = NEW })

  broken.web2 = nil
  test.equal(run:resume({ retry_failed = true }).status, 'ok')
  test.equal({ hosts.state().web2, run.steps['upgrade/web3'].attempts }, { NEW, 1 })
end)

test('a failed canary is not tolerated', function()
  local hosts = fleet({ web1 = true }, {})
  test.equal(upgrade(hosts).error.code, 'RB1210')
  test.equal(hosts.state(), {})
end)

test('an unhealthy canary stops the change', function()
  local hosts = fleet({}, { web1 = 503 })
  test.equal(upgrade(hosts).error.path, 'upgrade/after batch 1/web1 is healthy')
  test.equal(hosts.state(), { web1 = NEW })
end)

test('a limit that matches no host changes nothing, and can be corrected', function()
  local hosts = fleet({}, {})
  local run = upgrade(hosts, 'wbe*')
  test.equal({ run.error.code, hosts.state() }, { 'RB1224', {} })
  test.equal(run:resume({ limit = 'web*,!web3' }).status, 'ok')
  test.equal(hosts.state(), { web1 = NEW, web2 = NEW, web4 = NEW })
end)
