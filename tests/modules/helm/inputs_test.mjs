// Which linked files of a chart a resume compares. A call declares its inputs before it starts, so the fake helm only fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { InputProject } from '../../engine/files/inputs/project.mjs';

const FILES = {
  'chart/Chart.yaml': 'name: web', 'chart/templates/a.yaml': 'a', 'chart/conf': 'a', 'chart/charts/.keep': '',
  'common/templates/c.yaml': 'port: 80', 'shared/s.yaml': 's', 'values.yaml': 'a: 1',
};
const SUBCHART = 'ln -s ../../common chart/charts/common';
const EDIT = 'echo >>common/templates/c.yaml';

/** `changed` is the input for which the resume repeats the diff. Without it, the diff must be kept. */
const CASES = {
  'an edit of a linked subchart': { links: SUBCHART, change: EDIT, changed: 'common' },
  'a new file in a linked subchart': { links: SUBCHART, change: 'touch common/templates/d.yaml', changed: 'common' },
  'an edit through an absolute link': { links: 'ln -s "$PWD/common" chart/charts/common', change: EDIT, changed: 'common' },
  'an edit through two links': {
    links: `${SUBCHART}; ln -s ../../shared common/templates/shared`, change: 'echo >>shared/s.yaml', changed: 'shared',
  },
  'an edit of a linked directory that .Files may read': {
    links: 'echo .Files >chart/templates/a.yaml; ln -s ../common chart/files', change: EDIT, changed: 'common',
  },
  'an edit of a file that a linked template may read': {
    links: 'echo .Files >shared/s.yaml; ln -s ../../shared chart/templates/shared', change: 'echo >>chart/conf', changed: 'chart',
  },
  'an edit of a values file that is named through a link to the project': { isAliased: true, change: 'echo >>values.yaml', changed: 'values.yaml' },
  'an unchanged linked subchart': { links: SUBCHART, change: 'echo >>shared/s.yaml' },
  'an edit of a linked directory that helm does not render': { links: 'ln -s ../common chart/docs', change: EDIT },
  'a cycle, a broken link or a link to the project': {
    links: `${SUBCHART}; ln -s . common/self; ln -s ../chart/charts common/back; ln -s missing chart/charts/broken; ln -s .. common/root`,
    change: 'echo >>shared/s.yaml',
  },
};

for (const [name, { links = ':', isAliased, change, changed }] of Object.entries(CASES)) {
  test(`${name} ${changed ? 'repeats' : 'does not repeat'} a diff`, async (t) => {
    const outside = new InputProject(t, '');
    const values = isAliased ? outside.path('alias/values.yaml') : 'values.yaml';
    const project = new InputProject(t, `step('diff', function()
        pcall(require('helm').diff, { 'web', './chart', value_files = { '${values}' }, context = 'test', namespace = 'shop' })
      end)
      step('verify', verify)`, FILES);
    for (const tool of ['helm', 'kubectl']) project.install(tool, 'exit 1');
    await project.sh(`ln -s "$PWD" '${outside.path('alias')}'; ${links}`);
    await project.failAndCorrect({});
    await project.sh(change);
    const output = await project.exits(0, 'resume');
    assert.equal(/(\S+) has changed since "diff"/.exec(output)?.[1], changed, output);
    assert.equal(/running +diff/.test(output), changed !== undefined, output);
  });
}
