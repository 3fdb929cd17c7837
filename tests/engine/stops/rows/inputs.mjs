// The stops after an input file was corrected.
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

export default {
  changed_input: {
    prepare: (project, isHarmful) => failAndCorrect(project, isHarmful ? 'a\nc\n' : 'a\nb\n'),
    answers: [/--rerun read/, /--reuse read/],
  },
  changed_command_input: {
    async prepare(project, isHarmful) {
      project.write('list', 'a\n');
      await project.commit('list');
      const args = await project.fails(`step('read', function() return process.sh { 'cat list', reads = true }.text end)
        step('pay', function() verify() effect 'paid' end)`);
      project.write('list', isHarmful ? 'b\n' : 'a\n');
      return args;
    },
    answers: [/--rerun read/, /--reuse read/],
  },
  removed_item: {
    async prepare(project, isHarmful) {
      return [...await failAndCorrect(project, isHarmful ? 'A\nb\n' : 'a\nB\n'), '--rerun', 'read'];
    },
    answers: [/--reuse pay\/a/],
  },
};
