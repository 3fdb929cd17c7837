// The files that helm, kustomize and Nomad read besides the one that a call names.
import { symlinkSync } from 'node:fs';

import { sessions } from '../sessions.mjs';

const COMMIT = 'git init -q; git add app base; git -c user.name=test -c user.email=test@example.com commit -qm first';
const configMap = (value) => `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: app }\ndata: { value: "${value}" }\n`;

function onCluster(project, module, fields) {
  return {
    handle: `require('${module}').cluster { context = 'admin', namespace = '${project.id}' }`,
    state: () => project.sh('kubectl get configmaps -o jsonpath={..data.value}'),
    ...fields,
  };
}

// Each of these writes a project whose deployed value comes from the file `source`.

function chart(directory, name = 'values.yaml', expression = '.Values.value') {
  return (project, value) => {
    project.write(`${directory}/Chart.yaml`, 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
    project.write(`${directory}/.helmignore`, '.runbook\n.kube\n.cache\n');
    project.write(`${directory}/templates/map.yaml`, configMap(`{{ ${expression} }}`));
    project.write(`${directory}/${name}`, `value: ${value}`);
    const call = `upgrade { 'app', '${directory}' }`;
    return onCluster(project, 'helm', { source: `${directory}/${name}`, call, command: `helm install app ${directory}` });
  };
}

function linkedSubchart(project, value) {
  project.write('app/Chart.yaml', 'apiVersion: v2\nname: app\nversion: 1.0.0\n');
  project.write('app/charts/.keep', '');
  project.write('base/Chart.yaml', 'apiVersion: v2\nname: base\nversion: 1.0.0\n');
  project.write('base/templates/map.yaml', configMap(value));
  symlinkSync('../../base', project.path('app/charts/base'));
  const call = `upgrade { 'app', './app' }`;
  return onCluster(project, 'helm', { source: 'base/templates/map.yaml', call, command: 'helm install app ./app' });
}

function manifests(project, value) {
  project.write('app/map.yaml', configMap(value));
  return onCluster(project, 'kubectl', { source: 'app/map.yaml', call: `apply 'app'`, command: 'kubectl apply -f app' });
}

function overlay(project, value) {
  project.write('app/kustomization.yaml', 'resources: [../base]');
  project.write('base/kustomization.yaml', 'configMapGenerator: [{ name: app, files: [value=conf], options: { disableNameSuffixHash: true } }]');
  project.write('base/conf', value);
  return onCluster(project, 'kubectl', { source: 'base/conf', call: `apply 'app'`, command: 'kubectl apply -k app' });
}

function job(project, value) {
  project.write('base/conf', value);
  project.write('app/job.vars', 'owner = "ops"');
  project.write('app/job.hcl', `variable "owner" { default = "" }
job "${project.id}" {
  type = "batch"
  parameterized {}
  meta = { value = file("base/conf"), owner = var.owner }
  task "t" {
    driver = "raw_exec"
    config { command = "/bin/true" }
  }
}`);
  return {
    handle: `require('nomad').cluster { address = '${project.env.NOMAD_ADDR}' }`,
    source: 'base/conf',
    call: `run_job { 'app/job.hcl', var_files = { 'app/job.vars' } }`,
    command: 'nomad job run -var-file app/job.vars app/job.hcl',
    state: () => project.sh(`nomad job inspect -t '{{.Meta.value}}' ${project.id} || :`),
  };
}

const recipeOf = ({ handle, call }) => `local tool = ${handle} step('deploy', function() tool:${call} end)`;

function corrected(write) {
  return (project) => {
    const tool = write(project, 'old');
    const correct = `sed -i s/old/new/ ${tool.source}`;
    const launcher = sessions(`exits 10 run recipe.lua; ${correct}; exits 11 resume; exits 0 resume --rerun deploy --approve go`);
    return { state: tool.state, recipe: `${recipeOf(tool)} gate 'go'`, direct: `${correct}; ${tool.command}`, launcher };
  };
}

function unusedFile(write, file = 'app/production.yaml') {
  return (project) => {
    const tool = write(project, 'old');
    const launcher = sessions(`exits 10 run recipe.lua; echo "a: 1" >${file}; exits 0 resume --approve go`);
    return { state: tool.state, recipe: `${recipeOf(tool)} gate 'go'`, direct: tool.command, launcher };
  };
}

function committedMask(write) {
  return async (project) => {
    const tool = write(project, '(redacted)');
    await project.sh(COMMIT);
    const launcher = sessions('exits 0 run recipe.lua >/dev/null; grep -q "the committed file base/conf" session');
    return { state: tool.state, recipe: recipeOf(tool), direct: tool.command, launcher };
  };
}

function uncommittedMask(write, overrides) {
  return async (project) => {
    const tool = { ...write(project, 'old'), ...overrides };
    await project.sh(COMMIT);
    project.write(tool.source, '(redacted)');
    return { state: tool.state, recipe: recipeOf(tool), direct: tool.command, fails: /RB1323/ };
  };
}

export const kubernetes = {
  'inputs: a chart in the project root': corrected(chart('.')),
  'inputs: a file that a template reads': corrected(chart('./app', 'conf', '.Files.Get "conf"')),
  'inputs: the values of another environment': unusedFile(chart('./app')),
  'inputs: a linked subchart': corrected(linkedSubchart),
  'inputs: a manifest in a directory': corrected(manifests),
  'inputs: a swap file among manifests': unusedFile(manifests, 'app/.map.yaml.swp'),
  'inputs: the base of an overlay': corrected(overlay),
  'inputs: a file that an overlay does not name': unusedFile(overlay),
  'inputs: a committed mask in a base': committedMask(overlay),
  'inputs: an uncommitted mask in a base': uncommittedMask(overlay),
};

export const nomad = {
  'inputs: a file that a job includes': corrected(job),
  'inputs: a committed mask in an included file': committedMask(job),
  'inputs: an uncommitted mask in an included file': uncommittedMask(job, { call: `run_job 'app/job.hcl'` }),
};
