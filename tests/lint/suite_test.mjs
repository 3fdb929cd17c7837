// tests/support/suite.sh: retries, skips and the report of CTest tests.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';

import { Project, runbook, top } from '../support/project.mjs';

/** Runs shell commands as CTest tests, and returns the exit status and the report. */
async function runSuite(t, commands, { files = {}, properties = '' } = {}) {
  const project = new Project(t, { RUNBOOK_SEED: '7', RUNBOOK: runbook });
  const tests = Object.entries(commands).map(([name, command]) => `add_test([=[${name}]=] sh -c [=[${command}]=])\n`);
  project.write('CTestTestfile.cmake', tests.join('') + properties);
  for (const [name, text] of Object.entries(files)) project.write(name, text);
  const script = '. "$0/tests/support/suite.sh"; run_suite "$PWD" -j2; finish';
  const { code, stdout } = await project.start('sh', '-c', script, top).ended;
  return { code, report: stdout.split('== report (RUNBOOK_SEED=7)\n')[1] };
}

const firstTimeOnly = (command) => `test -e mark || { touch mark; ${command}; }`;

test('a suite that passes reports only its totals', async (t) => {
  assert.deepEqual(await runSuite(t, { good: 'true' }), { code: 0, report: '1 passed, 0 failed, 0 skipped\n' });
});

test('a suite without tests fails', async (t) => {
  const { code, report } = await runSuite(t, {});
  assert.equal(code, 1);
  assert.match(report, /^!! FAILED: ctest exited with/);
});

test('a failed test is reported with the end of its output', async (t) => {
  const commands = { good: 'true', 'bad: "quoted", 50% & <so> on': 'seq 100; exit 3' };
  const { code, report } = await runSuite(t, commands, { properties: 'add_test(absent /nonexistent/program)' });
  assert.equal(code, 1);
  assert.match(report, /!! FAILED: bad: "quoted", 50% & <so> on\n {4}61\n[\s\d]* 100\n/);
  assert.match(report, /!! FAILED: absent\n/);
  assert.match(report, /\n1 passed, 2 failed, 0 skipped\n$/);
});

test('a test whose set-up fails once is counted as flaky', async (t) => {
  assert.deepEqual(await runSuite(t, { good: 'true', server: firstTimeOnly('printf "SET-UP FAILED: port in use"; exit 1') }), {
    code: 0,
    report: '!! FLAKY: server\n    SET-UP FAILED: port in use\n2 passed, 0 failed, 0 skipped, 1 flaky\n',
  });
});

const nodeTest = (...bodies) => `import test from 'node:test'; import { Project } from '${top}/tests/support/project.mjs';
  ${bodies.map((body) => `test(async (t) => { ${body} });`).join('\n')}`;
const DEAD_SERVER = "await new Project(t).serve(['false'], () => false)";
const FILES = {
  'wrong_test.lua': "require 'test'('pays once', function() assert(2 == 1) end)",
  'server.mjs': nodeTest(DEAD_SERVER),
  'leak.mjs': nodeTest("await new Project(t).sh('echo hunter2 >log; ! grep hunter2 log')"),
  'both.mjs': nodeTest(DEAD_SERVER, "JSON.parse('not JSON')"),
};

test('a test whose server does not start is retried', async (t) => {
  const { report } = await runSuite(t, { server: firstTimeOnly('node server.mjs') }, { files: FILES });
  assert.match(report, /\n1 passed, 0 failed, 0 skipped, 1 flaky\n$/);
});

test('a test that hangs is retried', async (t) => {
  const properties = 'set(mark "$ENV{PWD}/mark")\nif(NOT EXISTS "${mark}")\nfile(TOUCH "${mark}")\n' +
    'add_test("a <hang>" sleep 600)\nset_tests_properties("a <hang>" PROPERTIES TIMEOUT 0.1)\n' +
    'else()\nadd_test("a <hang>" true)\nendif()';
  const { report } = await runSuite(t, { pay: 'test -e paid || { touch paid; exit 1; }' }, { properties });
  assert.match(report, /FLAKY: a <hang>\n[^]*1 passed, 1 failed, 0 skipped, 1 flaky\n$/);
});

const WRONG_RESULTS = {
  'a silent script': 'exit 1',
  'a shell command of the harness': 'node leak.mjs',
  'a Node.js file whose server also fails': 'node both.mjs',
  'Node.js': 'node -e "assert.equal(2, 1)"',
  'runbook test': '"$RUNBOOK" test wrong_test.lua',
  Catch2: 'printf "pay_test.cc:9: FAILED:\\n  CHECK( payments == 1 )\\n"; exit 1',
  'Catch2 with a long path': 'printf "pay_test.cc:9:\\nFAILED:\\n  CHECK( payments == 1 )\\n"; exit 1',
  ThreadSanitizer: 'echo "WARNING: ThreadSanitizer: data race"; exit 66',
};
for (const [framework, command] of Object.entries(WRONG_RESULTS)) {
  test(`a failed check of ${framework} is not forgiven by a retry`, async (t) => {
    const { code, report } = await runSuite(t, { pay: firstTimeOnly(command) }, { files: FILES });
    assert.equal(code, 1);
    assert.match(report, /\n0 passed, 1 failed, 0 skipped\n$/);
  });
}

test('skipped tests and cases are counted, but cases that a filter left out are not', async (t) => {
  const commands = { whole: 'exit 4', cpp: 'echo "  SKIPPED: needs root"', node: 'node --test-name-pattern=disk cases.mjs',
    lua: 'echo "skipped a_test.lua: chain (1ms)"' };
  const files = { 'cases.mjs': "import test from 'node:test'; test('disk', (t) => t.skip('no tmpfs')); test('other', () => {});" };
  const { code, report } = await runSuite(t, commands, { files, properties: 'set_tests_properties(whole PROPERTIES SKIP_RETURN_CODE 4)' });
  assert.equal(code, 0);
  for (const line of [/SKIPPED: whole/, /SKIPPED: needs root/, /SKIPPED: disk.*no tmpfs/, /SKIPPED: a_test.lua: chain/]) assert.match(report, line);
  assert.match(report, /\n3 passed, 0 failed, 4 skipped\n$/);
});
