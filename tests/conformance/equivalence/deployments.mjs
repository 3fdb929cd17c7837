// Helm hooks and values, Jobs, deletions, and the files that a Nomad job reads. The cluster has no kubelet, so the
// scripts set the status of pods.
const FUNCTIONS = `
await() {
  tries=600
  until "$@" >/dev/null 2>&1; do tries=$((tries - 1)); [ $tries != 0 ] || exit 90; sleep 0.3; done
}
succeed() {
  await kubectl patch "$1" --subresource=status --type=merge -p '{"status": {"phase": "Succeeded", "conditions": [{"type": "Ready", "status": "True"}]}}'
}
exits() { expected=$1; shift; status=0; "$@" >output 2>&1 || status=$?; cat output; [ $status = "$expected" ]; }
printed() { tr -s ' \\n' ' ' <output | grep -q "$1"; }
job_pod() { kubectl get pods -l "$1" -o name | grep .; }
`;
const JOB_CONTROLLER = `setpriv --pdeathsig KILL kube-controller-manager --kubeconfig .kube/config --secure-port 0 \\
  --leader-elect=false --controllers job,garbagecollector >controller.log 2>&1 &`;

/** `session` is a script in which "$@" starts the run, and "$1" is runbook. `before` precedes it, and `direct` too. */
function row(project, { body, before = '', direct, session = '"$@"', state, ...expectations }) {
  const recipe = `local where = { context = 'admin', namespace = '${project.id}' }
local k, h = require('kubectl').cluster(where), require('helm').cluster(where)
step('s', function() ${body} end)`;
  const launcher = ['sh', '-ec', `${FUNCTIONS}${before}\nif [ "$1" = sh ]; then eval "$3"; exit; fi\n${session}`, '-'];
  return { recipe, launcher, direct, state: () => project.sh(state), ...expectations };
}

const POD = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'app:1' }] };
const manifest = (kind, metadata, fields) => `---\n${JSON.stringify({ apiVersion: 'v1', kind, metadata, ...fields })}\n`;
const hook = (name, event) => ({ name, annotations: { 'helm.sh/hook': event } });

function chart(project, templates) {
  project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  project.write('chart/templates/all.yaml', templates);
}

const MIGRATE = manifest('Pod', hook('migrate', 'pre-install'), { spec: POD });
/** The first choice after the log is to repeat the call. Its condition is not whether the call finished, which is known. */
const OFFERS_REPEAT = 'Next: choose one[.][^.]*[.] runbook logs [^.]* may be done twice[^.]*[.] runbook mark [^ ]* s not-done';
const MIGRATE_AGAIN = `"$1" mark @last s not-done --reason checked; kubectl delete pod/migrate; succeed pod/migrate &`;

/** Interrupts an install while it waits for the pod `slow`. A hook and another object share the value of `token`. */
function interruptedInstall({ token, hooks = '', recovery = '' }) {
  return (project) => {
    const data = { value: '{{ $token }}' };
    const maps = manifest('ConfigMap', hook('server', 'pre-install'), { data }) + manifest('ConfigMap', { name: 'client' }, { data });
    chart(project, `{{- $token := ${token} }}\n${maps}${manifest('Pod', { name: 'slow' }, { spec: POD })}${hooks}`);
    return row(project, {
      body: `h:upgrade { 'app', './chart', timeout = '2m' }`,
      before: hooks.includes(MIGRATE) ? 'succeed pod/migrate &' : '',
      direct: 'helm install app ./chart',
      session: `"$@" & await kubectl get pod/slow; kill $!; wait $! || :; succeed pod/slow\n${recovery}\n"$1" resume`,
      state: `kubectl get configmaps -o name; kubectl get configmaps -o 'jsonpath={..data.value}' | xargs -n 1 | sort -u | wc -l`,
    });
  };
}

async function upgradeWithoutValues(project) {
  chart(project, manifest('ConfigMap', { name: 'app' }, { data: { size: '{{ .Values.size }}', revision: '{{ .Release.Revision }}' } }));
  await project.sh('helm install app ./chart --set size=large');
  const state = 'kubectl get configmap/app -o jsonpath={.data}';
  return row(project, { body: `h:upgrade { 'app', './chart' }`, direct: 'helm upgrade app ./chart', state });
}

