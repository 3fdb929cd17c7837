// The stops within a step that runs again.
const step = (body) => `step('s', function()\n${body}\nverify()\nend)`;
const REUSE_OR_REPEAT = [/--reuse s/, /--repeat s/];

export default {
  repeated_change: {
    prepare(project, isHarmful) {
      const reset = "process.sh { ': >effects', idempotent = true }";
      return project.fails(step(isHarmful ? `${reset} effect 'load'` : `effect 'load' ${reset}`));
    },
    answers: REUSE_OR_REPEAT,
  },
  changed_read: {
    prepare(project, isHarmful) {
      project.write('replicas', '3');
      return project.fails(step(`local count = fs.read 'replicas' fs.write('${isHarmful ? 'replicas' : 'copy'}', count .. '0')`));
    },
    answers: REUSE_OR_REPEAT,
  },
  caught_failure: {
    prepare: (project, isHarmful) => project.fails(step(`if not pcall(process.sh, { 'false', idempotent = true }) then ${isHarmful ? 'effect' : 'log'} 'fallback' end`)),
    answers: REUSE_OR_REPEAT,
  },
  overwritten_export: {
    prepare(project, isHarmful) {
      const dump = "process.run { 'echo', 'rows', reads = true, stdout_file = 'dump' }";
      return project.fails(step(`${dump} ${isHarmful ? "effect 'drop'" : ''}`));
    },
    answers: REUSE_OR_REPEAT,
  },
  overwritten_edit: {
    async prepare(project, isHarmful) {
      const args = await project.fails(step("fs.write('conf', 'generated')"));
      project.write('conf', isHarmful ? 'edited' : 'generated');
      return args;
    },
    answers: REUSE_OR_REPEAT,
  },
  outdated_answer: {
    async prepare(project, isHarmful) {
      const args = await project.fails(step(`process.sh { ': >effects', idempotent = true } effect 'load' verify()
        ${isHarmful ? "effect 'index'" : ''}
        process.run { 'sh', '-c', 'if mkdir killed; then kill -9 $PPID; fi', idempotent = true }`));
      await project.exits(null, 'resume', '--repeat', 's');
      return args;
    },
    answers: REUSE_OR_REPEAT,
  },
  changed_call: {
    async prepare(project, isHarmful) {
      const args = await project.fails(step("effect 'alice'"));
      project.recipe(step(isHarmful ? "effect 'bob'" : "effect 'alice' effect 'bob'"));
      return args;
    },
    answers: [/--reuse s/, /--new s/],
  },
  partial_load: {
    prepare(project, isHarmful) {
      project.write('rows', 'one\n');
      project.install('psql', 'cat >>effects; test -e online');
      return project.fails(step(`process.run { 'psql', ${isHarmful ? '' : "'--single-transaction',"} stdin_file = 'rows' }`));
    },
    answers: [/--repeat s/],
  },
  rollback: {
    prepare: (project, isHarmful) => project.fails(`
      on_fail(${isHarmful ? '' : '{ reverts = false },'} function() effect 'react' end)
      step('deploy', function() effect 'deploy' end)
      step('check', verify)`),
    answers: [/--reuse check/, /^resume RUN --from deploy/m],
  },
  failed_command: {
    async prepare(project, isHarmful) {
      await project.fails(`step('pay', function()
        process.sh { 'echo paid >>effects; test -e online', idempotent = ${!isHarmful} }
        effect 'receipt'
      end)`);
      return ['run', 'r.lua', '--continue'];
    },
    answers: [/^resume RUN --repeat pay$/m, /call-done/],
  },
};
