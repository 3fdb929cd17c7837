// Programs that deploy, with fakes of kubectl and helm.
import { fileURLToPath } from 'node:url';

const FAKE = fileURLToPath(new URL('../unchanged_kubectl.sh', import.meta.url));
const TARGET = "context = 'test', namespace = 'shop'";
const kubectl = (name, options) => `step('${name}', function() require('kubectl').${name} { ${options}, ${TARGET} } end)\n`;
const APPLY = kubectl('apply', "text = 'kind: Deployment'");
const PATCH = kubectl('patch', "'deployment/web', { spec = { template = { metadata = { labels = { a = 'b' } } } } }");
const GATE = "gate 'continue' step('finish', function() effect 'finish' end)";
const RESUME = 'runbook resume --approve continue';

function prepare(project) {
  project.install('kubectl', `exec sh '${FAKE}' "$@"`);
  project.install('helm', 'exit 1'); // a call declares its inputs before it starts
  for (const file of ['chart/Chart.yaml', 'chart/templates/a.yaml', 'common/a.yaml']) project.write(file, 'kind: A\n');
}

const chart = (script) => ({
  prepare, script, steps: `step('diff', function() pcall(require('helm').diff, { 'web', './chart', ${TARGET} }) end) ${GATE}`,
});

export default {
  'a command deletes a workload that was up to date': {
    prepare, steps: `${APPLY} step('remove', function() process.sh 'kubectl delete deployment/web' end) ${GATE}`,
    script: `echo new >image; start; ${RESUME}`, warns: /warning:.* was removed after step "apply"/,
  },
  '--reuse of a reverted apply that precedes an unchanged patch': {
    prepare, steps: APPLY + PATCH + GATE, script: `echo old >image; start; echo old >image; ${RESUME} --reuse apply`,
  },
  'a directory of manifests': { prepare, steps: kubectl('apply', "'common'") + GATE, script: `echo old >image; start; ${RESUME}` },
  'a README in a linked subchart': chart(`mkdir chart/charts; ln -s ../../common chart/charts; start; touch common/README.md; ${RESUME}`),
  'a README in a chart whose linked template uses .Files': chart(
    `echo .Files >common/a.yaml; ln -s ../../common chart/templates; start; touch chart/README.md; ${RESUME}`),
};
