// Opens a shell, or runs the command in the arguments, in a project that can submit runs to the test cluster.
//   sh tests/real/kubelet/cluster.sh node tests/engine/cluster/kubernetes_shell.mjs [COMMAND…]
import { start } from '../../support/processes.mjs';
import { runbook } from '../../support/project.mjs';
import { HOST, Site, startDatabase } from './kubernetes.mjs';
import { startChain } from './payments.mjs';

const cleanups = [];
const lifetime = { after: (cleanup) => cleanups.unshift(cleanup) };
try {
  const { project } = await Site.create(lifetime, await startDatabase(lifetime), {}, 'ops');
  const chain = await startChain(lifetime, HOST);
  project.install('runbook', `exec '${runbook}' "$@"`);
  console.log('The namespace is ops. Try: runbook run payments.lua -p chain_url=$CHAIN_URL -p gate=true --on prod');

  const [command = 'bash', ...args] = process.argv.slice(2);
  const { KUBECONFIG, RUNBOOK_TEST_CLUSTER, TERM } = process.env;
  const env = { ...project.env, KUBECONFIG, RUNBOOK_TEST_CLUSTER, TERM, CHAIN_URL: chain.url };
  const { code } = await start([command, ...args], { cwd: project.root, env, stdio: 'inherit' }).ended;
  process.exitCode = code ?? 1;
} finally {
  for (const cleanup of cleanups) await cleanup();
}
