// A mock kubectl whose ConfigMap has credentials, and a recipe that uses them before and after a gate.
import { KUBECONFIG } from '../support/project.mjs';

export const DATA = {
  apiKey: 'sk-live-4711',
  DB_PASS: 'postgres',
  passphrase: 'open "sésame"',
  DATABASE_URL: 'mysql://app:hunter22@db/shop',
  'app.ini': 'color = blue\npassword = inner-77\n',
  AUTH_HOST: 'login.internal',
};
/** Matches each credential in DATA. The word "postgres" is one only as the value of DB_PASS. */
export const CREDENTIALS = /sk-live-4711|DB_PASS\W+postgres|sésame|hunter22|inner-77/;
export const CLUSTER = `local k = require('kubectl').cluster { context = 'test', namespace = 'web' }\n`;

/** Each use appends the data to the file `used`. The second step fails until the file `ok` exists. */
export const RECIPE = `${CLUSTER} local json, process = require 'json', require 'process'
local function use(data)
  return process.run { 'sh', '-c', 'tee -a used', '-U', 'postgres', stdin = json.encode(data) .. '\\n', quiet = true }.text
end
local data = step('read', function() return k:get 'configmap/app' end).data
step('use', function()
  assert(json.decode(use(data)).apiKey:sub(1, 3) == 'sk-')
  process.run { 'test', '-e', 'ok', reads = true }
end)
gate('go', { show = data })
step('use again', function() use(data) end)`;

/** Installs the mock. It appends its other commands to the file `commands`. */
export function installKubectl(project) {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'app' }, data: DATA };
  object.metadata.annotations = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify(object) };
  project.write('live.json', JSON.stringify(object));
  project.install('kubectl', `case "$*" in
  *'config view'*) echo '${KUBECONFIG}' ;;
  *'get configmap/app'*) cat live.json ;;
  *) echo "$*" >>commands; echo configmap/app configured ;;
esac`);
}
