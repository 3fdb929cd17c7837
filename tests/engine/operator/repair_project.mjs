// A project whose recipe records each side effect in a ledger, for the tests of the repair commands.
import assert from 'node:assert/strict';

import { RecipeProject } from '../../support/recipe_project.mjs';

export class RepairProject extends RecipeProject {
  /** In `body`, `does(word)` returns a function that appends the word to the ledger. */
  constructor(t, body) {
    super(t);
    this.write('r.lua', `local fs, sh = require 'fs', require('process').sh
      local function does(word) return function() sh('echo ' .. word .. ' >>ledger') end end
      ${body}`);
  }

  ledger() {
    return this.lines('ledger').join(' ');
  }

  async state() {
    await this.exits(0, 'runbook status @last --output json || true');
    return JSON.parse(this.output).state;
  }

  /** Runs a command that must fail without changing the run or the ledger, and returns its output. */
  async refuses(code, command) {
    const snapshot = async () => [await this.exits(0, 'runbook show @last'), this.ledger()];
    const before = await snapshot();
    const output = await this.exits(code, command);
    assert.deepEqual(await snapshot(), before);
    return output;
  }
}
