local fs, test = require 'fs', require 'test'

local params = { url = 'https://example.com/app-1.4.2.tar.gz', sha256 = ('ab'):rep(32) }

test('the archive is downloaded and unpacked', function()
  local run = test.run('28_download.lua', {
    params = params,
    calls = { ['http.download'] = { body = 'archive' }, process = {} },
  })
  test.equal(run.status, 'ok')
  test.equal(run.calls[1].options.sha256, params.sha256)
  test.equal(fs.read(run.folder .. '/app/release.tar.gz'), 'archive')
end)

test('an archive with the wrong checksum is not unpacked', function()
  local run = test.run('28_download.lua', {
    params = params,
    calls = { ['http.download'] = test.failure('RB0709', 'the file has a different SHA-256') },
  })
  test.equal(run.error.code, 'RB0709')
  test.equal(#run.calls, 1)
end)
