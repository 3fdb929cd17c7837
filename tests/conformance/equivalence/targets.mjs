// Each way to select a target. A row's `select` is a shell command, and `env` has variables for both sides.
// In `select`, `env`, `flags` and `options`, OTHER stands for the name of a second namespace.

async function applySelection(project, { select = ':', env = {}, flags = '', options = '' }) {
  const expand = (text) => text.replaceAll('OTHER', `${project.id}-other`);
  await project.sh(expand(select));
  for (const [name, value] of Object.entries(env)) project.env[name] = expand(value);
  return { flags: expand(flags), options: expand(options) };
}

/** Returns a launcher that gives its command the variables and the service account directory of a pod. */
function inPod(namespace) {
  const account = '/var/run/secrets/kubernetes.io/serviceaccount';
  return ['unshare', '--mount', 'sh', '-ec', `mount -t tmpfs pod /var/run; mkdir -p ${account}
    echo unused >${account}/token; printf %s ${namespace} >${account}/namespace
    KUBERNETES_SERVICE_HOST=127.0.0.1 KUBERNETES_SERVICE_PORT=1 exec "$@"`, 'pod'];
}

/** Creates a ConfigMap with kubectl or helm. The context `other` has the second namespace. */
function configMap(tool, row) {
  return async (project) => {
    const { id } = project;
    project.write('chart/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    project.write('chart/templates/map.yaml', `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${id}}\n`);
    await project.sh(`kubectl create namespace ${id}-other
      kubectl config set-context other --namespace ${id}-other \
        $(kubectl config view --minify -o 'jsonpath=--cluster {.clusters[0].name} --user {.users[0].name}')`);
    const { flags, options } = await applySelection(project, row);
    const [direct, call] = {
      kubectl: ['kubectl apply -f chart/templates/map.yaml', `apply { file = 'chart/templates/map.yaml' }`],
      helm: ['helm upgrade --install app ./chart', `upgrade { 'app', './chart' }`],
    }[tool];
    return {
      launcher: row.isInPod ? inPod(`${id}-other`) : [],
      direct: `${direct} ${flags}`,
      recipe: `local cluster = require('${tool}').cluster { ${options} }\nstep('change', function() cluster:${call} end)`,
      state: () => project.sh(`kubectl get configmaps -A --field-selector metadata.name=${id} -o 'jsonpath={.items[*].metadata.namespace}'`),
      fails: row.fails,
    };
  };
}

const SECOND_KUBECONFIG = { select: `echo 'current-context: other' >first`, env: { KUBECONFIG: 'first:.kube/config' } };
const KUBERC = `apiVersion: kubectl.config.k8s.io/v1beta1
kind: Preference
defaults: [{command: apply, options: [{name: namespace, default: OTHER}]}]`;

const POD = { isInPod: true, select: 'kubectl config unset contexts.admin.namespace' };
const POD_ERROR = /the pod selects the namespace "\S+-other".*"default"/;

export const kubernetes = {
  'kubectl: use-context': configMap('kubectl', { select: 'kubectl config use-context other' }),
  'kubectl: KUBECONFIG': configMap('kubectl', SECOND_KUBECONFIG),
  'kubectl: the context option': configMap('kubectl', { flags: '--context other', options: `context = 'other'` }),
  'kubectl: kuberc': configMap('kubectl', { select: `echo '${KUBERC}' >.kube/kuberc`, fails: /kuberc selects the namespace "\S+-other"/ }),
  'kubectl: in a pod': configMap('kubectl', { ...POD, fails: POD_ERROR }),
  'kubectl: in a pod, with a namespace in the context': configMap('kubectl', { ...POD, select: 'kubectl config set-context admin --namespace default' }),
  'helm: in a pod': configMap('helm', { ...POD, fails: POD_ERROR }),
  'helm: use-context': configMap('helm', { select: 'kubectl config use-context other' }),
  'helm: KUBECONFIG': configMap('helm', SECOND_KUBECONFIG),
  'helm: HELM_KUBECONTEXT': configMap('helm', { env: { HELM_KUBECONTEXT: 'other' }, fails: /HELM_KUBECONTEXT selects the context "other".*"admin"/ }),
  'helm: HELM_NAMESPACE': configMap('helm', { env: { HELM_NAMESPACE: 'OTHER' }, fails: /HELM_NAMESPACE selects the namespace "(\S+)-other".*"\1"/ }),
  'helm: variables that agree with the kubeconfig': configMap('helm', {
    select: 'kubectl config use-context other',
    env: { HELM_KUBECONTEXT: 'other', HELM_NAMESPACE: 'OTHER' },
  }),
  'helm: an option overrides its variable': configMap('helm', { env: { HELM_NAMESPACE: 'default' }, flags: '-n OTHER', options: `namespace = 'OTHER'` }),
};

/** Applies a configuration. The workspaces `default` and `staging` both have a state. */
function output(row) {
  return async (project) => {
    const states = ['terraform.tfstate', 'terraform.tfstate.d/staging/terraform.tfstate'];
    const outputs = { size: { value: 'old', type: 'string' } };
    for (const file of states) project.write(file, JSON.stringify({ version: 4, serial: 1, lineage: file, outputs, resources: [] }));
    project.write('main.tf', 'variable "size" { default = "small" }\noutput "size" { value = var.size }\n');
    project.write('large.tfvars', 'size = "large"\n');
    const { options } = await applySelection(project, row);
    return {
      direct: `${row.before ?? ':'}; terraform plan -out plan; terraform apply plan`,
      recipe: `local infra = require('terraform').workspace { ${options} }
        local planned = step('plan', function() return infra:plan() end)
        step('apply', function() infra:apply(planned) end)`,
      state: () => states.map((file) => JSON.parse(project.read(file)).outputs.size.value),
      fails: row.fails,
    };
  };
}

const STAGING = /selects the workspace "staging".*"default"/;

export const terraform = {
  'terraform: TF_WORKSPACE': output({ env: { TF_WORKSPACE: 'staging' }, fails: STAGING }),
  'terraform: TF_WORKSPACE in the env option': output({ before: 'export TF_WORKSPACE=staging', options: `env = { TF_WORKSPACE = 'staging' }`, fails: STAGING }),
  'terraform: TF_WORKSPACE as the workspace option': output({ env: { TF_WORKSPACE: 'staging' }, options: `workspace = env 'TF_WORKSPACE'` }),
  'terraform: workspace select': output({ select: 'terraform workspace select staging', fails: STAGING }),
  'terraform: workspace select with TF_DATA_DIR': output({ select: 'TF_DATA_DIR=data terraform workspace select staging', env: { TF_DATA_DIR: 'data' }, fails: STAGING }),
  'terraform: TF_WORKSPACE overrides workspace select': output({ select: 'terraform workspace select staging', env: { TF_WORKSPACE: 'default' } }),
  'terraform: TF_CLI_ARGS_plan': output({ env: { TF_CLI_ARGS_plan: '-var-file=large.tfvars' }, fails: /ignores TF_CLI_ARGS_plan/ }),
  'terraform: TF_VAR_size': output({ env: { TF_VAR_size: 'large' } }),
};

/** Registers a parameterized job, which starts no allocation. `stanza` is a line of the job file. */
function job(row) {
  return async (project) => {
    const { id } = project;
    const api = (path, request) => fetch(`${project.env.NOMAD_ADDR}/v1/${path}`, request);
    await api('namespace', { method: 'POST', body: JSON.stringify({ Name: `${id}-other` }) });
    project.write('job.hcl', `variable "size" { default = "small" }
      job "${id}" {
        ${(row.stanza ?? '').replace('OTHER', `${id}-other`)}
        type = "batch"
        meta { size = var.size }
        parameterized {}
        group "g" {
          task "t" {
            driver = "raw_exec"
            config { command = "/bin/true" }
          }
        }
      }`);
    const { flags, options } = await applySelection(project, row);
    return {
      direct: `nomad job run ${flags} job.hcl`,
      recipe: `local cluster = require('nomad').cluster { address = env 'NOMAD_ADDR', ${options} }
        step('run', function() cluster:run_job { 'job.hcl', ${row.call ?? ''} } end)`,
      state: async () => (await (await api(`jobs?namespace=*&meta=true&prefix=${id}`)).json()).map((found) => [found.Namespace, found.Meta]),
      fails: row.fails,
    };
  };
}

export const nomad = {
  'nomad: NOMAD_NAMESPACE': job({ env: { NOMAD_NAMESPACE: 'OTHER' }, fails: /NOMAD_NAMESPACE selects the namespace "\S+-other".*"default"/ }),
  'nomad: an option overrides its variable': job({ env: { NOMAD_NAMESPACE: 'OTHER' }, flags: '-namespace default', options: `namespace = 'default'` }),
  'nomad: the namespace in the job file': job({ stanza: 'namespace = "OTHER"' }),
  'nomad: NOMAD_REGION names the only region': job({ env: { NOMAD_REGION: 'global' } }),
  'nomad: NOMAD_VAR_size': job({ env: { NOMAD_VAR_size: 'large' }, fails: /RB1233[^]*NOMAD_VAR_size/ }),
  'nomad: NOMAD_VAR_ of an undeclared variable': job({ env: { NOMAD_VAR_colour: 'red' } }),
  'nomad: NOMAD_VAR_size is passed on': job({ env: { NOMAD_VAR_size: 'large' }, call: `variables = { size = env 'NOMAD_VAR_size' }` }),
  'nomad: a variable file overrides NOMAD_VAR_size': job({
    env: { NOMAD_VAR_size: 'large' }, select: `echo 'size = "huge"' >vars`, flags: '-var-file vars', call: `var_files = { 'vars' }`,
  }),
};
