// Requests to the server. The token is kept in localStorage, which unlike a cookie belongs to one port.
const TIMEOUT_MS = 20_000;

/** Accepts a token, or a URL that ends with one. */
export function saveToken(text) {
  localStorage.setItem('runbook-token', text.split('#token=').at(-1).replace(/[^\w+/=-]/g, ''));
}

/** Returns the Response. Throws an Error, which has `status` if runbook itself rejected the request. */
export async function request(path, options = {}) {
  const response = await fetch(`api/${path}`, {
    headers: { 'X-Runbook-Token': localStorage.getItem('runbook-token') || 'none' },
    redirect: 'manual',
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...options,
  }).catch(() => {
    throw new Error('The server is not reachable.');
  });
  const isPage = response.headers.get('Content-Type')?.startsWith('text/html');
  if (response.ok && !isPage) return response;
  const { status } = response;
  const { error, problems, answers } = await response.json().catch(() => ({}));
  if (error !== undefined) throw Object.assign(new Error(error), { status, problems, answers });
  if (status === 413) throw Object.assign(new Error('The form is larger than 1 MiB.'), { status });
  throw new Error(status <= 403 ? 'Your login has expired. Reload the page.' : `The server is not available (HTTP ${status}).`);
}

export async function get(path) {
  return (await request(path)).json();
}

export async function post(path, fields) {
  return (await request(path, { method: 'POST', body: fields })).json();
}
