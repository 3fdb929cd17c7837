-- `runbook store move` copies a local store into a hidden staging project, and then publishes it in
-- one transaction.

-- The outcome of each move whose source has been closed. A move is published at most once, and
-- never after it has been abandoned.
CREATE TABLE IF NOT EXISTS runbook.move (id text PRIMARY KEY, is_published boolean NOT NULL);

CREATE OR REPLACE FUNCTION runbook.is_staging(p runbook.project) RETURNS boolean LANGUAGE sql AS $$
  SELECT starts_with(p.name, '.moving:')
$$;

-- Locks the staging project, and returns its row.
CREATE OR REPLACE FUNCTION runbook.lock_staging(staging_id bigint)
RETURNS runbook.project LANGUAGE plpgsql AS $$
DECLARE
  staging runbook.project;
BEGIN
  SELECT * INTO staging FROM runbook.project p WHERE id = staging_id AND runbook.is_staging(p) FOR UPDATE;
  IF NOT FOUND THEN
    PERFORM runbook.fail('5012', 'another runbook store move has started on the same runs or project',
      'wait for the other move to end, then repeat the command');
  END IF;
  RETURN staging;
END $$;

CREATE OR REPLACE FUNCTION runbook.discard_staging(staging_id bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  DELETE FROM runbook.project p WHERE id = staging_id AND runbook.is_staging(p);
  IF FOUND THEN
    PERFORM runbook.delete_run(r) FROM runbook.run r WHERE project = staging_id;
    DELETE FROM runbook.pruned WHERE project = staging_id;
    DELETE FROM runbook.blob WHERE project = staging_id;
    DELETE FROM runbook.state WHERE project = staging_id;
  END IF;
END $$;

-- Creates a staging project, whose name is .moving:PROJECT:ATTEMPT. Discards the staging projects
-- of earlier attempts: those for the same project, and those with one of `run_ids`.
CREATE OR REPLACE FUNCTION runbook.begin_staging(
  project_name text, staging_name text, run_ids text[], caller_keys text[])
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  taken record;
BEGIN
  PERFORM runbook.open_project(project_name, false, caller_keys);
  FOR taken IN
    SELECT p.id, p.name, runbook.is_staging(p) AS is_staging, min(r.id) AS run, count(r.id) AS runs
    FROM runbook.project p LEFT JOIN (
      SELECT id, project FROM runbook.run WHERE id = ANY (run_ids)
      UNION ALL SELECT id, project FROM runbook.pruned WHERE id = ANY (run_ids)) r ON r.project = p.id
    WHERE p.name <> staging_name AND (r.id IS NOT NULL OR starts_with(p.name, '.moving:' || project_name || ':'))
    GROUP BY p.id ORDER BY p.id
  LOOP
    IF NOT taken.is_staging THEN
      PERFORM runbook.fail('5012',
        format('project %s in the database already has run %s%s', taken.name, taken.run,
          CASE WHEN taken.runs > 1 THEN format(' and %s more of these runs', taken.runs - 1) END),
        'if this directory is a copy of a store that has been moved, its runs continue in the database: rename its .runbook');
    END IF;
    PERFORM runbook.discard_staging(taken.id);
  END LOOP;
  RETURN runbook.open_project(staging_name, true, caller_keys);
END $$;

-- Adds rows to a staging project. `changes` may have the lists of apply_changes, and also runs,
-- events and pruned. Calls are numbered from 1, which makes a retry harmless.
CREATE OR REPLACE FUNCTION runbook.stage_rows(
  staging_id bigint, call_number bigint, run_id text, changes text, contents bytea[])
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  lists jsonb := changes::jsonb;
BEGIN
  PERFORM runbook.begin_write('', 0);
  IF (runbook.lock_staging(staging_id)).admissions >= call_number THEN
    RETURN;
  END IF;
  UPDATE runbook.project SET admissions = call_number WHERE id = staging_id;
  INSERT INTO runbook.run (project, id, recipe, file_name, name, created, updated, state, exit, head,
      head_hash, lock, child_locks, once_for, role, os_user, started_by)
    SELECT staging_id, run_id, contents[c.recipe], contents[c.file_name], contents[c.name], c.created,
      c.updated, c.state, c.exit, c.head, contents[c.head_hash], contents[c.lock],
      ARRAY(SELECT contents[i] FROM unnest(c.child_locks) i), contents[c.once_for], session_user,
      contents[c.os_user], contents[c.started_by]
    FROM jsonb_to_recordset(lists->'runs') AS c (recipe integer, file_name integer, name integer,
      created bigint, updated bigint, state integer, exit integer, head bigint, head_hash integer,
      lock integer, child_locks integer[], once_for integer, os_user integer, started_by integer);
  INSERT INTO runbook.event_batch
    SELECT r.number, c.numbers[1], c.numbers, ARRAY[contents[c.step]], ARRAY[contents[c.payload]]
    FROM runbook.run r, jsonb_to_recordset(lists->'events') AS c (numbers bigint[], step integer, payload integer)
    WHERE r.id = run_id AND r.project = staging_id;
  INSERT INTO runbook.pruned
    SELECT c.id, staging_id, c.number, contents[c.recipe], c.created, c.updated, c.state, c.exit,
      contents[c.once_for], contents[c.origin], c.time, c.stage
    FROM jsonb_to_recordset(lists->'pruned') AS c (id text, number bigint, recipe integer, created bigint,
      updated bigint, state integer, exit integer, once_for integer, origin integer, time bigint, stage integer);
  PERFORM runbook.apply_changes(staging_id, run_id, 0, lists, contents);
EXCEPTION WHEN unique_violation THEN
  PERFORM runbook.fail('5012', 'one of these runs has just appeared in the database',
    'wait for the other runbook store move to end, then repeat the command');
END $$;

-- Raises RB5012 unless the staged project state can be added to that of the project. The command in
-- the hint refers to the local store. merged_runs.h checks the runs.
CREATE OR REPLACE FUNCTION runbook.check_merge(staging_id bigint, project_name text)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  target_id bigint := (SELECT id FROM runbook.project WHERE name = project_name);
  c record;
BEGIN
  SELECT staged.key INTO c
    FROM (SELECT DISTINCT ON (key) key, value FROM runbook.state WHERE project = staging_id ORDER BY key, id DESC) staged
    JOIN (SELECT DISTINCT ON (key) key, value FROM runbook.state WHERE project = target_id ORDER BY key, id DESC) target
    USING (key) WHERE staged.value NOT IN (target.value, 'null') LIMIT 1;
  IF FOUND THEN
    PERFORM runbook.fail('5012',
      format('the state key "%s" has a different value in project %s, or was removed there', encode(c.key, 'escape'), project_name),
      format('to discard the local value, first run: runbook state remove %L', encode(c.key, 'escape')));
  END IF;
END $$;

-- Makes the staged rows part of the project. `changes` has the open calls and nonces, which cannot
-- be staged because all projects see them. Returns false, and changes nothing, if the project has
-- admitted a run since the caller read `seen_admissions`.
CREATE OR REPLACE FUNCTION runbook.publish_if_unchanged(
  move_id text, staging_id bigint, project_name text, changes text, contents bytea[], seen_admissions bigint)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  staging runbook.project;
  target_id bigint;
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.move VALUES (move_id, true) ON CONFLICT DO NOTHING;
  IF NOT FOUND THEN
    IF NOT (SELECT is_published FROM runbook.move WHERE id = move_id) THEN
      PERFORM runbook.fail('5012', 'this move has been abandoned', 'repeat the command');
    END IF;
    RETURN true;
  END IF;
  staging := runbook.lock_staging(staging_id);
  target_id := runbook.open_project(project_name, true, staging.key_ids);
  UPDATE runbook.project SET admissions = admissions + 1 WHERE id = target_id;
  PERFORM runbook.check_merge(staging_id, project_name);
  IF (SELECT admissions FROM runbook.project WHERE id = target_id) <> seen_admissions + 1 THEN
    RAISE object_in_use;
  END IF;
  -- The staged files have token 1, so the next lease must have a greater one.
  INSERT INTO runbook.run_lease (run, token) SELECT id, 1 FROM runbook.run WHERE project = staging_id
    ON CONFLICT DO NOTHING;
  UPDATE runbook.run SET project = target_id WHERE project = staging_id;
  UPDATE runbook.pruned SET project = target_id WHERE project = staging_id;
  INSERT INTO runbook.blob SELECT target_id, hash, content FROM runbook.blob WHERE project = staging_id
    ON CONFLICT DO NOTHING;
  -- Where the project has a key already, the staged values become its oldest history.
  INSERT INTO runbook.state OVERRIDING SYSTEM VALUE
    SELECT id - (1::bigint << 62), target_id, key, value, run, step, time FROM runbook.state s
    WHERE project = staging_id AND EXISTS (SELECT FROM runbook.state WHERE project = target_id AND key = s.key);
  UPDATE runbook.state s SET project = target_id
    WHERE project = staging_id AND NOT EXISTS (SELECT FROM runbook.state WHERE project = target_id AND key = s.key);
  PERFORM runbook.apply_changes(target_id, '', 0, nullif(changes, '')::jsonb, contents);
  PERFORM runbook.discard_staging(staging_id);
  RETURN true;
EXCEPTION WHEN object_in_use THEN
  RETURN false;
END $$;

-- Ensures that the move is never published. Returns false if it already has been.
CREATE OR REPLACE FUNCTION runbook.abandon_move(move_id text)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.move VALUES (move_id, false) ON CONFLICT DO NOTHING;
  RETURN NOT (SELECT is_published FROM runbook.move WHERE id = move_id);
END $$;
