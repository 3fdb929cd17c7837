-- Returns the authenticated role, followed by the roles that it is a member of.
CREATE OR REPLACE FUNCTION runbook.caller_roles()
RETURNS text[] LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT session_user::text || ARRAY(
    SELECT rolname::text FROM pg_catalog.pg_roles
    WHERE rolname <> session_user AND rolname !~ '^pg_'
      -- From PostgreSQL 16 on, MEMBER also holds for a role's creator, who may only administer it.
      AND pg_has_role(session_user, oid,
        CASE WHEN current_setting('server_version_num')::integer < 160000 THEN 'MEMBER' ELSE 'USAGE, SET' END)
    ORDER BY 1)
$$;

-- A run creates only the first project of a database, because a mistyped name would hide the
-- earlier runs. Returns true, or fails. open_project() rejects a name that differs only in case.
CREATE OR REPLACE FUNCTION runbook.may_create_project(project_name text)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF EXISTS (SELECT FROM runbook.project p WHERE NOT runbook.is_staging(p))
      AND NOT EXISTS (SELECT FROM runbook.project WHERE lower(name) = lower(project_name)) THEN
    PERFORM runbook.fail('5008',
      format('the database has no project %s; it has: %s', project_name,
        (SELECT string_agg(name, ', ' ORDER BY name) FROM runbook.project p WHERE NOT runbook.is_staging(p))),
      'correct project: in runbook.yaml, or RUNBOOK_PROJECT. If the project is new, create it: runbook store init');
  END IF;
  RETURN true;
END $$;

-- Returns the project's ID, or 0 if the project does not exist and is not to be created. The
-- caller's keys must include one that the project knows; the first key is then known, too, unless
-- it is retired.
CREATE OR REPLACE FUNCTION runbook.open_project(project_name text, creates boolean, caller_keys text[])
RETURNS bigint LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  opened runbook.project;
BEGIN
  PERFORM runbook.begin_write('', 0);
  IF creates AND NOT EXISTS (SELECT FROM runbook.project WHERE name = project_name) THEN
    SELECT * INTO opened FROM runbook.project WHERE lower(name) = lower(project_name) AND name <> project_name;
    IF FOUND THEN
      PERFORM runbook.fail('0120',
        format('project %s differs only in case from project %s in the database', project_name, opened.name),
        'correct project: in runbook.yaml, or RUNBOOK_PROJECT');
    END IF;
    INSERT INTO runbook.project (name) VALUES (project_name) ON CONFLICT DO NOTHING;
  END IF;
  SELECT * INTO opened FROM runbook.project WHERE name = project_name;
  IF FOUND AND cardinality(caller_keys) > 0 AND caller_keys[1] <> ALL (opened.key_ids) THEN
    IF EXISTS (SELECT FROM runbook.retired_key WHERE project = opened.id AND id = caller_keys[1]) THEN
      PERFORM runbook.fail('5010',
        format('project %s has retired key %s, the first key in RUNBOOK_STATE_KEY', project_name, caller_keys[1]),
        format('get key %s from your team, and list it first in RUNBOOK_STATE_KEY', opened.key_ids[cardinality(opened.key_ids)]));
    END IF;
    UPDATE runbook.project SET key_ids = array_remove(key_ids, caller_keys[1]) || caller_keys[1]
      WHERE id = opened.id AND (key_ids = '{}' OR key_ids && caller_keys);
    IF NOT FOUND THEN
      PERFORM runbook.fail('5010',
        format('RUNBOOK_STATE_KEY has key %s, but project %s uses key %s',
          array_to_string(caller_keys, ', '), project_name, array_to_string(opened.key_ids, ', ')),
        'use the key of your team. To introduce a new key, list both: RUNBOOK_STATE_KEY=NEW,OLD');
    END IF;
  END IF;
  RETURN coalesce(opened.id, 0);
END $$;

