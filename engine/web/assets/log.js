// Shows a log from its end. It follows new output while it is scrolled to the bottom.
import { get } from './api.js';
import { element, saveFile } from './dom.js';

const MAX_LINES = 5000;
const JUMP_BYTES = 1 << 20;
const DOWNLOAD_BYTES = 16 << 20;
const views = new WeakMap();

function size(bytes) {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${Math.round(bytes / 1e6)} MB`;
}

/** A line of the file is "TIME STREAM TEXT". The stream `end` lists the processes that a crash ended. */
function lineElement(text) {
  const [prefix = '', time = '', stream = 'out'] = text.match(/^(\S+Z) (out|err|log|end) /) ?? [];
  const line = element('div', `line stream-${stream}`, (stream === 'end' ? 'Stopped with the session: ' : '') + text.slice(prefix.length));
  line.dataset.time = time;
  return line;
}

class LogView {
  chunks = []; // consecutive parts of the file: { from, count, node }
  to = 0;
  queue = Promise.resolve();

  constructor(root) {
    root.append(document.querySelector('#console').content.cloneNode(true));
    const box = root.querySelector('.log');
    for (const name of ['earlier', 'lines', 'partial', 'latest', 'unsearched', 'missing']) this[name] = root.querySelector(`.${name}`);
    this.box = box;
    this.path = `log${root.dataset.log}`;
    this.search = root.querySelector('[type=search]');
    this.search.oninput = () => {
      const follows = this.isAtEnd();
      this.filter(this.lines);
      if (follows) box.scrollTop = box.scrollHeight;
      this.latest.hidden = this.isAtEnd();
      this.inTurn(() => this.showStatus());
    };
    root.querySelector('.start').onclick = () => this.inTurn(() => this.jumpToStart());
    root.querySelector('.download').onclick = () => this.inTurn(() => this.download());
    this.earlier.onclick = () => this.inTurn(() => this.loadEarlier());
    this.latest.onclick = () => box.scrollTo(0, box.scrollHeight);
    box.onscroll = () => {
      const wasPaused = !this.latest.hidden;
      this.latest.hidden = this.isAtEnd();
      if (wasPaused && this.isAtEnd()) this.inTurn(() => this.loadNew());
    };
  }

  isAtEnd() {
    return this.box.scrollHeight - this.box.scrollTop - this.box.clientHeight < 40;
  }

  /** Requests depend on the offsets of earlier ones, so they must not overlap. */
  inTurn(load) {
    this.queue = this.queue.then(load).catch((error) => (this.partial.textContent = error.message));
    return this.queue;
  }

  matches(line) {
    return line.textContent.toLowerCase().includes(this.search.value.toLowerCase());
  }

  filter(node) {
    for (const line of node.querySelectorAll('.line')) line.classList.toggle('unmatched', !this.matches(line));
  }

  async download() {
    const parts = [await get(this.path)];
    while (parts[0].from > Math.max(0, parts.at(-1).to - DOWNLOAD_BYTES)) parts.unshift(await get(`${this.path}&before=${parts[0].from}`));
    const note = parts[0].from > 0 ? `[${size(parts[0].from)} omitted; runbook logs prints everything]\n` : '';
    const query = new URLSearchParams(this.path.split('?')[1]);
    saveFile(`${query.get('run')}-${query.get('step')}.log`, new Blob([note, ...parts.map(({ lines, partial }) => lines + partial)]));
  }

  chunk({ from, lines }) {
    const texts = lines === '' ? [] : lines.replace(/\n$/, '').split('\n');
    const node = element('div', '');
    for (const text of texts) node.append(lineElement(text));
    this.filter(node);
    return { from, count: texts.length, node };
  }

  /** Shows what is loaded and found. Line numbers are known only if the start of the log is loaded. */
  showStatus() {
    const { from } = this.chunks[0];
    this.earlier.hidden = from === 0;
    this.unsearched.hidden = from === 0 || this.search.value === '';
    this.missing.hidden = this.search.value === '' || this.matches(this.partial) || this.lines.querySelector('.line:not(.unmatched)') !== null;
    this.earlier.textContent = `Load earlier lines (${size(from)} more)`;
    this.lines.classList.toggle('numbered', from === 0);
  }

  async loadNew() {
    if (!this.isAtEnd()) return;
    const part = await get(`${this.path}&after=${this.to}`);
    if (!this.isAtEnd()) return;
    if (part.from !== this.to) this.chunks.splice(0).forEach(({ node }) => node.remove());
    if (part.lines !== '' || this.chunks.length === 0) {
      this.chunks.push(this.chunk(part));
      this.lines.append(this.chunks.at(-1).node);
    }
    while (part.lines !== '' && this.chunks.slice(1).reduce((sum, { count }) => sum + count, 0) > MAX_LINES) this.chunks.shift().node.remove();
    this.to = part.to;
    this.partial.textContent = part.partial || (part.to === 0 ? 'No output.' : '');
    this.showStatus();
    this.box.scrollTop = this.box.scrollHeight;
  }

  async jumpToStart() {
    const goal = Math.max(0, this.chunks[0].from - JUMP_BYTES);
    while (this.chunks[0].from > goal) await this.loadEarlier();
    this.box.scrollTop = 0;
  }

  async loadEarlier() {
    if (this.chunks[0].from === 0) return;
    this.chunks.unshift(this.chunk(await get(`${this.path}&before=${this.chunks[0].from}`)));
    const below = this.box.scrollHeight - this.box.scrollTop;
    this.lines.prepend(this.chunks[0].node);
    this.showStatus();
    this.box.scrollTop = this.box.scrollHeight - below;
  }
}

export async function updateLog() {
  const box = document.querySelector('[data-log]');
  if (!box) return;
  if (!views.has(box)) views.set(box, new LogView(box));
  const view = views.get(box);
  await view.inTurn(() => view.loadNew());
}
