// Files, commands and units, on this machine and through a real sshd. Needs root.
import { copyFileSync } from 'node:fs';

import { runbook, top } from '../../support/paths.mjs';
import { listen } from '../../support/traps.mjs';

export const systems = {
  fs: () => () => undefined,
  ssh: () => (project) => project.serveReal('ssh_server.sh'),
  systemd: () => (project) => project.serveReal('systemd_host.sh'),
};

const SSH = 'ssh -F config server';
const SCP = 'scp -q -F config';

function recipe(body) {
  return `local fs, process, systemd = require 'fs', require 'process', require 'systemd'
local host = require('ssh').host { 'server', config = 'config' }
step('change', function() ${body} end)`;
}

// `acl access|default PATH` lets the user 33 read, and nobody else but the owner, as setfacl -m u:33:r does for mode 600.
const ACL = `import os, struct, sys
entries = [(1, 7 if sys.argv[1] == "default" else 6, -1), (2, 4, 33), (4, 0, -1), (16, 4, -1), (32, 0, -1)]
value = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
os.setxattr(sys.argv[2], "system.posix_acl_" + sys.argv[1], value)`;
const DESCRIBE = `import os, pathlib
for path in sorted(pathlib.Path("home/d").rglob("*")):
    status = path.lstat()
    names = sorted(os.listxattr(path, follow_symlinks=False))
    content = path.read_bytes() if path.is_file() else None
    print(path, oct(status.st_mode), status.st_uid, status.st_gid, [os.getxattr(path, name) for name in names], content)`;

/** A row whose state is all of home/d, which is ~/d on the host. `setup` runs there. */
function row(setup, direct, body, more = {}) {
  return async (project) => {
    project.install('acl', `exec python3 -Sc '${ACL}' "$@"`);
    project.write('new', 'new\n');
    project.write('tree/file', 'new\n');
    project.write('tree/sub/added', 'new\n');
    await project.sh(`mkdir -p home/d; cd home/d; echo old >file; ${setup}`);
    return { direct, recipe: recipe(body), state: () => project.sh(`python3 -Sc '${DESCRIBE}'`), ...more };
  };
}

const WITH_ACL = 'chown 1:100 file; acl access file';
const LINK = 'ln -s file link';
const SETGID = 'chgrp 33 .; chmod 2750 .';
const OVERWRITE = 'cat new >home/d/file';
const MOUNT = 'mount --bind home/d/file home/d/mounted';
const DEVICE = 'mknod null c 1 3';
/** Runs the operation while a file is mounted, as in a container, and saves what the mount shows afterwards. */
const MOUNTED = { launcher: ['unshare', '--mount', 'sh', '-ec', `${MOUNT}; "$@"; cat home/d/mounted >home/d/seen`, '-'] };

const BACKUP = ['cd home/d; cp link backup; echo broken >link; cp backup link',
  `fs.copy('home/d/link', 'home/d/backup'); fs.write('home/d/link', 'broken'); fs.copy('home/d/backup', 'home/d/link')`];

const SELECT = 'grep overdue new >home/d/file || true; cat home/d/file >>home/d/charged';
const select = (run, options) => `${run} { 'grep', 'overdue', stdin = 'paid\\n', stdout_file = 'home/d/file', ${options} }
  process.run { 'tee', '-a', 'home/d/charged', stdin_file = 'home/d/file' }`;
const STALE = /a failure would leave the old stdout_file/;

export const fs = {
  'fs.write keeps an ACL': row(WITH_ACL, OVERWRITE, `fs.write('home/d/file', 'new\\n')`),
  'fs.write applies a default ACL': row('acl default .; ln -s d/linked ../link', 'mkdir home/d/sub; tee home/d/a home/d/sub/b home/link <new',
    `for _, name in ipairs { 'd/a', 'd/sub/b', 'link' } do fs.write('home/' .. name, 'new\\n', { parents = true }) end`),
  'http.download applies a default ACL': async (project) => {
    const url = await listen(project, (_request, _body, response) => response.end('new'));
    return row('acl default .', `curl -sS -o home/d/a ${url}`, `require('http').download('${url}', 'home/d/a')`)(project);
  },
  'fs.copy keeps an ACL': row(WITH_ACL, OVERWRITE, `fs.copy('new', 'home/d/file')`),
  'stdout_file keeps an ACL': row(WITH_ACL, OVERWRITE, `process.run { 'cat', 'new', stdout_file = 'home/d/file' }`),
  'fs.copy backs up and restores a link': row(LINK, ...BACKUP),
  'fs.write in place reaches a mount of the file':
    row('touch mounted', OVERWRITE, `fs.write('home/d/file', 'new\\n', { in_place = true })`, MOUNTED),
  'fs.write overwrites a mount point':
    row('touch mounted', 'cat new >home/d/mounted', `fs.write('home/d/mounted', 'new\\n')`, MOUNTED),
  'fs.write and fs.copy keep a device': row(DEVICE, `cp new home/d/null; ${OVERWRITE}`,
    `fs.write('home/d/null', 'x'); fs.copy('new', 'home/d/null'); fs.copy('new', 'home/d/file')`),
  'an expected status replaces stdout_file': row(':', SELECT, select('process.run', 'expect = { 0, 1 }')),
  'a stale stdout_file is rejected': row(':', SELECT, select('process.run', 'check = false'), { fails: STALE }),
};

const ZIP = `import sys, zipfile
with zipfile.ZipFile(sys.stdout.buffer, "w") as archive: archive.writestr(zipfile.ZipInfo("page"), "content")`;