-- Creates a run, or gives its name and locks to the existing one. Returns false, and changes
-- nothing, if another run has been admitted since the caller read `seen_admissions`. If that is
-- NULL, the run must be new.
CREATE OR REPLACE FUNCTION runbook.admit_run(
  project_id bigint, run_id text, lease_token bigint, seen_admissions bigint, new_recipe bytea,
  new_file_name bytea, new_name bytea, new_created bigint, new_updated bigint, new_state bigint,
  new_exit bigint, new_head bigint, new_head_hash bytea, new_lock bytea, new_child_locks bytea[],
  new_once_for bytea, new_os_user bytea, new_started_by bytea)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  UPDATE runbook.project SET admissions = admissions + 1
    WHERE id = project_id AND admissions = coalesce(seen_admissions, admissions);
  IF NOT FOUND THEN
    RETURN false;
  END IF;
  IF EXISTS (SELECT FROM runbook.pruned WHERE id = run_id) THEN
    PERFORM runbook.fail('0104', format('run %s was removed by runbook prune', run_id));
  END IF;
  INSERT INTO runbook.run AS r (project, id, recipe, file_name, name, created, updated, state, exit,
      head, head_hash, lock, child_locks, once_for, role, os_user, started_by, token)
    VALUES (project_id, run_id, new_recipe, new_file_name, new_name, new_created, new_updated,
      new_state, new_exit, new_head, new_head_hash, new_lock, new_child_locks, new_once_for,
      session_user, new_os_user, new_started_by, lease_token)
    ON CONFLICT (id) DO UPDATE SET name = new_name, lock = new_lock, child_locks = new_child_locks
    WHERE r.project = project_id AND seen_admissions IS NOT NULL;
  IF NOT FOUND THEN
    PERFORM runbook.fail('5006', format('run %s already exists', run_id));
  END IF;
  RETURN true;
END $$;

-- Applies the rows that change together with events. `changes` has lists of records, whose bytea
-- members are indexes into `contents`; see changes.h.
CREATE OR REPLACE FUNCTION runbook.apply_changes(
  project_id bigint, run_id text, lease_token bigint, changes jsonb, contents bytea[])
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  c record;
BEGIN
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'blobs') AS (hash text, content integer) LOOP
    INSERT INTO runbook.blob VALUES (project_id, c.hash, contents[c.content]) ON CONFLICT DO NOTHING;
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'opened')
      AS (run text, call bigint, step integer, primitive integer, resource integer, intent integer) LOOP
    INSERT INTO runbook.intent VALUES (c.run, c.call, project_id, contents[c.step],
        contents[c.primitive], contents[c.resource], contents[c.intent])
      ON CONFLICT (run, call) DO UPDATE SET step = excluded.step, primitive = excluded.primitive,
        resource = excluded.resource, intent = excluded.intent;
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'closed') AS (run text, call bigint) LOOP
    DELETE FROM runbook.intent WHERE run = c.run AND call = c.call;
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'nonces') AS (account integer, nonce bigint,
      run text, call bigint, state integer, step integer, intent integer) LOOP
    INSERT INTO runbook.nonce VALUES (contents[c.account], c.nonce, c.run, c.call, c.state,
        contents[c.step], contents[c.intent])
      ON CONFLICT (account, nonce, run, call) DO UPDATE SET state = excluded.state, intent = excluded.intent;
    DELETE FROM runbook.intent WHERE run = c.run AND call = c.call;
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'state')
      AS (key integer, value integer, run text, step integer, time bigint) LOOP
    INSERT INTO runbook.state (project, key, value, run, step, time)
      VALUES (project_id, contents[c.key], contents[c.value], c.run, contents[c.step], c.time);
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'files') AS (name integer, kind integer,
      mode integer, size bigint, digest text, is_encrypted boolean, start bigint, data integer) LOOP
    INSERT INTO runbook.file VALUES (run_id, contents[c.name], greatest(lease_token, 1), c.kind,
        c.mode, c.size, c.digest, c.is_encrypted)
      ON CONFLICT (run, name) DO UPDATE SET token = excluded.token, kind = excluded.kind,
        mode = excluded.mode, size = excluded.size, digest = excluded.digest,
        is_encrypted = excluded.is_encrypted;
    DELETE FROM runbook.file_part WHERE run = run_id AND name = contents[c.name] AND start >= c.start;
    IF c.data IS NOT NULL THEN
      INSERT INTO runbook.file_part VALUES (run_id, contents[c.name], c.start, contents[c.data]);
    END IF;
  END LOOP;
  FOR c IN SELECT * FROM jsonb_to_recordset(changes->'logs') AS (name integer, start bigint, data integer) LOOP
    INSERT INTO runbook.log_part AS p (run, name, start, data)
      VALUES (run_id, contents[c.name], c.start, contents[c.data])
      ON CONFLICT (run, name, start) DO UPDATE SET data = excluded.data, id = DEFAULT
      WHERE length(excluded.data) > length(p.data);
  END LOOP;
