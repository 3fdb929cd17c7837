// Ports for servers that cannot listen on port 0.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * Returns a loopback port on which nothing listens. An idle connection reserves it until this process exits: the kernel
 * assigns it to no other socket, but a server that sets SO_REUSEADDR can listen on it.
 */
export async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  connect(port, '127.0.0.1').unref();
  const [accepted] = await once(server, 'connection');
  accepted.unref();
  server.close();
  return port;
}
