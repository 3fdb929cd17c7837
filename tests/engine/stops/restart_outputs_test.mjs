// --restart after a correction, when the earlier run has left the `creates` path of a command.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { StopProject } from './cases.mjs';

const HEADER = `local p = recipe { params = { tag = param.string { default = 'v1' }, token = param.secret { env = 'TOKEN', may_change = true } } }`;
const RESTART = ['run', 'r.lua', '--restart', '--yes'];
const CHECK = "step('check', verify)";
const build = (script, options = '') => `step('build', function() process.sh { ${script}, creates = 'image', ${options} } end)`;
const CONFIGURE = "step('configure', function() fs.write('conf', p.tag .. '\\n') end)";

async function failed(t, steps, files = {}) {
  const project = new StopProject(t, HEADER);
  project.env.TOKEN = 'first-token';
  for (const [name, content] of Object.entries({ settings: 'v1\n', ...files })) project.write(name, content);
  await project.fails([...steps, CHECK].join('\n'));
  return project;
}

const editFile = (project) => project.write('settings', 'v2\n');
const editRecipe = (project) => project.write('r.lua', project.read('r.lua').replace('echo v1', 'echo v2'));

for (const [name, steps, flags, correct] of [
  ['a parameter', [build("'echo ' .. p.tag .. ' >image'")], ['-p', 'tag=v2']],
  ['a file', [build("'cp settings image'", 'idempotent = true')], [], editFile],
  ['the command', [build("'echo v1 >image'")], [], editRecipe],
  ['the input of an earlier step', [CONFIGURE, build("'cp conf image'")], ['-p', 'tag=v2']],
]) {
  test(`--restart stops after a correction of ${name}, and its first answer applies it`, async (t) => {
    const project = await failed(t, steps);
    correct?.(project);
    const output = await project.exits(12, ...RESTART, ...flags);
    assert.match(output, /RB0106[^]*would\s+skip\s+the\s+commands\s+that\s+have\s+created\s+image/);
    await project.sh(output.match(/mv .*/)[0]);
    await project.exits(0, ...RESTART, ...flags);
    assert.equal(project.read('image'), 'v2\n');
  });
}

test('the second answer keeps the output', async (t) => {
  const project = await failed(t, [build("'cp settings image'")]);
  editFile(project);
  await project.exits(0, ...(await project.exits(12, ...RESTART)).match(/runbook (cancel .*)/)[1].split(' '));
  await project.exits(0, ...RESTART);
  assert.equal(project.read('image'), 'v1\n');
});

for (const [name, steps, flags, files] of [
  ['nothing has changed', [CONFIGURE, build("'cp conf image'", 'env = { TOKEN = p.token }')], []],
  ['only a later step has used the parameter', [build("'cp settings image'"), CONFIGURE], ['-p', 'tag=v2']],
  ['the command has read no file', [CONFIGURE, build("'echo v1 >image'")], ['-p', 'tag=v2']],
  ['the path is older than the run', [build("'echo ' .. p.tag .. ' >image'", 'idempotent = true')], ['-p', 'tag=v2'], { image: 'v1\n' }],
]) {
  test(`--restart keeps the output without a question if ${name}`, async (t) => {
    const project = await failed(t, steps, files);
    project.env.TOKEN = 'second-token';
    await project.exits(0, ...RESTART, ...flags);
    assert.equal(project.read('image'), 'v1\n');
  });
}
