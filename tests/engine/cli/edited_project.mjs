// A run that has failed at a check, and whose recipe is then edited.
import { RecipeProject } from '../../support/recipe_project.mjs';
import { inPlace } from '../../support/resume_place.mjs';

const HEAD = `local sh = require('process').sh
local function act(word) sh('echo ' .. word .. ' >>ledger') end
local function check() sh { 'test -e ready', reads = true } end`;

export const CHECK = `step('check', function() check() end)`;
export const step = (name, word = name, options = '{}') => `step('${name}', ${options}, function() act('${word}') end)`;
/** Each function begins on its own line, so that it has a hash. */
export const inside = (kind, name, ...steps) => `${kind}('${name}', function()\n${steps.join('\n')}\nend)`;
export const loop = (name, items, options = '{}') => `each('${name}', { ${items.map((item) => `'${item}'`)} }, ${options}, function(item) act(item) end)`;

export class EditedProject extends inPlace(RecipeProject, ['ready', 'ledger', 'off']) {
  /** Runs the steps, which must fail. `files` are written first. */
  static async failed(t, steps, { files = {}, env } = {}) {
    const project = new EditedProject(t, env);
    for (const [name, lines] of Object.entries(files)) project.recipe(lines, name);
    project.recipe(steps);
    await project.run(1);
    project.write('ready', '');
    return project;
  }

  recipe(steps, name = 'r.lua') {
    this.write(name, [HEAD, ...steps, ''].join('\n'));
  }

  resume(code, flags = '') {
    return this.exits(code, `runbook resume ${flags}`);
  }

  skip(path) {
    return this.exits(0, `runbook skip @last '${path}' --reason test --allow-unknown-step`);
  }

  ledger() {
    return this.lines('ledger').join(' ');
  }
}