/** Runs the operation twice. An included file, whose change runbook cannot see, selects another proxy in between. */
async function behindAnotherProxy(project) {
  const other = project.path('other');
  await project.sh('mkdir -p other/home/d; cp key key.pub host_key host_key.pub other');
  await project.serve(['sh', `${top}tests/real/ssh_server.sh`, other], () => project.exists('other/ready'));
  const port = /Port (\d+)/.exec(project.read('other/config'))[1];
  project.write('next', `ProxyCommand ssh -F ${other}/config -W 127.0.0.1:${port} server\n`);
  project.write('config', `Include ${project.path('proxy')}\n${project.read('config')}`);
  const launcher = ['sh', '-ec', '"$@"; mv next proxy; "$@"', '-'];
  const operation = await row(':', `${SSH} 'echo x >>d/file'`, `host:sh 'echo x >>d/file'`, { launcher })(project);
  return { ...operation, state: () => [project.read('home/d/file'), project.read('other/home/d/file')] };
}

const REOPEN = 'echo a; echo b >&2; echo c | tee /dev/stderr; echo d >/dev/stdout';

export const ssh = {
  'ssh.sh keeps the output before /dev/stderr, and waits for no daemon': row(':', `${SSH} '${REOPEN}' >home/d/file 2>home/d/errors`,
    `local result = host:sh '${REOPEN}; sleep 600 & echo $! >daemon'
     host:sh 'kill $(cat daemon)'; fs.write('home/d/file', result.stdout); fs.write('home/d/errors', result.stderr)`),
  'ssh.write rejects a broken link':
    row('ln -s gone/file link', 'cp --remove-destination new home/d/link', `host:write('d/link', 'new\\n')`, { fails: /is a broken link/ }),
  'ssh reaches the host that the configuration selects now': behindAnotherProxy,
  'ssh.run streams an archive': row(`echo '${ZIP}' >../zip.py`, `${SSH} python3 zip.py >home/d/file`,
    `host:run { 'python3', 'zip.py', stdout_file = 'home/d/file' }`),
  'ssh.run replaces stdout_file after an expected status': row(':', SELECT, select('host:run', 'expect = { 0, 1 }')),
  'ssh.run leaves no stale stdout_file unnoticed': row(':', SELECT, select('host:run', 'check = false'), { fails: STALE }),
  'ssh.write keeps an ACL': row(WITH_ACL, `${SCP} new server:d/file`, `host:write('d/file', 'new\\n')`),
  'ssh.copy_to keeps an ACL': row(WITH_ACL, `${SCP} new server:d/file`, `host:copy_to('new', 'd/file')`),
  'ssh.copy_to follows a link': row(LINK, `${SCP} new server:d/link`, `host:copy_to('new', 'd/link')`),
  'ssh.copy_from follows a link':
    row(LINK, `${SCP} server:d/link home/d/backup`, `host:copy_from('d/link', 'home/d/backup')`),
  'ssh.copy_to honours setgid': row(SETGID, `${SCP} -p new server:d/added`, `host:copy_to('new', 'd/added')`),
  'ssh.copy_to of a tree keeps ACLs and honours setgid': row(`${WITH_ACL}; ${SETGID}; acl default .`,
    `${SSH} cp -r ../tree/. d`, `host:copy_to('tree', 'd')`),
  'ssh.write keeps devices and mounts': row(`${DEVICE}; touch mounted`,
    `${SSH} 'cd ..; ${MOUNT}; echo x >home/d/null; echo x >home/d/mounted; ${OVERWRITE}; cp home/d/mounted home/d/seen'`,
    `host:sh 'cd ..; ${MOUNT}'; host:write('d/null', 'x'); host:write('d/mounted', 'x')
     host:write('d/file', 'new\\n', { in_place = true }); host:sh 'cp d/mounted d/seen'`),
};

/** A row for the units in the project, on a machine with a running systemd. */
function unitRow(setup, direct, body) {
  return async (project) => {
    project.write('job.service', `[Service]\nType=oneshot\nExecStart=/bin/sh -c "echo ran >>${project.path('ledger')}"\n`);
    project.write('job.timer', '[Timer]\nOnActiveSec=30d\n');
    copyFileSync(runbook, project.path('runbook')); // the machine sees only the project
    const launcher = ['nsenter', '--all', '--target', project.read('pid').trim(), 'sh', '-ec',
      'cd "$0"; [ "$1" = sh ] || { shift; set -- ./runbook "$@"; }; exec "$@"', project.root];
    const sh = async (command) => (await project.start(...launcher, 'sh', '-c', command).ended).output;
    await sh(setup);
    const state = () => sh(`cat ledger; systemctl is-active job.timer; stat -c '%a %s' /etc/systemd/system/job.*`);
    return { launcher, direct, recipe: recipe(body), state };
  };
}

const INSTALL_JOB = ['cp job.* /etc/systemd/system; echo Nice=5 >>/etc/systemd/system/job.service; systemctl start job.timer',
  `systemd.unit('job', fs.read 'job.service'); systemd.unit('job.timer', fs.read 'job.timer')
   systemd.unit('job', fs.read 'job.service' .. 'Nice=5\\n')`];

export const systemd = {
  'systemd.unit leaves a job to its timer': unitRow(':', ...INSTALL_JOB),
  'systemd.unit keeps a private unit private': unitRow('umask 077; echo >/etc/systemd/system/job.service',
    'cp job.service /etc/systemd/system', `systemd.unit('job', fs.read 'job.service', { start = false })`),
};
