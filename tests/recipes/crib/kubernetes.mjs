// A real Kubernetes control plane, and a fake devspace that runs the pipeline of recipes/crib/README.md in sh.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { freePort } from '../../fakes/coophive/programs.mjs';
import { cache, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer } from '../../support/wait.mjs';

/// The README's part of devspace.yaml.
export const readmePipelines = () => readFileSync(join(top, 'recipes/crib/README.md'), 'utf8').match(/```yaml\n(pipelines:.*?)```/s)[1];

/// As in devspace, the context and namespace flags reach only the deployment, and not the pipeline's own commands.
function writeDevspace(directory) {
  const config = readmePipelines();
  writeFileSync(join(directory, 'print.out'), `Loaded path: /crib/devspace.yaml\n\n-------------------\n\n${config}`);
  writeFileSync(join(directory, 'pipeline.sh'), config.split('run: |-\n')[1]);
  const recorded = join(top, 'tests/modules/devspace/recorded');
  writeFileSync(join(directory, 'devspace'), `#!/bin/sh
set -e
export DEVSPACE_NAMESPACE DEVSPACE_TMPDIR='${directory}'
for argument; do
  case $argument in
    version | --version) exec cat '${recorded}/version.out' ;;
    print) exec cat '${directory}/print.out' ;;
    purge) exec kubectl delete namespace "$DEVSPACE_NAMESPACE" ;;
    --kube-context=*) context=\${argument#*=} ;;
    --namespace=*) DEVSPACE_NAMESPACE=\${argument#*=} ;;
    --override-image-tag=*) flag=\${argument#*=} ;;
    deploy) is_deploy=yes ;;
  esac
done
[ "$is_deploy" ] || { echo "unknown command: devspace $*" >&2; exit 1; }
in_target() { kubectl --context="$context" --namespace="$DEVSPACE_NAMESPACE" "$@" >&2; }
get_flag() { echo "$flag"; }
run_dependencies() { :; }
build_images() { :; }
create_deployments() {
  in_target get namespace "$DEVSPACE_NAMESPACE" 2>/dev/null || in_target create namespace "$DEVSPACE_NAMESPACE"
  '${process.execPath}' '${top}/tests/recipes/crib/create_deployments.mjs' "$@" |
    in_target apply --filename=- --selector=release=app --prune --prune-allowlist=apps/v1/Deployment
  cat '${recorded}/deploy.out'
}
. '${directory}/pipeline.sh'
`, { mode: 0o755 });
}

/// Starts the control plane for the duration of test `t`. Returns the environment for the recipes, and a kubectl function.
export async function startKubernetes(t, planeEnv = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'crib-kubernetes-'));
  const args = [join(top, 'tests/real/control_plane.sh'), directory, String(await freePort()), String(await freePort())];
  const plane = start(['sh', ...args], { env: environment({ HOME: directory, ...planeEnv }), stdio: ['ignore', 'ignore', 'inherit'] });
  t.after(async () => {
    plane.child.kill();
    await plane.ended;
    rmSync(directory, { recursive: true, force: true });
  });
  writeDevspace(directory);
  await waitForServer(plane, () => existsSync(join(directory, 'ready')), { seconds: 600 });
  const env = {
    PATH: `${directory}:${cache}/bin:${process.env.PATH}`,
    KUBECONFIG: join(directory, 'kubeconfig'),
    DEVSPACE_IMAGE: 'example.test/chainlink',
    DEVSPACE_INGRESS_CIDRS: '10.0.0.0/8',
    DEVSPACE_INGRESS_BASE_DOMAIN: 'example.test',
    DEVSPACE_INGRESS_CERT_ARN: 'arn:example',
    CHAINLINK_CLUSTER_HELM_CHART_URI: 'oci://example.test/chart',
    KEYSTONE_ETH_WS_URL: 'ws://chain.example.test/0123456789abcdef01234567',
  };
  const kubectl = (...words) =>
    execFileSync('kubectl', ['--context=admin', ...words], { env: { ...env, HOME: directory }, encoding: 'utf8' });
  return { env, kubectl };
}
