// The subject of rollbacks.mjs for Helm: a release with one Deployment, on a control plane whose pods become ready.
import { join } from 'node:path';

import { Project, cache, top } from '../../support/project.mjs';

const PATH = `${join(cache, 'bin')}:${process.env.PATH}`;
const GOGC = '800'; // the tools otherwise spend much of their time collecting garbage

// The pods of `stuck…` and `unwanted…` fit no node until the node has a label with the namespace's name.
const TEMPLATE = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  progressDeadlineSeconds: {{ if hasPrefix "stuck" .Values.image }}1{{ else }}600{{ end }}
  {{- if .Values.hasty }}
  strategy: {rollingUpdate: {maxUnavailable: 1}}
  {{- end }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "{{ .Values.image }}", resources: {requests: {cpu: 0.0}}}]
      {{- if regexMatch "^(stuck|unwanted)" .Values.image }}
      nodeSelector: { {{ .Release.Namespace }}: open }
      {{- end }}
`;

export const VARIANTS = {
  'helm 4, server-side': { program: 'helm', keepsHistory: true },
  'helm 4, client-side': { program: 'helm', isClientSide: true },
  'helm 3': { program: 'helm3', keepsHistory: true },
};

export async function startControlPlane(t) {
  const plane = new Project(t, { PATH, GOGC });
  // kubernetes_test.mjs may be using the default ports.
  await plane.serve(['sh', join(top, 'tests/real/control_plane.sh'), plane.root, '17443', '17250'], () => plane.exists('ready'));
  return plane;
}

/** Returns the images of the ready pods, or null if there are none. */
async function servedImages(project, kubectl) {
  const { items } = JSON.parse(await project.sh(`${kubectl} get pods -o json`));
  const isReady = ({ metadata, status }) => !metadata.deletionTimestamp && status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');
  return [...new Set(items.filter(isReady).map(({ spec }) => spec.containers[0].image))].sort().join(' and ') || null;
}

export async function helmSubject(owner, plane, { program, isClientSide, keepsHistory }) {
  const project = new Project(owner, { PATH, KUBECACHEDIR: plane.path('discovery'), GOGC });
  const real = join(cache, 'bin', program);
  const [helm, kubectl] = [`${real} -n ${project.id}`, `kubectl -n ${project.id}`];
  const settle = `${kubectl} rollout status deployment/web --timeout=2m`;
  const start = (release) => `${helm} upgrade --install app ./chart --set image=${release} ${isClientSide ? '--server-side=false' : ''}`;
  const hotfix = (release) => `${start(release)}; ${settle}`;
  const uninstall = (keeps) => `${helm} uninstall app ${keeps ? '--keep-history' : ''}; ${kubectl} wait pods --all --for=delete --timeout=2m`;

  project.write('.kube/config', plane.read('kubeconfig'), 0o600);
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  project.write('chart/templates/web.yaml', TEMPLATE);
  // The script `colleague` runs while runbook's next upgrade waits for an unwanted release.
  project.install('helm', `case "$*" in *--labels=*) [ ! -e colleague ] || mv colleague acting ;; esac
    [ -e acting ] || exec ${real} "$@"
    script=$(cat acting); rm acting
    (until ${kubectl} get pods -o jsonpath={..image} | grep -q unwanted; do sleep 0.3; done; sh -ec "$script") >colleague.log 2>&1 </dev/null &
    ${real} "$@"; code=$?; wait $! || { cat colleague.log >&2; exit 1; }; exit $code`);
  await project.sh(`kubectl create namespace ${project.id}; ${start('old')}; ${hotfix('good')}`);
  project.defer(() => project.sh(`${kubectl} delete deployments --all --wait=false`));

  const changeDuring = (release, command) =>
    `step('${release}', function() require('fs').write('colleague', [=[${command}]=]) deploy '${release}' end)`;
  return {
    project, helm, kubectl, settle, start, uninstall, changeDuring,
    clientSideFlags: program === 'helm' ? "{ ['server-side'] = 'false' }" : '{}',
    admit: `kubectl label node kwok ${project.id}=open`,
    live: () => servedImages(project, kubectl),
    // Helm rejects an upgrade while another is pending, so the colleague rolls back first.
    interruptedChange: (release, other) => changeDuring(release, `${helm} rollback app; ${other ? hotfix(other) : settle}`),
    prelude: `local where = { namespace = '${project.id}' }
      local h, k = require('helm').cluster(where), require('kubectl').cluster(where)
      local flags = { ${isClientSide ? "['server-side'] = 'false'" : ''} }
      local function deploy(release, timeout)
        h:upgrade { 'app', './chart', values = { image = release }, flags = flags, timeout = timeout or '2m' }
      end
      local function restart() k:rollout_restart 'deployment/web' end
      local function back(target) return h:rollback { 'app', revision = target, timeout = '2m' } end`,
    commands: {
      hotfix,
      revert: () => (keepsHistory ? `${helm} rollback app 2; ${settle}` : hotfix('good')),
      scale: (count) => `${kubectl} scale deployment/web --replicas=${count}`,
      stuck: (release) => `${start(release)}; ${kubectl} wait deployment/web --for=condition=Progressing=False --timeout=2m`,
      stop: () => uninstall(keepsHistory),
    },
  };
}
