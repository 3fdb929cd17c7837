// Shows a log from its end. It follows new output while it is scrolled to the bottom.
import { get } from './api.js';
import { element } from './dom.js';

const MAX_LINES = 5000;
const views = new WeakMap();

function size(bytes) {
  return bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${Math.round(bytes / 1e6)} MB`;
}

class LogView {
  chunks = []; // consecutive parts of the file: { from, count, node }
  to = 0;
  queue = Promise.resolve();
  earlier = element('button', 'earlier');
  lines = element('div', 'lines');
  partial = element('div', 'partial');
  latest = element('button', 'latest', 'Jump to the end');

  constructor(box) {
    this.box = box;
    this.earlier.hidden = this.latest.hidden = true;
    box.append(this.earlier, this.lines, this.partial, this.latest);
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

  chunk({ from, lines }) {
    const texts = lines === '' ? [] : lines.replace(/\n$/, '').split('\n');
    const node = element('div', '');
    for (const text of texts) node.append(element('div', 'line', text));
    return { from, count: texts.length, node };
  }

  /** Line numbers are known only if the start of the log is loaded. */
  showStart() {
    const { from } = this.chunks[0];
    this.earlier.hidden = from === 0;
    this.earlier.textContent = `Load earlier lines (${size(from)} more)`;
    this.lines.classList.toggle('numbered', from === 0);
  }

  async loadNew() {
    if (!this.isAtEnd()) return;
    const part = await get(`log${this.box.dataset.log}&after=${this.to}`);
    if (!this.isAtEnd()) return;
    if (part.from !== this.to) this.chunks.splice(0).forEach(({ node }) => node.remove());
    if (part.lines !== '' || this.chunks.length === 0) {
      this.chunks.push(this.chunk(part));
      this.lines.append(this.chunks.at(-1).node);
    }
    while (this.chunks.slice(1).reduce((sum, { count }) => sum + count, 0) > MAX_LINES) this.chunks.shift().node.remove();
    this.to = part.to;
    this.partial.textContent = part.partial || (part.to === 0 ? 'No output.' : '');
    this.showStart();
    this.box.scrollTop = this.box.scrollHeight;
  }

  async loadEarlier() {
    if (this.chunks[0].from === 0) return;
    this.chunks.unshift(this.chunk(await get(`log${this.box.dataset.log}&before=${this.chunks[0].from}`)));
    const below = this.box.scrollHeight - this.box.scrollTop;
    this.lines.prepend(this.chunks[0].node);
    this.showStart();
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
