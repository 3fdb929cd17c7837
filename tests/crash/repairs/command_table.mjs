// Classifies every command and flag of the program. command_table_test.mjs compares this table with the program's own.

/**
 * The commands that change the state of a step or run. Each maps its flags and the choices of its arguments to templates of moves,
 * and '' to the moves that need none of them. moves.mjs expands the capitalized words.
 */
export const ENUMERATED = {
  run: {
    '': ['run'],
    '--fresh': ['run --fresh'],
    '--restart': ['run --restart'],
    '--yes': ['run --restart --yes'],
    '--continue': ['run --continue'],
  },
  resume: {
    '': ['resume'],
    '--approve': ['resume --approve GATE'],
    '--from': ['resume --from STEP'],
    '--yes': ['resume --from STEP --yes'],
    '--rerun': ['resume --rerun STEP'],
    '--same': ['resume --same EDITED'],
    '--removed': ['resume --removed FORMER'],
    '--new': ['resume --new EDITED'],
    '--accept-new': ['resume --accept-new IF_EDITED'],
  },
  mark: {
    done: ['mark STEP done'],
    failed: ['mark STEP failed'],
    'call-done': ['mark STEP call-done'],
    'not-done': ['mark STEP not-done'],
  },
  skip: { '': ['skip STEP'] },
  rewind: { '--to': ['rewind --to STEP'], '--yes': ['rewind --to STEP --yes'] },
  cancel: { '': ['cancel'], '--force': ['cancel --force'] },
  undo: {
    '': ['undo'],
    '--yes': ['undo --yes'],
    '--include-failed': ['undo --include-failed --yes'],
    '--except': ['undo --except FOCUS --yes'],
    '--rerun': ['undo --rerun undo/FOCUS IF_UNDOING'],
  },
  approve: { '': ['approve'] },
  deny: { '': ['deny'] },
};

/** These moves equal another one, or do not depend on the steps around the focus. Only the flat shape has them. */
export const SHAPE_INDEPENDENT = ['run', 'run --continue', 'resume --approve GATE', 'approve', 'deny', 'undo'];

/** The other flags of those commands, by the reason why they make no move of their own. `COMMAND:FLAG` applies to one command. */
export const OTHER_FLAGS = {
  'answers a question, and is tried whenever a report prints it': ['--reuse', '--repeat', '--accept-changes'],
  'concerns only a later run of the recipe, and then equals the plain command': ['--despite'],
  'with --continue, equals the same flag of resume': ['run:--rerun', 'run:--approve', 'run:--accept-new'],
  'ends a session early or continues with a cancel, which leads to a starting state': [
    '--timeout', '--grace', '--cancel-on-failure',
  ],
  'starts the runs of edit_trial.mjs': ['--until'],
  'needs a terminal, or suppresses its prompts': ['--step', '--no-input'],
  'supplies or selects inputs': [
    '--param', '--params-file', '--profile', '--may-change', '--keep', '--answer', '--result', '--limit', '--once-for',
    '--allow-unknown-step',
  ],
  'concerns only tolerated failures and suspended waits': ['--retry-failed'],
  'only records or formats text': ['--reason', '--comment', '--verbose', '--output', '--color', '--add-mask'],
  'belongs to a dry run': ['--dry-run', '--exit-code', '--fork'],
  'selects where the run is stored or executed': [
    '--state', '--on', '--detach', '--here', '--update', '--schedule', '--schedule-name', '--schedule-wait', '--time-zone', '--print',
  ],
  'confirms a change of the working directory or host': ['--accept-files', '--restore-files', '--paths', '--host-gone'],
};

/** The other commands with their flags, by the reason why they make no moves. */
export const OTHER_COMMANDS = {
  'only reads': {
    plan: '--output --exit-code --fork --param --params-file --profile --verbose --state --color --no-input --approve ' +
      '--answer --timeout --limit',
    status: '--all --output --state',
    logs: '--follow --attempt --state',
    list: '--output --state',
    check: '--output --state',
    explain: '',
    show: '--output --state',
    report: '--format --file --no-logs --attachments --state',
    files: '--download --to --only --overwrite --output --state',
    runs: '--failed --waiting --unknown --running --recipe --since --output --state',
    tools: '--output',
    reference: '',
    doctor: '--param --on --print --for --output --state',
    completion: '',
    man: '',
    version: '--output',
    help: '',
  },
  'needs an executing session, and leaves a starting state': { stop: '--now --state' },
  'equals approve, for a question with fields': { answer: '--comment --no-input --state' },
  'executes the enumerated commands': {
    serve: '--listen --open --read-only --token-file --proxy-secret-file --approvers --operators --user-header --groups-header --state',
  },
  'changes no step of an existing run': {
    new: '',
    test: '--param --params-file --filter --crash --cuts --seed --cut --timeout --plan --jobs --record --state --output',
    demo: '--install --web --keep --no-input',
    services: '--state',
    state: '--history --output --state',
    prune: '--older --keep --recipe --keep-secrets --include-damaged --include-keys --dry-run --yes --output --state',
    store: '--role --grant --print --replace-key --to --yes --state',
    schedule: '--on --output --state',
    meta: '--write',
  },
};
