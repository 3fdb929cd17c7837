// Ordinary data of any size: an inventory with eight columns, half of which have unique values.

const row = (i) => ({
  id: i,
  host: `node-${i}.example.com`,
  address: `10.${(i >> 16) & 255}.${(i >> 8) & 255}.${i & 255}`,
  region: ['eu-west-1', 'us-east-2', 'ap-south-1'][i % 3],
  owner: `Team ${i % 40}`,
  amount: ((i * 7919) % 1_000_003) / 100,
  active: i % 5 > 0,
  created: `2026-${String((i % 12) + 1).padStart(2, '0')}-${(i % 19) + 10}`,
});

const FORMATS = {
  csv: { start: `${Object.keys(row(0))}\n`, line: (i) => `${Object.values(row(i))}\n`, end: '' },
  json: { start: '[', line: (i) => `${i > 0 ? ',' : ''}\n${JSON.stringify(row(i))}`, end: ']' },
  yaml: { start: '', line: (i) => Object.entries(row(i)).map(([key, value], n) => `${n > 0 ? ' ' : '-'} ${key}: ${value}\n`).join(''), end: '' },
  words: { start: '', line: (i) => `${Object.values(row(i)).join(' ')}\n`, end: '' },
  toml: { start: '', line: (i) => `[[rows]]\n${Object.entries(row(i)).map(([key, value]) => `${key} = ${JSON.stringify(value)}\n`).join('')}`, end: '' },
};

/** Returns the longest text of at most this size, and the number of its rows. */
export function sampleRows(format, bytes) {
  const { start, line, end } = FORMATS[format];
  const lines = [];
  for (let size = start.length + end.length, next; (size += (next = line(lines.length)).length) <= bytes; ) lines.push(next);
  return { text: start + lines.join('') + end, count: lines.length };
}
