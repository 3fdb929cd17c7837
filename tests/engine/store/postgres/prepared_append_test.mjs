// A long run prepares its append, but never depends on the server's session.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startPostgres } from '../../../support/postgres.mjs';

const STEPS = 300;
const RECIPE = `local process = require 'process'
for index = 1, ${STEPS} do step('pay ' .. index, function() process.run { 'sh', '-c', 'echo $0 >> paid', index } end) end`;

const server = await startPostgres({ after });

/** Records whether each commit's session has a prepared statement, and executes `fault` in the 250th. */
const observe = (db, fault) => db.sql(`
  CREATE SEQUENCE public.commits;
  CREATE TABLE public.observed (number bigint, is_prepared boolean);
  CREATE FUNCTION public.observe() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    INSERT INTO public.observed SELECT nextval('public.commits'), EXISTS (SELECT FROM pg_prepared_statements);
    IF currval('public.commits') = 250 THEN ${fault}; END IF;
    RETURN NULL;
  END $$;
  CREATE TRIGGER observe AFTER INSERT ON runbook.event_batch EXECUTE FUNCTION public.observe();`);

const CASES = [
  { name: 'direct', fault: 'NULL', prepared: 'f,t,t' },
  { name: 'pooled', fault: 'NULL', prepared: 'f,f,f' },
  { name: 'deallocated', fault: `EXECUTE 'DEALLOCATE ALL'`, prepared: 'f,t,f' },
  { name: 'disconnected', fault: 'PERFORM pg_terminate_backend(pg_backend_pid())', prepared: 'f,t,f' },
];

for (const { name, fault, prepared } of CASES) {
  test(`a long run makes each call once (${name})`, async (t) => {
    const db = await server.database(name);
    await observe(db, fault);
    const project = (name === 'pooled' ? await db.pgbouncer() : db).checkout(t);
    project.write('pay.lua', RECIPE);
    const { code, output } = await project.runbook('run', 'pay.lua');
    assert.equal(code, 0, output);
    assert.equal(project.read('paid'), Array.from({ length: STEPS }, (_, index) => `${index + 1}\n`).join(''));
    const observed = await db.sql('SELECT is_prepared FROM observed WHERE number IN (100, 240, 260) ORDER BY number');
    assert.equal(observed.replaceAll('\n', ','), prepared);
  });
}
