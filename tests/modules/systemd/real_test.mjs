// The systemd module against a running systemd (tests/real/systemd_host.sh). Needs root.
import assert from 'node:assert/strict';
import { chmodSync, copyFileSync } from 'node:fs';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const SLEEPS = '[Service]\nExecStart=/bin/sleep 9999\n';
const EXITS = '[Service]\nExecStart=/bin/echo usage\n';
const INSTALL = '[Install]\nWantedBy=multi-user.target\n';
const AS_DEPLOY = 'setpriv --reuid=1000 --regid=1000 --clear-groups env HOME=/home/deploy';
const START = '{ start = true }';

const unit = (name, text, options = '{}') => `systemd.unit('${name}', [==[${text}]==], ${options})`;

class Host {
  #recipes = 0;

  static async boot(t) {
    const host = new Host();
    host.project = new Project(t);
    chmodSync(host.project.root, 0o755);
    host.project.install('runbook', '');
    copyFileSync(runbook, host.project.path('bin/runbook'));
    await host.project.serveReal('systemd_host.sh');
    return host;
  }

  start(command) {
    return this.project.start('nsenter', '--all', '--target', this.project.read('pid'), 'sh', '-ec', command).ended;
  }

  /** Runs a shell command that must exit with `expected`, and returns its output. */
  async sh(command, expected = 0) {
    const { code, output } = await this.start(command);
    assert.equal(code, expected, `${command}\n${output}`);
    return output.trim();
  }

  async until(command) {
    await waitUntil(async () => (await this.start(command)).code === 0, { every: 0.1, describe: () => command });
  }

  /** Writes a recipe with one step into a new project, and returns the command that enters that project. */
  #recipe(body) {
    const name = `project-${++this.#recipes}`;
    this.project.write(`${name}/r.lua`, `local systemd = require 'systemd'\nstep('change', function()\n${body}\nend)\n`);
    chmodSync(this.project.path(name), 0o777);
    return `cd ${this.project.path(name)}`;
  }

  run(body, expected = 0, prefix = '') {
    return this.sh(`${this.#recipe(body)}; ${prefix} runbook run r.lua`, expected);
  }

  async plan(body) {
    return (await this.start(`${this.#recipe(body)}; runbook plan r.lua`)).output;
  }

  /** Kills a run when the shell command `condition` succeeds. Returns the command that resumes the run. */
  async kill(body, condition) {
    const enter = this.#recipe(body);
    const ended = this.start(`${enter}; echo $$ >pid; exec runbook run r.lua`);
    await this.until(condition);
    await this.sh(`${enter}; kill -9 $(cat pid)`);
    await ended;
    await this.until('! grep -qsx systemctl /proc/[0-9]*/comm');
    return `${enter}; runbook resume`;
  }

  show(name, property) {
    return this.sh(`systemctl show --value --property=${property} ${name}`);
  }
}

/** A command that counts its starts in /NAME.count, and ends when /NAME.go exists. */
const counted = (name) => `/bin/sh -c "echo >>/${name}.count; until [ -e /${name}.go ]; do sleep 0.1; done"`;
const oneshot = (name) => `[Service]\nType=oneshot\nExecStart=${counted(name)}\n`;

