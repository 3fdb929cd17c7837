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
  removed_item: {
    async prepare(project, isHarmful) {
      return [...await failAndCorrect(project, isHarmful ? 'A\nb\n' : 'a\nB\n'), '--rerun', 'read'];
    },
    answers: [/--reuse pay\/a/],
  },
};