/** Kills runbook when helm has finished, and rolls the release back. */
async function rolledBackUpgrade(project) {
  chart(project, manifest('ConfigMap', { name: 'app' }, { data: { size: '{{ .Values.size }}' } }));
  await project.sh('helm install app ./chart --set size=small');
  project.install('helm', `${await project.sh('command -v helm')} "$@" || exit
    case "$*" in *' upgrade '*) touch upgraded; until [ -e killed ]; do sleep 0.1; done ;; esac`);
  return row(project, {
    body: `h:upgrade { 'app', './chart', values = { size = 'large' } }`,
    direct: 'helm upgrade app ./chart --set size=large',
    session: `"$@" & await test -e upgraded; kill -9 $!; wait $! || :; touch killed; helm rollback app
      exits 11 "$1" resume >/dev/null; printed 'has since created revision 3 (Rollback to 1).*${OFFERS_REPEAT}'
      "$1" mark @last s not-done --reason checked; "$1" resume`,
    state: 'kubectl get configmap/app -o jsonpath={.data}',
  });
}

async function deleteWithKind(project) {
  project.write('map.yaml', manifest('ConfigMap', { name: 'app' }));
  await project.sh('kubectl create -f map.yaml');
  const body = `k:delete { file = 'map.yaml', kind = 'configmap' }`;
  return row(project, { body, direct: 'kubectl delete -f map.yaml', state: 'kubectl get configmaps -o name', fails: /cannot be combined/ });
}

function writeJob(project, version, pod, spec) {
  const template = { metadata: { labels: { version } }, spec: { ...POD, ...pod } };
  project.write(`${version}.yaml`, manifest('Job', { name: 'migrate' }, { apiVersion: 'batch/v1', spec: { template, ...spec } }));
}

const JOB_STATE = `kubectl get jobs -o 'jsonpath={..template.metadata.labels.version} {..status.succeeded} {..status.failed}'`;
const finishPod = (version) => `await job_pod version=${version}; succeed "$(job_pod version=${version})"`;
const createJob = (version) => `kubectl create -f ${version}.yaml; kubectl wait job/migrate --for=condition=Complete --timeout=3m`;

function drainedJob(project) {
  writeJob(project, 'plain', { nodeName: 'absent' });
  writeJob(project, 'policy', { nodeName: 'absent' }, { podReplacementPolicy: 'Failed' });
  const drain = `await job_pod version; kubectl delete pods --all --wait=false
    kubectl wait job/migrate --for=jsonpath={.status.terminating}=1 --timeout=3m; succeed "$(job_pod version)"`;
  return row(project, {
    body: `k:run_job 'plain.yaml'`,
    before: `${JOB_CONTROLLER} (${drain}) &`,
    direct: createJob('policy'),
    state: `kubectl get jobs -o 'jsonpath={..status.succeeded} {..status.failed}'`,
  });
}

function missingVolume(project) {
  writeJob(project, 'wrong', { volumes: [{ name: 'sql', configMap: { name: 'misspelled' } }] });
  writeJob(project, 'right');
  const involvedObject = { kind: 'Pod', namespace: project.id, uid: 'UID' };
  project.write('event.yaml', manifest('Event', { name: 'mount' }, { involvedObject, reason: 'FailedMount', type: 'Warning', message: 'not found' }));
  const reportMount = `await job_pod version; sed "s/UID/$(kubectl get pods -o 'jsonpath={.items[0].metadata.uid}')/" event.yaml | kubectl create -f -`;
  return row(project, {
    body: `k:run_job { 'wrong.yaml', unschedulable_limit = '1s', timeout = '2m' }`,
    before: JOB_CONTROLLER,
    direct: `(${finishPod('right')}) & ${createJob('right')}`,
    session: `(${reportMount}) & exits 1 "$@"; printed RB3110; cp right.yaml wrong.yaml
      (${finishPod('right')}) & trap "kill $! 2>/dev/null || :" EXIT; "$1" resume`,
    state: JOB_STATE,
  });
}

function rejectedJob(project) {
  writeJob(project, 'first');
  writeJob(project, 'invalid', {}, { parallelism: -1 });
  return row(project, {
    body: `k:run_job 'invalid.yaml'`,
    before: `${JOB_CONTROLLER} (${finishPod('first')}) & ${createJob('first')}`,
    direct: 'exits 1 kubectl create -f invalid.yaml',
    session: 'exits 1 "$@"; printed RB3106',
    state: JOB_STATE,
  });
}

