// The shipped titles.yaml files are valid, and have no entries for steps that no longer exist.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { Project, top } from '../support/project.mjs';

function luaSources(directory) {
  return fs.readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return entry.name === 'tests' ? [] : luaSources(path);
    return /(?<!_test)\.lua$/.test(path) ? [fs.readFileSync(path, 'utf8')] : [];
  });
}

/** Returns a pattern for each string literal. A format, or a concatenated phrase, accepts any value. */
function namePatterns(source) {
  return [...source.matchAll(/(\.\.\s*)?(?:'([^'\n]*)'|"([^"\n]*)")(?=(\s*\.\.)?)/g)].map(([, before, single, double, after]) => {
    const text = single ?? double;
    const pattern = text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');
    if (!/[a-z]+( [a-z]+|: )/.test(text)) return new RegExp(`^${pattern}$`);
    return new RegExp(`^${before ? '.*' : ''}${pattern.replace(/%[sd]/g, '.+')}${after ? '.*' : ''}$`);
  });
}

const modules = luaSources(join(top, 'modules')).flatMap(namePatterns);

for (const entry of fs.readdirSync(join(top, 'recipes'), { withFileTypes: true }).filter((one) => one.isDirectory())) {
  test(`the titles of ${entry.name} are valid, and each belongs to a step`, async (t) => {
    const directory = join(top, 'recipes', entry.name);
    const sources = luaSources(directory);
    const project = new Project(t);
    project.write('titles.yaml', fs.readFileSync(join(directory, 'titles.yaml')));
    project.write('r.lua', "step('first', function() end)");
    const { stdout, output } = await project.runbook('run', 'r.lua', '-o', 'json');
    const events = stdout.trim().split('\n').map((line) => JSON.parse(line));
    const titles = events.find(({ key }) => key === 'titles r.lua')?.value ?? assert.fail(output);

    const patterns = [...sources.flatMap(namePatterns), ...modules];
    const names = Object.keys(titles);
    assert.notEqual(names.length, 0);
    assert.deepEqual(names.filter((name) => !patterns.some((pattern) => pattern.test(name))), []);

    const calls = sources.join('\n').matchAll(/\b(?:step|group|each|parallel|gate|ask|manual|wait_until|sleep)[(\s]*(['"])(.*?)\1/g);
    const stepNames = new Set([...calls].map((call) => call[2]));
    assert.deepEqual(Object.values(titles).filter((title) => stepNames.has(title)), [], 'titles that are names of other steps');
  });
}
