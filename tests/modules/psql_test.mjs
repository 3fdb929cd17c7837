// The SQL example of docs/deployment-patterns.md, with a real psql and server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache } from '../support/project.mjs';
import { startPostgres } from '../support/postgres.mjs';
import { RecipeProject, pattern } from '../support/recipe_project.mjs';

test('a resume does not repeat the statements before a failed one', async (t) => {
  const db = await startPostgres(t, { init: false });
  const project = new RecipeProject(t, { PGHOST: db.host, PGPORT: String(db.port), PGDATABASE: db.name, PGUSER: 'postgres' });
  const libraries = `${cache}/debian/postgres/usr/lib`;
  project.install('psql', `LD_LIBRARY_PATH=$(echo ${libraries}/*-linux-gnu) exec ${libraries}/postgresql/*/bin/psql "$@"`);
  project.write('r.lua', pattern('credit.lua'));
  project.write('credit.sql', 'UPDATE account SET balance = balance + 10;\nINSERT INTO audit VALUES (10);\n');
  await db.sql('CREATE TABLE account AS SELECT 0 AS balance');
  assert.match(await project.run(1), /"audit" does not exist/);
  await db.sql('CREATE TABLE audit (amount int)');
  await project.follow(0);
  assert.equal(Number(await db.sql('SELECT balance FROM account')), 10);
});
