// What EC2's lists look like, in requests and in answers.

export const answerOf = (action, inner) => ({
  status: 200,
  headers: { 'content-type': 'text/xml;charset=UTF-8' },
  body:
    `<?xml version="1.0" encoding="UTF-8"?>\n<${action}Response xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">` +
    `<requestId>0</requestId>${inner}</${action}Response>`,
});

/// The items of a list in an answer, each with the lists in it.
export function itemsOf(list, body) {
  const text = new RegExp(`<${list}>(.*)</${list}>`, 's').exec(body)?.[1] ?? '';
  const items = [];
  let depth = 0;
  let start;
  for (const { 0: tag, index } of text.matchAll(/<\/?item>/g)) {
    if (tag === '<item>' && depth++ === 0) start = index;
    if (tag === '</item>' && --depth === 0) items.push(text.slice(start, index + tag.length));
  }
  return items;
}

/// Whether a list in the request, Name.1, Name.2 …, has this value, or is not there.
export function isWanted({ parameters }, name, value) {
  const wanted = Object.keys(parameters).filter((key) => key.startsWith(`${name}.`));
  return wanted.length === 0 || wanted.some((key) => parameters[key] === value);
}
