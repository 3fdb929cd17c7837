// A TCP proxy that injects faults between runbook and PostgreSQL. It runs on the test's event loop, so the test must
// not block, as execFileSync does. Get one from `(await db.proxy()).faults`:
//
//   faults.latency = 20                 milliseconds added to each round trip
//   faults.blackHole()                  nothing passes, and no connection is closed
//   faults.heal()                       delivers what was held back, as TCP does after a partition
//   faults.disconnect()                 resets all current connections, and discards what was held back
//   faults.dropAcknowledgement(pattern) forwards the next request that matches (default: a journal append), waits until
//                                       the server has finished it, and resets the connection instead of responding.
//                                       Returns a promise that resolves then
//   faults.holdBefore(pattern)          begins a black hole just before the next request that matches. Returns a promise
//                                       that resolves then
//   faults.requests                     the number of statements that the server has finished
//   faults.bytes                        the number of bytes that the server has sent
import { connect, createServer } from 'node:net';

const READY_FOR_QUERY = 'Z\0\0\0\x05I';

export class Proxy {
  latency = 0;
  requests = 0;
  bytes = 0;
  #listener;
  #sockets = new Set();
  #held = null;
  #drops = [];
  #hold = null;

  constructor(host, port) {
    this.#listener = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
      this.#relay(client, connect({ host, port, noDelay: true, allowHalfOpen: true }));
    });
  }

  /** Returns the port. */
  listen(host) {
    return new Promise((resolve, reject) => {
      this.#listener.on('error', reject).listen(0, host, () => resolve(this.#listener.address().port));
    });
  }

  blackHole() {
    this.#held ??= [];
  }

  heal() {
    const held = this.#held ?? [];
    this.#held = null;
    for (const action of held) action();
  }

  disconnect() {
    for (const socket of this.#sockets) socket.destroy();
  }

  dropAcknowledgement(pattern = /runbook\.append\(/) {
    return new Promise((resolve) => this.#drops.push({ pattern, resolve }));
  }

  holdBefore(pattern) {
    return new Promise((resolve) => (this.#hold = { pattern, resolve }));
  }

  close() {
    this.disconnect();
    return new Promise((resolve) => this.#listener.close(resolve));
  }

  #relay(client, server) {
    let drop = null;
    let tail = '';
    const toServer = this.#channel();
    const toClient = this.#channel();
    client.on('data', (data) => {
      const text = this.#drops.length > 0 && !drop ? data.toString('latin1') : '';
      const index = text ? this.#drops.findIndex(({ pattern }) => pattern.test(text)) : -1;
      if (index >= 0) [drop] = this.#drops.splice(index, 1);
      if (this.#hold?.pattern.test(data.toString('latin1'))) {
        this.blackHole();
        this.#hold.resolve();
        this.#hold = null;
      }
      toServer(() => server.write(data));
    });
    server.on('data', (data) => {
      this.bytes += data.length;
      tail = (tail + data.subarray(-READY_FOR_QUERY.length).toString('latin1')).slice(-READY_FOR_QUERY.length);
      const isFinished = tail === READY_FOR_QUERY;
      if (isFinished) this.requests++;
      if (!drop) return toClient(() => client.write(data));
      if (!isFinished) return;
      client.destroy();
      drop.resolve();
    });
    for (const [from, to, send] of [[client, server, toServer], [server, client, toClient]]) {
      this.#sockets.add(from);
      // An error is followed by `close`, which passes it on by closing the other side.
      from.on('error', () => {}).on('end', () => send(() => to.end()));
      from.on('close', () => {
        this.#sockets.delete(from);
        send(() => to.destroySoon());
      });
    }
  }

  // Returns a function that performs actions in order, each after half of the latency and outside a black hole.
  #channel() {
    const pending = [];
    const deliver = (action) => (this.#held ? this.#held.push(action) : action());
    return (action) => {
      if (this.latency === 0 && pending.length === 0) return deliver(action);
      pending.push(action);
      setTimeout(() => deliver(pending.shift()), this.latency / 2);
    };
  }
}
