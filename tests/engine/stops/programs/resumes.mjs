// Runs that resume after a harmless change, or with an answer that a script gives in advance.
const step = (body) => `step('s', function() ${body} end)\n`;
const FINISH = "step('finish', function() verify() effect 'finish' end)";
const COMMIT = 'echo a >conf; git init -q; git add r.lua conf; git commit -qm first';
const RESET = "process.sh { 'echo reset >>effects', idempotent = true }";
const ALERT = "on_fail(function() effect 'alert' end)\n";

/** The step runs `command` in a clone. The project then runs `meanwhile`, and resumes. */
const elsewhere = (command, meanwhile = ':') => ({
  steps: step(`process.sh '${command}'`) + FINISH,
  script: `${COMMIT}; git commit -q --allow-empty -m second; git clone -q . first; (cd first; start; cp -a .runbook ..)
    ${meanwhile}; runbook resume`,
});

export default {
  'a comment in a file that a command has read': {
    steps: step("process.sh 'cat conf'") + FINISH, script: `${COMMIT}; start; echo '#' >>conf; runbook resume`, warns: /conf has changed/,
  },
  'a new message in a finished step': { steps: step("log 'draft'") + FINISH, script: 'start; sed -i s/draft/final/ r.lua; runbook resume' },
  'a rerun of a command that lists the remaining work': {
    steps: `local list = ${step("return process.sh { 'cat list', reads = true, decode = 'json' }.value")}
      each('pay', list, function(key) if key == 'b' then verify() end effect(key) end)`,
    script: `echo '["a","b"]' >list; start; echo '["b","c"]' >list; runbook resume --rerun s`,
  },
  'a kill after --repeat and further work': {
    steps: step(`${RESET} effect 'load' verify() effect 'index' process.run { 'sh', '-c', 'if mkdir killed; then kill -9 $PPID; fi', idempotent = true }`),
    script: 'start; runbook resume --repeat s; runbook resume', warns: /because of an earlier --repeat/,
  },
  'a repeated write that resets an edit': {
    steps: step("fs.write('conf', 'generated') verify()"), script: 'start; echo debug >conf; runbook resume; cat conf >>effects',
  },
  "a changed input and an alert under 'repeat'": {
    header: "on_replay = 'repeat'", steps: ALERT + step("fs.read 'conf' effect 'deploy'") + FINISH,
    script: 'echo a >conf; start; echo b >conf; runbook resume',
  },
  '--reuse of the first of two readers': {
    steps: `${step("fs.read 'conf'")} step('again', function() fs.read 'conf' end) ${FINISH}`,
    script: 'echo a >conf; start; echo b >conf; runbook resume --reuse s',
  },
  '--reuse in advance for a repeated change': { steps: step(`${RESET} effect 'load' verify()`), script: 'start; runbook resume --reuse s' },
  '--reuse in advance for a changed input and a repeated change': {
    steps: step(`${RESET} process.sh { 'cat >>effects', stdin_file = 'conf' } verify()`),
    script: 'echo a >conf; start; echo b >conf; runbook resume --reuse s', warns: /conf has changed/,
  },
  '--reuse in advance for a loop with a changed input': {
    steps: `each('s', { 'a', 'b' }, function(key)
      process.sh { 'cat >>effects', stdin_file = 'conf', idempotent = true } effect(key) if key == 'b' then verify() end
    end)`,
    script: 'echo a >conf; start; echo b >conf; runbook resume --reuse s',
  },
  '--reuse of a loop after a question about one item': {
    steps: `each('s', { 'a', 'b' }, function(key) fs.read 'conf' ${RESET} effect(key) if key == 'b' then verify() end end)`,
    script: 'echo a >conf; start; rm online; runbook resume; touch online; echo b >conf; runbook resume --reuse s',
  },
  '--reuse twice for an alert and a changed read': {
    steps: `${ALERT} step('deploy', function() effect 'deploy' end) ${step("fs.write('conf', fs.read 'conf' .. '0') verify()")}`,
    script: 'printf 1 >conf; start; runbook resume --reuse s; tail -1 effects | grep -qx "exit 0" || runbook resume --reuse s; cat conf >>effects',
  },
  'more than 16 committed inputs': {
    steps: step("for i = 1, 20 do fs.read('in' .. i) end") + FINISH,
    script: `for i in $(seq 20); do echo $i >in$i; done; git init -q; git add in*; ${COMMIT}; start; runbook resume`,
  },
  'a comment in an input that is named through a link to the project': {
    header: "params = { file = param.string {} }", steps: step('fs.read(p.file)') + FINISH,
    script: `mkdir -p app/.runbook; mv r.lua app; ln -s app current; cd app; echo a >conf
      start -p file="$HOME/current/conf"; echo '#' >>conf; runbook resume`,
  },
  'another checkout at a later commit': elsewhere('true', 'git commit -q --allow-empty -m later'),
  'another checkout with uncommitted changes': elsewhere('true', 'echo b >conf'),
  'another checkout on another branch': elsewhere('true', 'git switch -qc other'),
  "another checkout without the run's branch": elsewhere('git switch -qc bump'),
  'another checkout with an older tip of a branch': elsewhere('git branch release', 'git branch release HEAD~'),
  'another checkout after a switch to an earlier commit': elsewhere('git switch -q --detach HEAD~'),
  'another checkout without the staged changes': elsewhere('git rm -q --cached conf'),
  'another checkout without a packed tag': elsewhere('git tag scratch; git pack-refs --all'),
  'another checkout without the edits in a new submodule': {
    steps: step("process.sh 'git submodule update --init; echo b >sub/conf'") + FINISH,
    script: `git config --global protocol.file.allow always; ${COMMIT}; git submodule -q add "$PWD" sub; git commit -qm sub
      git clone -q . first; (cd first; start; cp -a .runbook ..); runbook resume`,
  },
  'a rewind in another checkout, after the run has deleted its file': {
    steps: `${step("fs.write('scratch', 'a')")} step('clean', function() fs.remove 'scratch' end) ${FINISH}`,
    script: `${COMMIT}; export CI=true; git clone -q . first; (cd first; start; cp -a .runbook ..)
      runbook rewind @last --to clean --yes; runbook resume`,
  },
  'the first entry of next after a worker was lost': {
    steps: step("require('service').start { 'sleep', '600', name = 'worker' }") + FINISH,
    script: `start; runbook services stop @last worker; runbook resume; runbook status --output json
      $(sed -n 's/.*"next":\\["\\([^"]*\\)".*/\\1/p' output)`,
    warns: /submits another one/,
  },
  'run --continue after a failure': { steps: step("effect 'build'") + FINISH, script: 'start; runbook run r.lua --continue' },
  'a cancel that accepts a changed variable': {
    steps: `finally(function() effect 'clean' end) ${FINISH}`, script: 'start; PGDATABASE=other runbook cancel @last --may-change PGDATABASE',
  },
};
