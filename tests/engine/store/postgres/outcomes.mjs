// Assertions that the tests of keys, approvals and nonces share.
import assert from 'node:assert/strict';

/** Awaits a command, checks its exit code and that its output matches the patterns, and returns the output. */
export async function exits(code, command, ...patterns) {
  const ended = await command;
  assert.equal(ended.code, code, ended.output);
  for (const pattern of patterns) assert.match(ended.output, pattern);
  return ended.output;
}

/** Returns the ID of the newest run of the checkout's project. */
export async function newestRun(db, checkout) {
  return db.sql(`SELECT r.id FROM runbook.run r JOIN runbook.project p ON p.id = r.project
    WHERE p.name = '${checkout.env.RUNBOOK_PROJECT}' ORDER BY number DESC LIMIT 1`);
}

/** Makes the database keep a copy of each message, so that a dump also shows those that were removed. */
export function recordMessages(db) {
  return db.sql(`CREATE TABLE public.sent (payload bytea);
    CREATE FUNCTION public.copy_message() RETURNS trigger LANGUAGE plpgsql
      AS 'BEGIN INSERT INTO public.sent VALUES (NEW.payload); RETURN NEW; END';
    CREATE TRIGGER copy AFTER INSERT ON runbook.message FOR EACH ROW EXECUTE FUNCTION public.copy_message()`);
}

/** Fails if the text contains one of the values, as it is, in hex or in base64. */
export function assertAbsent(text, values) {
  for (const [name, value] of Object.entries(values)) {
    const bytes = Buffer.from(value);
    for (const form of [value, bytes.toString('hex'), bytes.toString('base64').slice(0, -4)]) {
      assert.ok(!text.includes(form), `found ${name} as ${form}`);
    }
  }
}
