local test = require 'test'

--- Plays a cluster with these revisions of the shop: each names its image.
local function cluster(images)
  return {
    ['helm.upgrade'] = function(call)
      images[#images + 1] = call.values.image
      return { revision = #images, installed = #images == 1 }
    end,
    ['helm.rollback'] = function()
      images[#images + 1] = images[#images - 1]
      return { revision = #images, to = #images - 2 }
    end,
    state = function() return images end,
  }
end

local function release(shop, status)
  return test.run('21_helm.lua', {
    params = { context = 'test', image = 'shop:2' },
    calls = { shop, ['http.get'] = { status = status } },
  })
end

test('a release that customers reach stays', function()
  local shop = cluster { 'shop:1' }
  test.equal(release(shop, 200).outputs, { revision = 2 })
  test.equal(shop.state(), { 'shop:1', 'shop:2' })
end)

test('one that they do not reach is rolled back, and the run is over', function()
  local shop = cluster { 'shop:1' }
  local run = release(shop, 503)
  test.equal(run.status, 'cancelled')
  assert(run.error.message:find('rolled back to revision 1', 1, true), run.error.message)
  test.equal(shop.state(), { 'shop:1', 'shop:2', 'shop:1' })
end)

test('a first release stays, and a resume looks again', function()
  local shop = cluster {}
  local run = release(shop, 503)
  test.equal(run.status, 'failed')
  test.equal(run:resume({ calls = { shop, ['http.get'] = { status = 200 } } }).status, 'ok')
  test.equal(shop.state(), { 'shop:2' })
end)
