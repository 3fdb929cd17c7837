// A release that fails, waits for an approval and finishes, for the browser tests and the screenshots.
import { Project } from '../../support/project.mjs';

/** The migration holds until the file `migrated` exists, and web-3 is unhealthy until `repaired` does. */
export function releaseProject(t) {
  const project = new Project(t);
  project.write('shop.conf', 'image = shop:2.3.1\nreplicas = 4\n');
  project.install('shopctl', `case $1 in
  migrate)
    for name in 0041_order_index 0042_gift_cards 0043_backfill_totals; do echo "Applying $name"; sleep .2; done
    while [ -e shop.conf ] && [ ! -e migrated ]; do sleep .05; done ;;
  deploy)
    printf '%s\\n' "Draining $2" '14 connections closed' "Pulling shop:$3" 'Starting shop.service'; sleep .8
    if [ "$2" = web-3 ] && [ ! -e repaired ]; then
      for try in 1 2 3; do echo "GET http://$2:8080/health: 503 Service Unavailable ($try/3)"; sleep .2; done
      echo 'error: cannot write /var/cache/shop: no space left on device' >&2; exit 1
    fi
    echo "$2 is healthy" ;;
  *) sleep .5; echo "$1: done" ;;
esac
echo "$*" >>effects`);
  project.write('release.lua', `local fs, process = require 'fs', require 'process'
local p = recipe {
  name = 'release',
  summary = 'Release a new version of the shop',
  description = 'Backs up and migrates the database, then deploys to **two hosts at a time**. Traffic moves after an approval.',
  params = {
    version = param.string { help = 'The image tag to deploy' },
    region = param.enum { 'eu', 'us', default = 'eu' },
  },
}
local function shopctl(...) process.run { 'shopctl', ... } end
local hosts = { 'web-1', 'web-2', 'web-3', 'web-4' }
step('write the configuration', function()
  fs.write('shop.conf', 'image = shop:' .. p.version .. '\\nreplicas = 4\\n')
  attach('shop.conf', { caption = 'as deployed' })
end)
group('database', function()
  step('back up', function() shopctl 'backup' end)
  step('migrate', function() shopctl 'migrate' end)
end)
each('deploy', hosts, { jobs = 2 }, function(host) shopctl('deploy', host, p.version) end)
gate('go live', { text = 'Send **all traffic** to the new version?', show = { version = p.version, hosts = hosts } })
step('switch traffic', function() shopctl 'switch' end)
output { version = p.version }`);
  return project;
}
