// Reads the Markdown pages of the repository: their code blocks, links and headings.
import * as fs from 'node:fs';
import { join } from 'node:path';

import { Project, top } from '../support/project.mjs';

/** True if the tests should rewrite stale parts of the manual instead of failing. */
export const updating = process.env.UPDATE_DOCS !== undefined;

/** Creates an empty project, which is removed after the test. */
export function emptyProject(t) {
  const project = new Project(t);
  fs.mkdirSync(project.path('.git'));
  return project;
}

/** The paths of all Markdown files, relative to the repository, without built or installed ones. */
export function markdownFiles(directory = '') {
  return fs.readdirSync(join(top, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (!entry.isDirectory()) return path.endsWith('.md') ? [path] : [];
    const isIgnored = /^(\.|node_modules$)/.test(entry.name) || path.startsWith('build');
    return isIgnored ? [] : markdownFiles(path);
  }).sort();
}

/** The pages in docs/, without the generated reference of each module. */
export const manualPages = () => markdownFiles('docs').filter((path) => !path.startsWith('docs/modules/'));

export const read = (path) => fs.readFileSync(join(top, path), 'utf8');
export const write = (path, text) => fs.writeFileSync(join(top, path), text);

/**
 * Splits a page into `prose` and fenced `blocks`. A block has `language`, `lines`, `start` (the index of its first line
 * in the page), and from a comment directly above it, `notRun` (the reason) or `complete` ('report' or 'output').
 */
export function parse(text) {
  const blocks = [];
  const prose = [];
  let open = null;
  text.split('\n').forEach((line, index, lines) => {
    const fence = /^\s*```(\w*)$/.exec(line);
    if (fence && open) {
      open = null;
    } else if (fence) {
      const notRun = /^<!-- not run: (.+) -->$/.exec(lines[index - 1] ?? '')?.[1];
      const complete = /^<!-- complete (report|output) -->$/.exec(lines[index - 1] ?? '')?.[1];
      open = { language: fence[1], lines: [], start: index + 1, notRun, complete };
      blocks.push(open);
    } else {
      (open ? open.lines : prose).push(line);
    }
  });
  return { blocks, prose: prose.join('\n') };
}

/** The relative targets of a page's links and images. */
export function links(text) {
  const prose = parse(text).prose.replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\(([^)\s]+)\)|\b(?:src|href)="([^"]+)"/g)]
    .map((match) => match[1] ?? match[2])
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** The anchors that GitHub generates for a page's headings. */
export function anchors(text) {
  const seen = new Map();
  return [...parse(text).prose.matchAll(/^#+ (.+)$/gm)].map(([, heading]) => {
    const anchor = heading.toLowerCase().replace(/\]\([^)]*\)/g, '').replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
    const count = seen.get(anchor) ?? 0;
    seen.set(anchor, count + 1);
    return count === 0 ? anchor : `${anchor}-${count}`;
  });
}
