-- Downloads a release and unpacks it. The download is verified, and continues where it stopped after a kill.
--
--   runbook test examples/28_download_test.lua

local http, process = require 'http', require 'process'

local p = recipe {
  summary = 'Unpack a release archive',
  params = {
    url = param.string { help = 'address of the .tar.gz' },
    sha256 = param.string { help = 'its checksum, from the release notes' },
  },
}

local archive = step('download', function()
  return http.download { p.url, 'app/release.tar.gz', sha256 = p.sha256, parents = true }
end)

step('unpack', function()
  process.run { 'tar', '-xzf', archive.path, '-C', 'app', idempotent = true }
end)
