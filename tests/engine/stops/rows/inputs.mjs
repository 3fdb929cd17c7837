// The stops after an input was corrected.
const STEPS = `local rows = step('read', function() return fs.rows 'list' end)
each('pay', rows, { key = function(row) return row[1] end }, function(_, key)
  if key == 'b' then verify() end
  effect(key)
end)`;

async function failAndCorrect(project, list) {
  project.write('list', 'a\nb\n');
  const args = await project.fails(STEPS);
  project.write('list', list);
  return args;
}

/** Fails a run whose first step makes this call with the secret parameter `p.token`. */
function failWithToken(project, call) {
  project.header = project.header.replace('recipe {', "local p = recipe { params = { token = param.secret { env = 'TOKEN' } },");
  project.env.TOKEN = 'first-token';
  return project.fails(`step('store', function() ${call} end)\nstep('deploy', function() verify() effect 'deploy' end)`);
}

export default {
  changed_input: {
    prepare: (project, isHarmful) => failAndCorrect(project, isHarmful ? 'a\nc\n' : 'a\nb\n'),
    answers: [/--rerun read/, /--reuse read/],
  },
  changed_command_input: {
    async prepare(project, isHarmful) {
      project.write('list', 'a\n');
      await project.commit('list');
      const args = await project.fails(`step('copy', function() process.sh { 'cat list >>effects', idempotent = true } end)
        step('pay', function() verify() effect 'paid' end)`);
      project.write('list', isHarmful ? 'b\n' : 'a\n');
      return args;
    },
    answers: [/--rerun copy/, /--reuse copy/],
  },
  edited_value: {
    async prepare(project, isHarmful) {
      const steps = (region, host) => `local region, host = '${region}', '${host}'
        step('create', function() effect(region) end)
        step('deploy', function() verify() effect(host) end)`;
      const args = await project.fails(steps('eu', 'a'));
      project.recipe(isHarmful ? steps('us', 'a') : steps('eu', 'b'));
      return args;
    },
    answers: [/--rerun create/, /--reuse create/],
  },
  changed_secret: {
    async prepare(project, isHarmful) {
      const args = await failWithToken(project, "process.sh { 'echo $T >/dev/null', env = { T = p.token } }");
      if (isHarmful) project.env.TOKEN = 'second-token';
      return args;
    },
    answers: [/--may-change token --rerun store/, /--may-change token --reuse store/],
  },
  stored_secret: {
    async prepare(project, isHarmful) {
      const effect = isHarmful ? 'idempotent' : 'reads';
      const args = await failWithToken(project, `process.sh { 'echo $T >/dev/null', env = { T = p.token }, ${effect} = true }`);
      project.env.TOKEN = 'second-token';
      return args;
    },
    answers: [/--may-change token --rerun store/, /--may-change token --reuse store/],
  },
  removed_item: {
    async prepare(project, isHarmful) {
      return [...await failAndCorrect(project, isHarmful ? 'A\nb\n' : 'a\nB\n'), '--rerun', 'read'];
    },
    answers: [/--reuse pay\/a/],
  },
};
