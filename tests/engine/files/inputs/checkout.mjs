// A project in a Git checkout, whose files are all committed.
import { InputProject } from './project.mjs';

export const COMMIT = 'git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m change';

export async function checkout(t, steps, files = { conf: 'old' }, header = '') {
  const project = new InputProject(t, steps, { '.gitignore': 'online\nout\n*.log\n.env\nbin\ntmux*\n', ...files }, header);
  await project.sh(`git init -q; git add -A; ${COMMIT}`);
  return project;
}

/** Returns a project whose run has failed in a last step, and whose `correction` has been run. */
export async function corrected(t, steps, correction = 'printf new >conf', ...rest) {
  const project = await checkout(t, `${steps}\nstep('check', verify)`, ...rest);
  await project.failAndCorrect({});
  await project.sh(correction);
  return project;
}