const cases = {
  async 'a unit is restarted only when its file changes'(host) {
    await host.run(`local first = ${unit('web', SLEEPS + INSTALL)}
      assert(first.active and first.enabled == 'enabled' and first.pid > 0)
      assert(${unit('web', SLEEPS + INSTALL)}.invocation == first.invocation)
      assert(${unit('web', `${SLEEPS}Nice=1\n${INSTALL}`)}.invocation ~= first.invocation)
      assert(table.concat(systemd.logs 'web'):find 'Started')
      assert(not systemd.status('missing').exists)`);
  },

  async 'a service that exits with 0 is not running'(host) {
    for (const [name, settings] of [['loops', 'Restart=always\nRestartSec=999\n'], ['ends', INSTALL], ['unloaded', 'Restart=on-failure\n']]) {
      assert.match(await host.run(unit(name, EXITS + settings), 1), /is not running/);
      assert.match(await host.run(`systemd.restart '${name}'`, 1), /is not running/);
    }
  },

  async 'a job for a timer may exit, also before its timer is installed'(host) {
    const timer = unit('backup.timer', '[Timer]\nOnActiveSec=1d\n');
    assert.match(await host.run(`${unit('backup', EXITS)}\n${timer}`), /warning: backup.service is not running/);
    assert.match(await host.run(unit('backup', `${EXITS}Restart=on-failure\n`, START)), /warning: .*backup.timer/);
  },

  async 'an unmet start condition is a warning, and a met one excuses nothing'(host) {
    const conditional = (path) => unit('conditional', `[Unit]\nConditionPathExists=${path}\n${EXITS}Restart=on-failure\n`);
    assert.match(await host.run(conditional('/none')), /warning: .*start condition/);
    assert.match(await host.run(conditional('/usr'), 1), /is not running/);
  },

  async 'a stopped oneshot with RemainAfterExit is started'(host) {
    const call = unit('rules', `${EXITS}Type=oneshot\nRemainAfterExit=yes\n`);
    await host.run(call);
    await host.sh('systemctl stop rules');
    assert.match(await host.plan(call), /starts the unit/);
    await host.run(`assert(${call}.active)`);
  },

  async 'a oneshot that finishes after runbook was killed does not run again'(host) {
    for (const [call, count] of [[unit('job', oneshot('job'), START), 1], ["systemd.restart 'job'", 2]]) {
      await host.sh('rm -f /job.go');
      const resume = await host.kill(call, `[ $(wc -l </job.count) = ${count} ]`);
      await host.sh('touch /job.go');
      await host.until(`[ $(journalctl --unit=job | grep -c Finished) = ${count} ]`);
      await host.sh(resume);
      assert.equal(await host.sh('wc -l </job.count'), String(count));
    }
  },

  async 'a resume waits for a start that is in progress'(host) {
    const resume = await host.kill(unit('slow', `${SLEEPS}ExecStartPre=${counted('slow')}\n`), '[ -e /slow.count ]');
    await Promise.all([host.sh(resume), host.sh('sleep 3; touch /slow.go')]);
    assert.deepEqual([await host.sh('wc -l </slow.count'), await host.show('slow', 'ActiveState')], ['1', 'active']);
  },

  async 'an interrupted oneshot that left no evidence is not repeated'(host) {
    const resume = await host.kill(unit('quiet', `${oneshot('quiet')}LogLevelMax=err\n`, START), '[ -e /quiet.count ]');
    await host.sh('touch /quiet.go');
    assert.match(await host.sh(resume, 1), /cannot determine whether quiet.service ran[^]*\/run\/quiet.service.runbook/);
    await host.sh(`rm /run/quiet.service.runbook; ${resume}`);
    assert.equal(await host.sh('wc -l </quiet.count'), '1');
  },

  async 'a failed oneshot runs again'(host) {
    const call = unit('retried', '[Service]\nType=oneshot\nExecStart=/bin/rm /retried\n', START);
    await host.run(call, 1);
    await host.sh('touch /retried; systemctl reset-failed retried');
    await host.run(call);
    await host.sh('[ ! -e /retried ]');
  },

  async 'a restart of a failing unit that is not a service fails'(host) {
    const socket = unit('broken.socket', '[Socket]\nListenStream=/run/a\nExecStartPre=/bin/false\n', '{ start = false }');
    await host.run(`${unit('broken', SLEEPS, '{ start = false }')}\n${socket}`);
    assert.match(await host.run("systemd.restart 'broken.socket'", 1), /broken.socket is not running/);
  },

  async 'a user unit warns unless the user lingers'(host) {
    await host.sh('systemctl start user-manager');
    const restart = "systemd.restart('app', { user = true })";
    for (const call of [unit('app', SLEEPS, '{ user = true }'), restart]) {
      assert.match(await host.run(call, 0, AS_DEPLOY), /warning: .*loginctl enable-linger deploy/);
    }
    await host.sh('touch /var/lib/systemd/linger/deploy');
    assert.doesNotMatch(await host.run(restart, 0, AS_DEPLOY), /warning/);
  },

  async 'a mask is kept'(host) {
    for (const option of ['', '--runtime']) {
      await host.sh(`systemctl mask ${option} forbidden`);
      assert.match(await host.plan(unit('forbidden', SLEEPS)), /is masked/);
      assert.match(await host.run(unit('forbidden', SLEEPS), 1), /systemctl unmask/);
      assert.equal(await host.show('forbidden', 'LoadState'), 'masked');
      await host.sh(`systemctl unmask ${option} forbidden`);
    }
  },

  async 'replacing an alias is reported'(host) {
    await host.run(unit('original', `${SLEEPS}[Install]\nAlias=alias.service\n`, '{ start = false }'));
    const call = unit('alias', SLEEPS, '{ start = false }');
    assert.match(await host.plan(call), /replaces the link to \S+original.service/);
    assert.match(await host.run(call), /warning: .*link to \S+original.service/);
  },

  async 'a changed WantedBy moves the link, and other changes keep all links'(host) {
    const links = () => host.sh('cd /etc/systemd/system; echo */moved.service');
    await host.run(unit('moved', `${SLEEPS}[Install]\nWantedBy=sockets.target\n`));
    assert.match(await host.plan(unit('moved', SLEEPS + INSTALL)), /enables the unit/);
    await host.run(unit('moved', SLEEPS + INSTALL));
    assert.equal(await links(), 'multi-user.target.wants/moved.service');
    await host.sh('systemctl add-wants sockets.target moved.service');
    await host.run(unit('moved', `${SLEEPS}Nice=1\n${INSTALL}`));
    assert.match(await links(), /^multi-user.* sockets/);
  },

  async 'a unit whose Install section is removed no longer starts at boot'(host) {
    await host.run(unit('retired', SLEEPS + INSTALL));
    assert.match(await host.plan(unit('retired', SLEEPS)), /disables the unit/);
    await host.run(`assert(${unit('retired', SLEEPS)}.enabled == 'static')`);
    await host.sh('[ ! -L /etc/systemd/system/multi-user.target.wants/retired.service ]');
  },

  async 'a service starts after a crash loop has reached the start limit'(host) {
    const call = unit('crashes', '[Unit]\nStartLimitIntervalSec=1h\n[Service]\nRestart=always\nExecStart=/bin/tail -f /fixed\n');
    await host.sh('touch /fixed');
    await host.run(call);
    for (const repair of ["systemd.restart 'crashes'", call]) {
      await host.sh('rm /fixed; systemctl kill crashes');
      await host.until('systemctl is-failed crashes');
      await host.sh('touch /fixed');
      await host.run(`assert((${repair}).active)`);
    }
  },

  async "hints come from systemd's messages, not from the service's log"(host) {
    const failing = '[Service]\nType=oneshot\nExecStart=/bin/sh -c "echo config.yaml not found; sleep 1; exit 1"\n';
    assert.match(await host.run(unit('misleading', failing, START), 1), /config.yaml not found[^]*check the last lines/);
    assert.match(await host.run("systemd.restart 'missing'", 1), /create the unit with systemd.unit/);
    assert.match(await host.run("systemd.logs 'misleading'", 1, AS_DEPLOY), /sudo = true/);
  },

  async 'a changed socket whose service is active says to stop the service'(host) {
    const socket = (path) => unit('api.socket', `[Socket]\nListenStream=${path}\n`);
    await host.run([unit('api', SLEEPS, '{ start = false }'), socket('/run/a'), unit('api', SLEEPS)].join('\n'));
    assert.match(await host.run(socket('/run/b'), 1), /stop that service/);
    await host.sh('systemctl stop api.service');
    await host.run(`assert(${socket('/run/b')}.active)`);
  },
};

for (const [name, check] of Object.entries(cases)) test(name, async (t) => check(await Host.boot(t)));
