// The stops about Jobs and deployments, with a fake kubectl.
import { fileURLToPath } from 'node:url';

const FAKE = fileURLToPath(new URL('../kubectl.sh', import.meta.url));
const kubectl = (name, options) => `require('kubectl').${name} { ${options}, context = 'test', namespace = 'shop' }`;
const APPLY = kubectl('apply', "text = 'kind: Deployment'");
const DEPLOY = `step('deploy', function() ${APPLY} end) step('verify', verify)`;

/** Starts with the Deployment's image at `old`, and returns the arguments of a resume. */
function failsInCluster(project, steps) {
  project.install('kubectl', `. '${FAKE}'`);
  project.write('image', 'old\n');
  return project.fails(steps);
}

export default {
  deleted_job: {
    prepare(project, isHarmful) {
      const recreate = `${kubectl('delete', "'job/migrate'")} ${kubectl('apply', "text = 'kind: Job'")}`;
      if (!isHarmful) project.write('failure', '0\n');
      return failsInCluster(project, `step('s', function() ${recreate} verify() end)`);
    },
    answers: [/--reuse s/, /--repeat s/],
  },
  repeated_work: {
    prepare(project, isHarmful) {
      project.write('failure', isHarmful ? '1\n' : '0\n');
      return failsInCluster(project, `step('s', function() ${kubectl('run_job', "text = 'kind: Job'")} end)`);
    },
    answers: [/--repeat s/],
  },
  module_rollback: {
    prepare(project, isHarmful) {
      const undo = kubectl('rollout_undo', "'deployment/web'");
      const repeated = `step('deploy', function() ${APPLY} verify() end)`;
      return failsInCluster(project, `on_fail(function() ${undo} end) ${isHarmful ? DEPLOY : repeated}`);
    },
    answers: [/--from deploy/],
  },
  reverted_deployment: {
    async prepare(project, isHarmful) {
      const args = await failsInCluster(project, DEPLOY);
      if (isHarmful) project.write('image', 'old\n');
      return args;
    },
    answers: [/--reuse deploy/, /--rerun deploy/],
  },
};
