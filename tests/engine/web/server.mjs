// Starts `runbook serve` in a scratch project, and sends it the requests that its page would.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, TOKEN } from '../cli/report_runs.mjs';

export const PROXY_SECRET = 'c0ffee'.repeat(8);
/** Selects "Then continue the run". */
export const CONTINUE = { continue: 'on' };

export class Client {
  constructor(base, headers, options = {}) {
    Object.assign(this, { base, headers, options });
  }

  /** Returns a client with other headers; `undefined` removes one. */
  with(headers) {
    const entries = Object.entries({ ...this.headers, ...headers }).filter(([, value]) => value !== undefined);
    return new Client(this.base, Object.fromEntries(entries), this.options);
  }

  /** Returns { status, headers, body } and the members of a JSON body. Fails if the response has a secret. */
  async send(method, path, content) {
    const response = await new Promise((resolve, reject) => {
      const options = { method, headers: this.headers, agent: false, ...this.options };
      (this.base.startsWith('https') ? https : http).request(this.base + path, options, resolve).on('error', reject).end(content);
    });
    const body = await text(response);
    for (const secret of [TOKEN, PROXY_SECRET, 'rbsecret-']) assert.ok(!body.includes(secret), body);
    const members = response.headers['content-type'] === 'application/json' ? JSON.parse(body) : {};
    return { status: response.statusCode, headers: response.headers, body, ...members };
  }

  get(name, fields = {}) {
    return this.send('GET', `api/${name}?${new URLSearchParams(fields)}`);
  }

  post(name, fields) {
    return this.send('POST', `api/${name}`, String(new URLSearchParams(fields)));
  }

  /** Opens a dialog. Returns its HTML, and the fields that it submits unless the user changes them. */
  async form(run, action, step = '') {
    const { html, body } = await this.get('form', { run, action, step });
    assert.ok(html, body);
    const inputs = html.matchAll(/type="(?:hidden|checkbox)" name="(\w+)" (?:value="(.*?)"|checked)/g);
    return { html, fields: { action, ...Object.fromEntries([...inputs].map(([, name, value]) => [name, value ?? 'on'])) } };
  }

  async submit({ key = randomUUID(), ...fields }) {
    let outcome = await this.post('action', { key, ...fields });
    if (outcome.pending) await waitUntil(async () => !(outcome = await this.get('outcome', { key })).pending);
    return outcome;
  }

  /** Opens and submits a dialog, which must succeed. */
  async act(run, action, step, typed = {}) {
    const outcome = await this.submit({ ...(await this.form(run, action, step)).fields, ...typed });
    assert.equal(outcome.status, 200, outcome.body);
    return outcome;
  }

  /** Answers, and checks that the run cannot be continued that way. Returns the dialog's HTML. */
  async onlyRecords(run, action, step, typed = {}) {
    const { html } = await this.form(run, action, step);
    assert.doesNotMatch(html, /name="continue"/);
    await this.act(run, action, step, { ...typed, ...CONTINUE });
    assert.match((await this.get('page', { run })).html, /waiting for a resume/);
    return html;
  }

  /** Waits for an open question, and returns the number of its step. */
  async waitingStep(run) {
    return (await this.shows(run, /Deny…/)).match(/action=deny.*?step=(\d+)/)[1];
  }

  /** Waits until the run's page matches, and returns its HTML. */
  async shows(run, pattern) {
    let page;
    await waitUntil(async () => pattern.test((page = await this.get('page', { run })).html), { describe: () => `${pattern}\n${page.body}` });
    return page.html;
  }
}

/** Returns a Client with the token, which also has the printed `url` and the server's `process`. `project.program` selects another copy of runbook. */
export function serve(project, ...flags) {
  const listen = flags.includes('--listen') ? [] : ['--listen', '0'];
  project.defer(() => waitForSessions(project));
  return project.serve([project.program ?? runbook, 'serve', ...listen, ...flags], (process) => {
    if (!process.stdout.endsWith('\n')) return false;
    const url = process.stdout.trim();
    const [base, token = 'none'] = url.split('#token=');
    return Object.assign(new Client(base, { 'x-runbook-token': token, origin: new URL(base).origin }), { url, token, process });
  });
}

/** Returns a function that makes a Client for a user, with the headers that a proxy would send. */
export async function serveTeam(project, ...flags) {
  project.write('runbook.yaml', 'version: 1\nweb: { url: "https://runbook.test" }\n');
  project.write('secret', `${PROXY_SECRET}\n`);
  const server = await serve(project, '--proxy-secret-file', 'secret', ...flags);
  const proxy = server.with({ host: 'runbook.test', origin: 'https://runbook.test', 'x-runbook-proxy-secret': PROXY_SECRET });
  return (user, groups) => proxy.with({ 'x-forwarded-user': user, 'x-forwarded-groups': groups });
}

/** Sessions outlive the server, and get time to end before their directory is removed. */
function waitForSessions(project) {
  const isRunning = async () => (await project.runbook('status', '--output', 'json')).stdout.includes('"state":"running"');
  return waitUntil(async () => !(await isRunning()));
}

/** Returns the value of the answer in a resume form whose command has this option. */
export const choiceWith = (html, option) => html.split('<label').find((label) => label.includes(option)).match(/name="choice" value="(\w+)"/)[1];

export async function status(project) {
  return JSON.parse((await project.runbook('status', '--output', 'json')).stdout);
}

/** Kills the process that is executing the latest run. */
export async function killSession(project) {
  process.kill(Number((await project.runbook('status')).stdout.match(/pid (\d+)/)[1]), 'SIGKILL');
}

/** Starts job.lua from the command line, and expects an exit code. The recipe can call sh(SCRIPT). */
export async function startJob(project, code, source, ...flags) {
  writeJob(project, source);
  await exits(project, code, 'run', 'job.lua', ...flags);
  return (await status(project)).run;
}

export function writeJob(project, source) {
  project.write('job.lua', `local function sh(script) return require('process').run { 'sh', '-c', script } end\n${source}`);
}

/** Returns a project with such a run, and its server. */
export async function servedJob(t, code, source, ...flags) {
  const project = new Project(t);
  const run = await startJob(project, code, source, ...flags);
  return { project, run, server: await serve(project) };
}
