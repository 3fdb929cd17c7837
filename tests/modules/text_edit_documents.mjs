// Generates YAML and JSON documents, with the path and the text of each value.

const YAML_SCALARS = ['no', '0444', '1.10', '0x01000000', '~', 'null', 'a b', 'né', 'a#b', 'x?y', `'it''s, ]'`, '"a\\"# }"', '""', '!!str 5'];
const YAML_BLOCKS = ['', '|\n# text\n  - more', '>-\nfolded\n\ntext: 1', '|+\nkept\n', 'two\nlines', '"two\nlines"'];
const JSON_SCALARS = ['1.10', '1e3', '100000000000000000000', 'null', 'true', '"a\\"]\\\\"', '"\\u00e9 é #"'];
const KEYS = ['z', 'nullable', 'a.b', 'é', 'two words', '80'];

export class Document {
  text = '';
  /** For each value: its `path`, its range from `begin` to `end`, and for a collection the part that would add an entry (`next`). */
  values = [];
  /** For each comment that ends the first line of an entry: its unique `text`, and the entry's `path`. */
  comments = [];

  constructor(random, format) {
    this.random = random;
    this.isJson = format === 'json';
    this.newline = random.pick('\n', '\n', '\r\n');
    if (this.isJson) {
      this.#flow([], 0);
    } else {
      this.#write(random.pick('', '---\n', '# head\n', '\ufeff'));
      this.#block([], 0, random.pick(true, false));
    }
    this.#write('\n');
  }

  #write(text, column = 0) {
    this.text += text.replaceAll('\n', this.newline + ' '.repeat(column));
  }

  #comment(path) {
    if (this.random.pick(true, false)) return '';
    this.comments.push({ path, text: ` # note ${this.comments.length}.` });
    return this.comments.at(-1).text;
  }

  #parts(isMap, least) {
    const keys = this.random.sample(KEYS, least + this.random.below(3));
    return isMap ? keys : keys.map((_, index) => index + 1);
  }

  #key(key) {
    return this.isJson ? `"${key}":` : this.random.pick(`${key}:`, `"${key}":`, `${key} :`);
  }

  #value(path, write) {
    const begin = this.text.length;
    const next = write();
    this.values.push({ path, begin, end: this.text.length, next });
  }

  #flow(path, column) {
    const isMap = this.random.pick(true, false);
    const parts = this.#parts(isMap, path.length === 0 ? 1 : 0);
    const space = this.random.pick('', ' ', '\n');
    this.#write(isMap ? '{' : '[');
    for (const [index, part] of parts.entries()) {
      this.#write(`${index > 0 ? ',' : ''}${space}${isMap ? this.#key(part) : ''}`, column + 2);
      this.#value([...path, part], () => this.#inline([...path, part], column + 2));
    }
    this.#write(space + (isMap ? '}' : ']'), column);
    return isMap ? 'new' : parts.length + 1;
  }

  #inline(path, column) {
    this.#write(' ');
    if (path.length < 4 && this.random.below(3) === 0) return this.#flow(path, column);
    return this.#write(this.random.pick(...(this.isJson ? JSON_SCALARS : YAML_SCALARS)));
  }

  #block(path, column, isMap) {
    const parts = this.#parts(isMap, 1);
    for (const [index, part] of parts.entries()) {
      if (index > 0) this.#write(this.random.pick('\n', '\n# between: 1\n'), column);
      this.#write(isMap ? this.#key(part) : '-');
      this.#value([...path, part], () => this.#blockValue([...path, part], column, isMap));
    }
    return isMap ? 'new' : parts.length + 1;
  }

  #blockValue(path, column, isInMap) {
    const kind = this.random.below(path.length < 3 ? 4 : 2);
    const mayHaveAnchor = isInMap || kind === 0; // yaml-cpp rejects some anchored list items that have several lines
    const anchor = mayHaveAnchor ? this.random.pick('', '', ` &a${this.text.length}`) : '';
    this.#write(anchor);
    if (kind === 0) {
      const next = this.#inline(path, column + 2);
      if (next === undefined) this.#write(this.#comment(path));
      return next;
    }
    if (kind === 1) {
      const block = this.random.pick(...YAML_BLOCKS).replace(/^[|>].*/, (header) => header + this.#comment(path));
      return this.#write(` ${block}`, column + 2);
    }
    const isMap = kind === 2;
    const isCompact = !isInMap && !anchor;
    const inner = column + (isCompact ? 2 : this.random.pick(isInMap && !isMap ? 0 : 2, 4));
    this.#write(isCompact ? ' ' : `${this.#comment(path)}\n`, inner);
    return this.#block(path, inner, isMap);
  }
}