/** Deletes a ConfigMap, whose finalizer delays that, and an object of a custom kind. */
function customObjects(version, before, session) {
  return async (project) => {
    const group = `${project.id}.example.com`;
    const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }];
    const spec = { group, scope: 'Namespaced', names: { plural: 'carts', kind: 'Cart' }, versions };
    project.write('crd.yaml', manifest('CustomResourceDefinition', { name: `carts.${group}` }, { apiVersion: 'apiextensions.k8s.io/v1', spec }));
    project.write('all/cart.yaml', manifest('Cart', { name: 'a' }, { apiVersion: `${group}/${version}` }));
    project.write('all/map.yaml', manifest('ConfigMap', { name: 'app', finalizers: ['example.com/hold'] }));
    await project.sh(`kubectl create -f crd.yaml -f all/map.yaml; kubectl wait -f crd.yaml --for=condition=Established; ${before}; rm -r .kube/cache`);
    const finalize = `kubectl patch configmap/app -p '{"metadata": {"finalizers": null}}'`;
    return row(project, {
      body: `k:delete { file = 'all', timeout = '1s' }`,
      direct: `exits 1 kubectl delete --ignore-not-found -f all; ${finalize}`,
      session: session(finalize),
      state: 'kubectl get configmaps -o name',
    });
  };
}

export const kubernetes = {
  'hooks: generated data without a migration': interruptedInstall({ token: 'randAlpha 12' }),
  'hooks: generated data beside a migration': interruptedInstall({
    token: 'randAlpha 12', hooks: MIGRATE,
    recovery: `exits 11 "$1" resume; printed 'other data for the hook ConfigMap/server'; ${MIGRATE_AGAIN}`,
  }),
  'hooks: constant data beside a migration': interruptedInstall({ token: '"constant"', hooks: MIGRATE }),
  'hooks: waiting is not offered before the last hook': interruptedInstall({
    token: '"constant"', hooks: MIGRATE + manifest('ConfigMap', hook('last', 'post-install')),
    recovery: `exits 11 "$1" resume; printed '${OFFERS_REPEAT}'; ${MIGRATE_AGAIN}`,
  }),
  'values: an upgrade without values keeps them': upgradeWithoutValues,
  'upgrade: rolled back after an interruption': rolledBackUpgrade,
  'jobs: a drained pod finishes': drainedJob,
  'jobs: a corrected volume': missingVolume,
  'jobs: a rejected manifest keeps the finished Job': rejectedJob,
  'delete: objects of a deleted kind': customObjects('v1', 'kubectl delete -f crd.yaml',
    (finalize) => `exits 1 "$@"; printed RB3109; ${finalize}; "$1" resume`),
  'delete: objects in an unknown version': customObjects('v2', ':', (finalize) => `exits 1 "$@"; printed RB3112; kubectl delete configmap/app --wait=false; ${finalize}`),
  'delete: manifests with a kind fail': deleteWithKind,
  'delete: manifests with a selector': async (project) => {
    project.write('maps.yaml', ['old', 'new'].map((name) => manifest('ConfigMap', { name, labels: { name } })).join(''));
    await project.sh('kubectl create -f maps.yaml');
    const body = `k:delete { file = 'maps.yaml', selector = 'name=old' }`;
    return row(project, { body, direct: 'kubectl delete -f maps.yaml -l name=old', state: 'kubectl get configmaps -o name' });
  },
};

function includedFile(files, { conf = 'file("app.conf")', ...expectations } = {}) {
  return (project) => {
    for (const [name, content] of Object.entries(files)) project.write(name, content);
    project.write('jobs/web.hcl', `job "${project.id}" {
  type = "batch"
  parameterized {}
  meta = { conf = ${conf}, unique = uuidv4() }
  task "t" {
    driver = "raw_exec"
    config { command = "/bin/true" }
  }
}`);
    return {
      direct: 'nomad job run jobs/web.hcl',
      recipe: `step('s', function() require('nomad').run_job { 'jobs/web.hcl', address = '${project.env.NOMAD_ADDR}' } end)`,
      state: () => project.sh(`nomad job inspect -t '{{.Meta.conf}}' ${project.id} || :`),
      ...expectations,
    };
  };
}

const AMBIGUOUS = { 'app.conf': 'root', 'jobs/app.conf': 'beside' };
const TRY = { conf: 'try(file("app.conf"), "none")' };

export const nomad = {
  'file(): in the project root': includedFile({ 'app.conf': 'root' }),
  'file(): in try()': includedFile({ 'app.conf': 'root' }, TRY),
  'file(): a missing file in try()': includedFile({}, TRY),
  'file(): two equal files': includedFile({ 'app.conf': 'same', 'jobs/app.conf': 'same' }),
  'file(): an ambiguous path fails': includedFile(AMBIGUOUS, { fails: /different\s+contents/ }),
};
