// Edits of one value in a file, and the encoding of a request.
import { listen } from '../../support/traps.mjs';

export const systems = { formats: () => () => {} };

function edit(format, text) {
  return (project) => {
    project.write('file', text);
    return {
      direct: 'sed -i s/v1/v2/ file',
      recipe: `local fs = require 'fs'
        step('edit', function() fs.write('file', require('${format}').set(fs.read 'file', 'image.tag', 'v2')) end)`,
      state: () => project.read('file'),
    };
  };
}

export const formats = {
  'yaml.set': edit('yaml', `# values\npublic: no\nmode: 0444\nbase: &base { go: 1.10, fork: 0x01000000 }\nimage:\n  <<: *base\n  tag: 'v1' # now\n`),
  'json.set': edit('json', '{\n\t"exports": { "node": 1.10, "default": 100000000000000000000 },\n\t"image": { "tag": "v1" }\n}\n'),

  'yaml.decode: merge keys'(project) {
    project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    project.write('chart/values.yaml', 'a: &a { p: 1, q: 1 }\nb: &b { <<: *a, q: 2, r: 2, s: 2 }\nc: { <<: [*a, *b], s: 3 }\n');
    project.write('chart/templates/values.yaml', '{{ toJson .Values }}');
    return {
      direct: `helm template chart | grep '^{' >result`,
      recipe: `local fs, json, yaml = require 'fs', require 'json', require 'yaml'
        step('convert', function() fs.write('result', json.encode(yaml.decode(fs.read 'chart/values.yaml'))) end)`,
      state: () => project.read('result').trim(),
    };
  },

  async 'jsonrpc.call: a Content-Type header'(project) {
    const types = [];
    const url = await listen(project, (request, body, response) => {
      types.push(request.headersDistinct['content-type']);
      response.end(JSON.stringify({ id: JSON.parse(body).id, result: 1 }));
    });
    return {
      direct: `node -e "fetch('${url}', { method: 'POST', body: '{}', headers: { 'Content-Type': 'application/json-rpc' } })"`,
      recipe: `step('call', function() require('jsonrpc').call { '${url}', 'ping', headers = { ['Content-Type'] = 'application/json-rpc' } } end)`,
      state: () => types,
    };
  },
};
