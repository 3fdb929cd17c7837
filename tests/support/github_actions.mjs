// Executes the jobs of a GitHub Actions workflow, each in a fresh checkout. It follows GitHub's documentation of `needs`,
// `if`, `environment`, `concurrency`, re-runs and cancellation, as far as examples/github uses them.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';

import { Project, runbook } from './project.mjs';

/** Supports properties, strings, ==, !=, &&, || and the status functions. Without one of those, `if` implies success(). */
function evaluate(expression, contexts) {
  return new Function(...Object.keys(contexts), `return ${expression}`)(...Object.values(contexts));
}

function holds(condition = 'true', contexts) {
  const hasStatus = /\b(always|cancelled|success)\(/.test(condition);
  return evaluate(hasStatus ? condition : `success() && (${condition})`, { ...contexts, always: () => true });
}

const expand = (text, contexts) => text.replace(/\$\{\{(.*?)\}\}/g, (_, expression) => evaluate(expression, contexts) ?? '');

class WorkflowRun {
  /** By job: { result, log, summary }. */
  jobs = {};
  attempt = 0;
  #isCancelled = false;
  #shell = null;

  constructor(github, context, sha, secrets) {
    Object.assign(this, { github, context, sha, secrets, id: String(4711 + github.runs.length) });
    github.runs.push(this);
  }

  get isGreen() {
    return Object.values(this.jobs).every(({ result }) => ['success', 'skipped'].includes(result));
  }

  /** Runs or re-runs the jobs that have not succeeded, or `all`. `review` returns whether an environment's job may start. */
  async start({ review = () => true, all = false } = {}) {
    const group = expand(this.github.workflow.concurrency, { github: this.context });
    await this.github.inGroup(group, async () => {
      this.attempt++;
      this.#isCancelled = false;
      let hasRepeated = all;
      for (const [name, job] of this.github.orderedJobs()) {
        if (!hasRepeated && this.jobs[name]?.result === 'success') continue;
        this.jobs[name] = await this.#job(job, review);
        hasRepeated ||= this.jobs[name].result !== 'skipped';
      }
    });
    return this;
  }

  /** GitHub signals only the step's own process, so its children continue until the job ends. */
  cancel() {
    this.#isCancelled = true;
    this.#shell?.kill('SIGKILL');
  }

  /** Kills the step and its children, as when the runner is lost. */
  kill() {
    process.kill(-this.#shell.pid, 'SIGKILL');
  }

  async #job(job, review) {
    const needs = Object.fromEntries([job.needs ?? []].flat().map((name) => [name, this.jobs[name]]));
    const cancelled = () => this.#isCancelled;
    const success = () => !cancelled() && Object.values(needs).every(({ result }) => result === 'success');
    if (!holds(job.if, { github: this.context, needs, success, cancelled })) return { result: 'skipped' };
    if (job.environment && !(await review(this))) return { result: cancelled() ? 'cancelled' : 'failure', log: '' };

    const wasCancelled = cancelled();
    const runner = this.#runner(job);
    const outcome = { result: 'success' };
    const groups = [];
    for (const step of job.steps) {
      if (cancelled() && !wasCancelled) outcome.result = 'cancelled';
      if (!holds(step.if, { env: runner.env, cancelled, success: () => outcome.result === 'success' })) continue;
      assert.ok(step.run || step.uses.startsWith('actions/checkout@'));
      const script = step.run ?? this.#checkout();
      // Output goes to a file, which a process that outlives its step can still write to.
      this.#shell = spawn('sh', ['-ec', `exec >>../log 2>&1; ${script}`], { cwd: runner.path('work'), env: runner.env, detached: true });
      groups.push(this.#shell.pid);
      const [code] = await once(this.#shell, 'exit');
      if (code !== 0 && outcome.result === 'success') outcome.result = 'failure';
    }
    this.#shell = null;
    await runner.sh(groups.map((pid) => `kill -9 -${pid} 2>/dev/null || :`).join('\n'));
    return { ...outcome, log: runner.read('log'), summary: runner.read('summary') };
  }

  /** As actions/checkout does by default: one commit and no tags, on a local branch. */
  #checkout() {
    return `git init -q -b unborn; git remote add origin file://${this.github.repository.root}
      git fetch -q --no-tags --depth=1 origin +${this.sha}:refs/remotes/origin/main; git checkout -q -B main origin/main`;
  }

  #runner(job) {
    const { t, workflow, env, vars, environments } = this.github;
    const runner = (this.runner = new Project(t, env));
    runner.install('runbook', `exec '${runbook}' "$@"`);
    runner.write('summary', '');
    mkdirSync(runner.path('work'));
    const own = environments[job.environment];
    const contexts = { secrets: { ...this.secrets, ...own?.secrets }, vars: { ...vars, ...own?.vars } };
    for (const [name, value] of Object.entries({ ...workflow.env, ...job.env })) runner.env[name] = expand(value, contexts);
    Object.assign(runner.env, {
      CI: 'true', GITHUB_ACTIONS: 'true', GITHUB_ACTOR: 'carol', GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'acme/shop',
      GITHUB_RUN_ID: this.id, GITHUB_RUN_ATTEMPT: String(this.attempt), GITHUB_STEP_SUMMARY: runner.path('summary'),
      GITHUB_SHA: this.sha, GITHUB_REF: 'refs/heads/main', GITHUB_REF_NAME: 'main',
    });
    return runner;
  }
}

export class GitHub {
  runs = [];
  #groups = new Map();

  /**
   * `workflow` is the parsed file, `repository` a Project with the branch main, and `env` the variables of every runner.
   * Each of the `environments` has `secrets` and `vars` that override the repository's.
   */
  constructor(t, { workflow, repository, secrets, vars, environments, env }) {
    Object.assign(this, { t, workflow, repository, secrets, vars, environments, env });
  }

  /** Returns a workflow run for a commit, which `start()` executes. */
  trigger(event, sha, { secrets = this.secrets } = {}) {
    assert.ok(this.workflow.events.includes(event), event);
    return new WorkflowRun(this, { event_name: event, head_ref: event === 'pull_request' ? 'feature' : '' }, sha, secrets);
  }

  /** Returns [name, job] pairs, each after the jobs that it needs. */
  orderedJobs() {
    const { jobs } = this.workflow;
    const depth = (job) => Math.max(0, ...[job.needs ?? []].flat().map((name) => depth(jobs[name]) + 1));
    return Object.entries(jobs).sort(([, a], [, b]) => depth(a) - depth(b));
  }

  inGroup(group, execute) {
    const ended = (this.#groups.get(group) ?? Promise.resolve()).then(execute);
    this.#groups.set(group, ended);
    return ended;
  }
}
