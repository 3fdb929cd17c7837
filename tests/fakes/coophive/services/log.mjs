// Lines as zerolog writes them to a console: the name of the field is the message.
const badges = {
  solver: '🟡 SOL',
  mediator: '🟠 MED',
  'resource-provider': '🔵 RP',
  jobcreator: '🟢 JC',
  run: '🟢 JC',
};
const quietLevels = ['warn', 'error', 'none'];

/// log(name, value): a line of that service, if LOG_LEVEL lets it through.
export function logOf(service, level) {
  return (name, value) => {
    if (quietLevels.includes(level)) return;
    const when = `\x1b[90m${new Date().toISOString()}\x1b[0m \x1b[32mINF\x1b[0m \x1b[1m${service}.go:1\x1b[0m`;
    console.log(`${when}\x1b[36m >\x1b[0m \x1b[36m${badges[service]} ${name}=\x1b[0m${value}`);
  };
}

/// Logs the end of the chain subscriptions. The real programs keep running, and never subscribe again.
export function logLostChain() {
  const time = new Date().toISOString().replace(/\.\d+/, '');
  const prefix = `\x1b[90m${time}\x1b[0m \x1b[1m\x1b[31mERR\x1b[0m\x1b[0m \x1b[1mevents.go:1\x1b[0m\x1b[36m >\x1b[0m`;
  console.log(`${prefix} error starting listeners: unexpected EOF`);
}