END $$;

-- Writes changes without events.
CREATE OR REPLACE FUNCTION runbook.write_changes(
  project_id bigint, run_id text, lease_token bigint, changes text, contents bytea[])
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  PERFORM runbook.apply_changes(project_id, run_id, lease_token, changes::jsonb, contents);
END $$;

-- Appends a row of runbook.event_batch. The token is compared in the run's row, which a takeover
-- also updates. Returns whether the run's inbox was checked and is empty.
CREATE OR REPLACE FUNCTION runbook.append(
  project_id bigint, run_id text, lease_token bigint, old_head bigint, new_head_hash bytea,
  new_state bigint, new_exit bigint, numbers bigint[], steps bytea[], payloads bytea[],
  changes text, contents bytea[], checks_inbox boolean)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
  added integer := cardinality(steps);
  run_number bigint;
  current_token bigint;
BEGIN
  IF current_setting('synchronous_commit') IN ('off', 'local') THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  UPDATE runbook.run SET head = old_head + added, head_hash = new_head_hash,
      updated = numbers[added * 8 - 6], state = coalesce(new_state, state), exit = coalesce(new_exit, exit)
    WHERE id = run_id AND project + 0 = project_id AND token = lease_token AND head = old_head
    RETURNING number INTO run_number;
  IF NOT FOUND THEN
    SELECT token INTO current_token FROM runbook.run WHERE id = run_id AND project = project_id;
    IF NOT FOUND THEN
      PERFORM runbook.fail('0104', format('there is no run %s', run_id));
    ELSIF current_token <> lease_token THEN
      PERFORM runbook.fail_stale(run_id);
    END IF;
    PERFORM runbook.fail('5006', format('run %s is no longer at event %s', run_id, old_head));
  END IF;
  INSERT INTO runbook.event_batch VALUES (run_number, old_head + added, numbers, steps, payloads);
  IF changes <> '' THEN
    PERFORM runbook.apply_changes(project_id, run_id, lease_token, changes::jsonb, contents);
  END IF;
  IF NOT checks_inbox THEN
    RETURN false;
  END IF;
  RETURN NOT EXISTS (SELECT FROM runbook.message
    WHERE project = project_id AND inbox = run_id AND payload IS NOT NULL);
END $$;

-- `request_id` is random, and makes a retry harmless.
CREATE OR REPLACE FUNCTION runbook.put_message(
  project_id bigint, run_id text, lease_token bigint, inbox_name text, request_id text, content bytea)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  DELETE FROM runbook.message WHERE id IN (SELECT id FROM runbook.message
    WHERE payload IS NULL AND time < clock_timestamp() - interval '1 hour' FOR UPDATE SKIP LOCKED);
  INSERT INTO runbook.message (project, inbox, request, payload, roles, time)
    VALUES (project_id, inbox_name, request_id, content, runbook.caller_roles(), clock_timestamp())
    ON CONFLICT DO NOTHING;
END $$;

CREATE OR REPLACE FUNCTION runbook.remove_message(
  project_id bigint, run_id text, lease_token bigint, message_id bigint)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  UPDATE runbook.message SET payload = NULL WHERE id = message_id AND project = project_id;
END $$;
