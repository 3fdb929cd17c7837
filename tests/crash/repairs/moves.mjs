// A move is a command line without the program, the run and the reason, such as `mark charge done`.
import { ENUMERATED, SHAPE_INDEPENDENT } from './command_table.mjs';
import { GATE, RECIPE_FILE } from './shapes.mjs';

const TEMPLATES = Object.values(ENUMERATED).flatMap((moves) => Object.values(moves).flat());

/** What an operator types for the placeholders in a printed command. The only question with a field is about a Safe proposal. */
const PLACEHOLDERS = [
  [/ --reason '[^']*'/, ''],
  [/--result ('\.\.\.'|JSON)/, '--result ["unknown"]'],
  [/proposal=(VALUE|\.\.\.)/, 'proposal=new'],
];

export class Move {
  /** `run` is the run that the command addresses. */
  constructor(text, run = '@last') {
    this.text = text;
    this.run = run;
    [this.command, ...this.args] = (text.match(/'[^']*'|\S+/g)).map((word) => word.replace(/^'(.*)'$/, '$1'));
  }

  /** Converts a command line that runbook has printed. `latest` is the ID of the latest run. */
  static printed(line, latest) {
    const filled = PLACEHOLDERS.reduce((text, [placeholder, value]) => text.replace(placeholder, value), line);
    const [, command, run, rest] = /^runbook (\S+) ?(\S*)(.*)$/.exec(filled);
    return new Move(command + rest, [latest, RECIPE_FILE].includes(run) ? '@last' : run);
  }

  has(flag) {
    return this.args.includes(flag);
  }

  /** Returns the values of these flags. */
  values(...flags) {
    return this.args.filter((_, index) => flags.includes(this.args[index - 1]));
  }

  /** For `skip` and `mark`: the step, and `skip` or the kind of mark. */
  get decision() {
    if (this.command !== 'skip' && this.command !== 'mark') return undefined;
    return { step: this.args[0], kind: this.command === 'skip' ? 'skip' : this.args[1] };
  }

  get argv() {
    const reason = this.decision ? ['--reason', 'checked'] : [];
    return [this.command, this.command === 'run' ? RECIPE_FILE : this.run, ...this.args, ...reason];
  }

  toString() {
    return this.run === '@last' ? this.text : this.argv.join(' ');
  }
}

/** Returns all moves for a state. A move with `--yes` follows the same move without it. */
export function movesOf(shape, { isEdited, ending }) {
  const values = {
    STEP: shape.targets(isEdited),
    FOCUS: [shape.focus.path(isEdited)],
    GATE: [GATE],
    EDITED: isEdited ? [shape.editedStep] : [],
    FORMER: isEdited ? shape.namesOf(shape.editedStep, true).slice(1) : [],
    IF_EDITED: isEdited ? [''] : [],
    IF_UNDOING: ending?.command === 'undo' ? [''] : [],
  };
  const expand = (template) => {
    const [name] = /[A-Z_]+/.exec(template) ?? [];
    return name ? values[name].flatMap((value) => expand(template.replace(name, value))) : [new Move(template.trim())];
  };
  return TEMPLATES.filter((template) => shape.name === 'flat' || !SHAPE_INDEPENDENT.includes(template)).flatMap(expand);
}
