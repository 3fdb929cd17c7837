// Prepares search queries. The theme reads "--until" as invalid syntax, and matches every word as a prefix, so that the "a" of
// "skip a step" would find "Ansible". It has no option for this, so the query is rewritten on its way to the search worker.
{
  const FILLER = /^(a|an|and|are|can|do|does|for|how|i|in|is|it|my|of|on|or|the|to|what|why|with)$/;

  const toTerm = (word) => {
    // "once-for" also finds the flag. The worker parses a query twice, so a hyphen is escaped twice.
    if (word.includes('-')) return word.replace(/^\w.*/, '$& --$&').replaceAll('-', '\\\\\\-');
    // Without its ending, "rotate" also finds "rotating".
    return word.replace(/^([a-z]{5,}?)(ing|ed|es|e|s)$/, '$1');
  };

  const prepare = (query) => {
    const words = query.toLowerCase().match(/-*\w[\w-]*(\.\d+)*/g) ?? [];
    const keywords = words.filter((word) => !FILLER.test(word));
    return (keywords.length > 0 ? keywords : words).map(toTerm).join(' ');
  };

  const { prototype } = globalThis.Worker;
  const send = prototype.postMessage;
  prototype.postMessage = function (message) {
    send.call(this, typeof message.data === 'string' ? { ...message, data: prepare(message.data) } : message);
  };
}
