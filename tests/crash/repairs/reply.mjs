// Reads a command's exit code and output, as an operator would. All knowledge of runbook's wording is in this file.

const PROGRESS = /^\d\d:\d\d:\d\d (\S+) +(.*)$/gm;
const MORE_CHOICES = /^More choices: .*$/gm;
const AFTER_ANSWER = /(?:then repeat this command[.:]|first mark the call not-done,.*)\s+runbook .*/gi;
const TEMPLATE = /runbook resume .*--same NEW=OLD.*/g;
const RUN_ID = '[0-9a-f]{4}-[a-z]+-[a-z]+';
const ARGUMENT = String.raw`(?:'[^'\n]*'|[\w@./=-]*[\w@/=-])`;
const FLAG = String.raw`--(?:yes|force|fresh|restart|continue|include-failed|all|dry-run|allow-unknown-step|accept-\w+|retry-failed)\b|--[a-z-]+ ${ARGUMENT}|--ANSWER(?: ${ARGUMENT})?`;
const PRINTED = new RegExp([
  String.raw`runbook (?:mark ${RUN_ID} ${ARGUMENT} [a-z-]+`,
  String.raw`(?:skip|answer) ${RUN_ID} ${ARGUMENT}(?: \w+=[\w.]+)*`,
  String.raw`(?:approve|deny|show|logs) ${RUN_ID}(?: (?!--)${ARGUMENT}(?=$| --))?`,
  String.raw`[a-z]+ (?:${RUN_ID}|r\.lua|RB\d+))(?: (?:${FLAG}))*`,
].join('|'), 'gm');

/** Removes each heading that matches, with the indented lines after it, unless they match `kept`. */
function withoutList(text, heading, kept = /$^/) {
  return text.replace(/^(\S.*:)\n((?: .*\n)+)/gm, (list, title, lines) => {
    return heading.test(title) ? `${lines.split('\n').filter((line) => kept.test(line)).join('\n')}\n` : list;
  });
}

/** Returns the messages, without the suggested commands and the lines that report a step's progress. */
function prose(text) {
  return text.replace(PROGRESS, (_, kind, rest) => (/^(note|warn)/i.test(kind) ? rest : '')).replace(PRINTED, '');
}

/** Whether the text has this step's path, or that of a step below it if `orBelow` is set. */
export function names(text, path, orBelow = true) {
  return new RegExp(`(?<![\\w/-])${path}(?![\\w${orBelow ? '' : '/'}-])`).test(text);
}

/** Fills in a command's placeholders. `repeats(step)` says whether a step runs again. For `runbook run`, it decides about the whole run. */
export function fillAnswers(line, repeats) {
  if (line.startsWith('runbook run ')) return line.replace('--ANSWER', () => (repeats() ? '--restart --yes' : '--continue --retry-failed'));
  return line.replace(new RegExp(`--ANSWER (${ARGUMENT})`, 'g'), (_, step) => `${repeats(step) ? '--rerun' : '--reuse'} ${step}`);
}

export class Reply {
  constructor(move, { code, signal, stderr, output }) {
    Object.assign(this, { move, code, signal, stderr, output });
    const progress = [...stderr.matchAll(PROGRESS)];
    const lines = (kind) => progress.filter((line) => line[1] === kind).map((line) => line[2]);
    this.hasSession = progress.length > 0;
    /** The state in which each session has left its run. */
    this.states = lines('end').map((line) => line.split(' ')[0]);
    this.resumes = lines('resume').length;
    this.isCancelling = lines('ending').length > 0;
    this.finishedSteps = lines('ok').map((line) => line.split(' ')[0]);
    this.reachedSteps = ['running', 'ok', 'keep', 'skipped'].flatMap(lines).flatMap((line) => line.split(/,? /));
    this.newRun = /run=(\S+)/.exec(lines('start')[0] ?? '')?.[1];
    /** The number of the error that the command has reported. */
    this.error = /^(?:error )?(RB\d{4})/m.exec(stderr)?.[1];
  }

  /** Only a session can fail after it has changed something, and not with the exit code of an invalid command line. */
  get isRefusal() {
    return this.code !== 0 && (this.code === 2 || !this.hasSession) || /Nothing was changed/.test(this.output);
  }

  get isCrash() {
    return [3, 50, 70].includes(this.code) || this.signal !== null;
  }

  get waitsAtGate() {
    return this.error === 'RB0119' && this.printed.some((line) => line.startsWith('runbook deny'));
  }

  /** The command offers choices before it acts, because an edit has removed an undo function, or a later run has succeeded. */
  get asksFirst() {
    return ['RB1221', 'RB1235'].includes(this.error) && this.printed.length > 0;
  }

  /** No resume helps: a step was marked as failed, a gate was denied, or a Safe proposal belongs to a step that was renamed. */
  get failsPermanently() {
    return ['RB1211', 'RB1218'].includes(this.error) || /another step of this run has proposed the same calls/.test(this.stderr);
  }

  /** The paths whose work RB1208 lists as missing. */
  get missingWork() {
    const list = / why the run has recorded work that the recipe does not request: ([^;]*?)(;| unknown | note | hint )/.exec(this.stderr.replace(/\s+/g, ' '))?.[1] ?? '';
    return [...list.matchAll(/"([^"]+)"/g)].map(([, path]) => path);
  }

  /** The command has repeated steps after a correction, without a question. */
  get hasFollowedPlan() {
    return this.stderr.includes(', so this resume repeats ');
  }

  /** After a commit, no answer to `runbook run` finishes the earlier run. */
  get refersToResume() {
    return /use\s+the\s+resume\s+below/.test(this.stderr);
  }

  get needsYes() {
    return this.isRefusal && /needs (a )?confirmation/.test(this.output);
  }

  /** What the command has said before it acted. A list of discarded results does not say that anything will be repeated. */
  get announcement() {
    const start = Math.max(this.stderr.search(/^[\d:]{8} start /m), 0);
    const length = this.stderr.slice(start).search(/^[\d:]{8} (running|end) /m);
    return withoutList(prose(length < 0 ? this.stderr : this.stderr.slice(0, start + length)), /discarded/);
  }

  /** What an undo or cancel has said, apart from the steps that it was going to undo. */
  get remainder() {
    const end = this.newRun ? this.stderr.search(/^[\d:]{8} start /m) : undefined;
    return withoutList(prose(this.stderr.slice(0, end)), /^Steps to undo/, /excluded/);
  }

  /** The hashes of the Safe proposals about which the output warns. They are named by hash instead of by step. */
  get openProposals() {
    return [...this.stderr.matchAll(/open request: Safe proposal (0x\w+)/g)].map(([, hash]) => hash);
  }

  get saysNothingIsLeft() {
    return /Nothing (is )?left to do/.test(this.output);
  }

  /** The command lines in the output, except templates, those in progress lines, which a later line may supersede, and those that follow an answer. */
  get #commandLines() {
    return this.output.replace(PROGRESS, '').replace(MORE_CHOICES, '').replace(AFTER_ANSWER, '').replace(TEMPLATE, '').match(PRINTED) ?? [];
  }

  /** The first command with an `--ANSWER` placeholder. */
  get template() {
    return this.#commandLines.find((line) => line.includes('--ANSWER'));
  }

  /** The commands that can be typed. One with placeholders counts twice: it keeps everything, or it repeats everything. */
  get printed() {
    return [...new Set(this.#commandLines.flatMap((line) => [false, true].map((repeats) => fillAnswers(line, () => repeats))))];
  }
}
