

-- Dumped from database version 15.20 (Debian 15.20-0+deb12u1)
-- Dumped by pg_dump version 15.20 (Debian 15.20-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE SCHEMA runbook;

ALTER SCHEMA runbook OWNER TO postgres;

CREATE FUNCTION runbook.abandon_move(move_id text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.move VALUES (move_id, false) ON CONFLICT DO NOTHING;
  RETURN NOT (SELECT is_published FROM runbook.move WHERE id = move_id);
END $$;

ALTER FUNCTION runbook.abandon_move(move_id text) OWNER TO postgres;

CREATE FUNCTION runbook.admit_run(project_id bigint, run_id text, lease_token bigint, seen_admissions bigint, new_recipe bytea, new_file_name bytea, new_name bytea, new_created bigint, new_updated bigint, new_state bigint, new_exit bigint, new_head bigint, new_head_hash bytea, new_lock bytea, new_child_locks bytea[], new_once_for bytea, new_os_user bytea, new_started_by bytea) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.admit_run(project_id bigint, run_id text, lease_token bigint, seen_admissions bigint, new_recipe bytea, new_file_name bytea, new_name bytea, new_created bigint, new_updated bigint, new_state bigint, new_exit bigint, new_head bigint, new_head_hash bytea, new_lock bytea, new_child_locks bytea[], new_once_for bytea, new_os_user bytea, new_started_by bytea) OWNER TO postgres;

CREATE FUNCTION runbook.after_ms(milliseconds bigint) RETURNS timestamp with time zone
    LANGUAGE sql
    AS $$
  SELECT clock_timestamp() + milliseconds * interval '1 millisecond'
$$;

ALTER FUNCTION runbook.after_ms(milliseconds bigint) OWNER TO postgres;

CREATE FUNCTION runbook.append(project_id bigint, run_id text, lease_token bigint, old_head bigint, new_head_hash bytea, new_state bigint, new_exit bigint, numbers bigint[], steps bytea[], payloads bytea[], changes text, contents bytea[], checks_inbox boolean) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.append(project_id bigint, run_id text, lease_token bigint, old_head bigint, new_head_hash bytea, new_state bigint, new_exit bigint, numbers bigint[], steps bytea[], payloads bytea[], changes text, contents bytea[], checks_inbox boolean) OWNER TO postgres;

CREATE FUNCTION runbook.apply_changes(project_id bigint, run_id text, lease_token bigint, changes jsonb, contents bytea[]) RETURNS void
    LANGUAGE plpgsql
    AS $$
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

ALTER FUNCTION runbook.apply_changes(project_id bigint, run_id text, lease_token bigint, changes jsonb, contents bytea[]) OWNER TO postgres;

CREATE FUNCTION runbook.begin_rekey(project_id bigint, key_id text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  newest text;
BEGIN
  PERFORM runbook.begin_write('', 0);
  SELECT key_ids[cardinality(key_ids)] INTO newest FROM runbook.project WHERE id = project_id FOR UPDATE;
  IF newest IS DISTINCT FROM key_id THEN
    PERFORM runbook.fail('5010',
      format('the first key in RUNBOOK_STATE_KEY is %s, but the newest key of the project is %s', key_id, newest),
      'list the newest key first: RUNBOOK_STATE_KEY=NEW,OLD. To abandon that key, rotate to another new one');
  END IF;
END $$;

ALTER FUNCTION runbook.begin_rekey(project_id bigint, key_id text) OWNER TO postgres;

CREATE FUNCTION runbook.begin_staging(project_name text, staging_name text, run_ids text[], caller_keys text[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.begin_staging(project_name text, staging_name text, run_ids text[], caller_keys text[]) OWNER TO postgres;

CREATE FUNCTION runbook.begin_write(run_id text, lease_token bigint) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  IF current_setting('synchronous_commit') IN ('off', 'local') THEN
    PERFORM set_config('synchronous_commit', 'on', true);
  END IF;
  IF lease_token <> 0 THEN
    PERFORM FROM runbook.run_lease
      WHERE run = run_id AND token = lease_token AND owner IS NOT NULL FOR SHARE;
    IF NOT FOUND THEN
      PERFORM runbook.fail_stale(run_id);
    END IF;
  END IF;
END $$;

ALTER FUNCTION runbook.begin_write(run_id text, lease_token bigint) OWNER TO postgres;

CREATE FUNCTION runbook.caller_roles() RETURNS text[]
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT session_user::text || ARRAY(
    SELECT rolname::text FROM pg_catalog.pg_roles
    WHERE rolname <> session_user AND rolname !~ '^pg_'
      -- From PostgreSQL 16 on, MEMBER also holds for a role's creator, who may only administer it.
      AND pg_has_role(session_user, oid,
        CASE WHEN current_setting('server_version_num')::integer < 160000 THEN 'MEMBER' ELSE 'USAGE, SET' END)
    ORDER BY 1)
$$;

ALTER FUNCTION runbook.caller_roles() OWNER TO postgres;

CREATE FUNCTION runbook.check_merge(staging_id bigint, project_name text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.check_merge(staging_id bigint, project_name text) OWNER TO postgres;

CREATE FUNCTION runbook.delete_blobs(project_id bigint, stamp text, hashes text[]) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '2s'
    AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  LOCK TABLE runbook.blob IN SHARE ROW EXCLUSIVE MODE;
  IF runbook.idle_stamp(project_id) IS DISTINCT FROM stamp THEN
    RETURN false;
  END IF;
  DELETE FROM runbook.blob WHERE project = project_id AND hash = ANY (hashes);
  UPDATE runbook.pruned SET stage = 2 WHERE project = project_id AND stage < 2;
  RETURN true;
EXCEPTION WHEN lock_not_available THEN
  RETURN false;
END $$;

ALTER FUNCTION runbook.delete_blobs(project_id bigint, stamp text, hashes text[]) OWNER TO postgres;

CREATE FUNCTION runbook.delete_pruned_leases(project_id bigint) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  DELETE FROM runbook.run_lease WHERE run IN (
    SELECT l.run FROM runbook.run_lease l JOIN runbook.pruned p ON p.id = l.run
    WHERE p.project = project_id AND NOT runbook.is_held(l) FOR UPDATE OF l SKIP LOCKED)
$$;

ALTER FUNCTION runbook.delete_pruned_leases(project_id bigint) OWNER TO postgres;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE runbook.run (
    number bigint NOT NULL,
    project bigint NOT NULL,
    id text NOT NULL COLLATE pg_catalog."C",
    recipe bytea NOT NULL,
    file_name bytea NOT NULL,
    name bytea NOT NULL,
    created bigint NOT NULL,
    updated bigint NOT NULL,
    state integer NOT NULL,
    exit integer NOT NULL,
    head bigint NOT NULL,
    head_hash bytea NOT NULL,
    lock bytea NOT NULL,
    child_locks bytea[] NOT NULL,
    once_for bytea NOT NULL,
    role text NOT NULL,
    os_user bytea NOT NULL,
    started_by bytea NOT NULL,
    token bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='70');

ALTER TABLE runbook.run OWNER TO postgres;

CREATE FUNCTION runbook.delete_run(removed runbook.run) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  DELETE FROM runbook.run WHERE number = removed.number;
  DELETE FROM runbook.event_batch WHERE run = removed.number;
  DELETE FROM runbook.file WHERE run = removed.id;
  DELETE FROM runbook.file_part WHERE run = removed.id;
  DELETE FROM runbook.log_part WHERE run = removed.id;
  DELETE FROM runbook.lost_session WHERE run = removed.id;
  DELETE FROM runbook.lease WHERE name > convert_to('notified:' || removed.id || '-', 'UTF8')
    AND name < convert_to('notified:' || removed.id || '.', 'UTF8');
  DELETE FROM runbook.message WHERE project = removed.project AND inbox = removed.id AND payload IS NOT NULL;
END $$;

ALTER FUNCTION runbook.delete_run(removed runbook.run) OWNER TO postgres;

CREATE FUNCTION runbook.discard_staging(staging_id bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.discard_staging(staging_id bigint) OWNER TO postgres;

CREATE FUNCTION runbook.fail(code text, message text, hint text DEFAULT ''::text) RETURNS void
    LANGUAGE plpgsql
    AS $$
BEGIN
  RAISE EXCEPTION USING ERRCODE = 'R' || code, MESSAGE = message, HINT = hint;
END $$;

ALTER FUNCTION runbook.fail(code text, message text, hint text) OWNER TO postgres;

CREATE FUNCTION runbook.fail_stale(run_id text) RETURNS void
    LANGUAGE sql
    AS $$
  SELECT runbook.fail('5009', format('another process has taken over run %s', run_id))
$$;

ALTER FUNCTION runbook.fail_stale(run_id text) OWNER TO postgres;

CREATE FUNCTION runbook.forget_session(run_id text, lease_token bigint, lost_token bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  DELETE FROM runbook.lost_session WHERE run = run_id AND token = lost_token;
END $$;

ALTER FUNCTION runbook.forget_session(run_id text, lease_token bigint, lost_token bigint) OWNER TO postgres;

CREATE FUNCTION runbook.idle_stamp(project_id bigint) RETURNS text
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT (SELECT concat_ws('/', count(*), sum(head), sum(number)) FROM runbook.run WHERE project = project_id)
  WHERE NOT EXISTS (
    SELECT FROM runbook.run_lease l LEFT JOIN runbook.run r ON r.id = l.run
    WHERE l.owner IS NOT NULL AND runbook.is_held(l) AND coalesce(r.project, project_id) = project_id)
$$;

ALTER FUNCTION runbook.idle_stamp(project_id bigint) OWNER TO postgres;

CREATE TABLE runbook.run_lease (
    run text NOT NULL COLLATE pg_catalog."C",
    token bigint DEFAULT 0 NOT NULL,
    owner text,
    name bytea,
    host bytea,
    boot text,
    directory text,
    pid bigint,
    first_event bigint,
    expires timestamp with time zone,
    stop_by timestamp with time zone,
    is_closing boolean
);

ALTER TABLE runbook.run_lease OWNER TO postgres;

CREATE FUNCTION runbook.is_held(held runbook.run_lease) RETURNS boolean
    LANGUAGE sql
    AS $$
  SELECT held.owner IS NOT NULL AND greatest(held.expires, held.stop_by) > clock_timestamp()
$$;

ALTER FUNCTION runbook.is_held(held runbook.run_lease) OWNER TO postgres;

CREATE TABLE runbook.project (
    id bigint NOT NULL,
    name text NOT NULL,
    admissions bigint DEFAULT 0 NOT NULL,
    key_ids text[] DEFAULT '{}'::text[] NOT NULL
);

ALTER TABLE runbook.project OWNER TO postgres;

CREATE FUNCTION runbook.is_staging(p runbook.project) RETURNS boolean
    LANGUAGE sql
    AS $$
  SELECT starts_with(p.name, '.moving:')
$$;

ALTER FUNCTION runbook.is_staging(p runbook.project) OWNER TO postgres;

CREATE FUNCTION runbook.lock_staging(staging_id bigint) RETURNS runbook.project
    LANGUAGE plpgsql
    AS $$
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

ALTER FUNCTION runbook.lock_staging(staging_id bigint) OWNER TO postgres;

CREATE FUNCTION runbook.may_create_project(project_name text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.may_create_project(project_name text) OWNER TO postgres;

CREATE FUNCTION runbook.open_project(project_name text, creates boolean, caller_keys text[]) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.open_project(project_name text, creates boolean, caller_keys text[]) OWNER TO postgres;

CREATE FUNCTION runbook.prune_runs(project_id bigint, run_ids text[], heads bigint[], origins bytea[], pruned_at bigint) RETURNS text[]
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  held runbook.run_lease;
  r runbook.run;
BEGIN
  PERFORM runbook.begin_write('', 0);
  FOR i IN 1..cardinality(run_ids) LOOP
    INSERT INTO runbook.run_lease (run) VALUES (run_ids[i]) ON CONFLICT DO NOTHING;
    SELECT * INTO held FROM runbook.run_lease WHERE run = run_ids[i] FOR UPDATE;
    CONTINUE WHEN runbook.is_held(held);
    SELECT * INTO r FROM runbook.run
      WHERE id = run_ids[i] AND project = project_id AND head = heads[i] FOR UPDATE;
    CONTINUE WHEN NOT FOUND;
    UPDATE runbook.run_lease SET owner = NULL WHERE run = r.id;
    INSERT INTO runbook.pruned VALUES (r.id, r.project, r.number, r.recipe, r.created, r.updated,
      r.state, r.exit, r.once_for, origins[i], pruned_at, 0);
    PERFORM runbook.delete_run(r);
  END LOOP;
  RETURN ARRAY(SELECT id FROM runbook.pruned WHERE id = ANY (run_ids) AND project = project_id);
END $$;

ALTER FUNCTION runbook.prune_runs(project_id bigint, run_ids text[], heads bigint[], origins bytea[], pruned_at bigint) OWNER TO postgres;

CREATE FUNCTION runbook.publish_if_unchanged(move_id text, staging_id bigint, project_name text, changes text, contents bytea[], seen_admissions bigint) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.publish_if_unchanged(move_id text, staging_id bigint, project_name text, changes text, contents bytea[], seen_admissions bigint) OWNER TO postgres;

CREATE FUNCTION runbook.put_message(project_id bigint, run_id text, lease_token bigint, inbox_name text, request_id text, content bytea) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  DELETE FROM runbook.message WHERE id IN (SELECT id FROM runbook.message
    WHERE payload IS NULL AND time < clock_timestamp() - interval '1 hour' FOR UPDATE SKIP LOCKED);
  INSERT INTO runbook.message (project, inbox, request, payload, roles, time)
    VALUES (project_id, inbox_name, request_id, content, runbook.caller_roles(), clock_timestamp())
    ON CONFLICT DO NOTHING;
END $$;

ALTER FUNCTION runbook.put_message(project_id bigint, run_id text, lease_token bigint, inbox_name text, request_id text, content bytea) OWNER TO postgres;

CREATE FUNCTION runbook.put_tick(project_id bigint, new_job text, new_schedule text, new_recipe bytea, new_once_for bytea, new_time bigint, new_state text, new_reason bytea, new_blocked_by text, new_deadline bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.tick VALUES (project_id, new_job, new_schedule, new_recipe, new_once_for,
      new_time, new_state, new_reason, new_blocked_by, new_deadline)
    ON CONFLICT (project, job, once_for) DO UPDATE
    SET state = new_state, reason = new_reason, blocked_by = new_blocked_by, deadline = new_deadline;
  DELETE FROM runbook.tick WHERE project = project_id AND job = new_job AND once_for IN (
    SELECT t.once_for FROM runbook.tick t WHERE t.project = project_id AND t.job = new_job
    ORDER BY t.time DESC OFFSET 1000);
END $$;

ALTER FUNCTION runbook.put_tick(project_id bigint, new_job text, new_schedule text, new_recipe bytea, new_once_for bytea, new_time bigint, new_state text, new_reason bytea, new_blocked_by text, new_deadline bigint) OWNER TO postgres;

CREATE FUNCTION runbook.rekey_file_part(project_id bigint, key_id text, run_id text, file_name bytea, part_start bigint, old_hash text, new_data bytea) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT runbook.begin_rekey(project_id, key_id);
  UPDATE runbook.file SET digest = '' WHERE run = run_id AND name = file_name;
  UPDATE runbook.file_part SET data = new_data
    WHERE run = run_id AND name = file_name AND start = part_start AND sha256(data) = decode(old_hash, 'hex');
$$;

ALTER FUNCTION runbook.rekey_file_part(project_id bigint, key_id text, run_id text, file_name bytea, part_start bigint, old_hash text, new_data bytea) OWNER TO postgres;

CREATE FUNCTION runbook.rekey_intent(project_id bigint, key_id text, run_id text, account_name bytea, nonce_number bigint, old_intent bytea, new_intent bytea) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT runbook.begin_rekey(project_id, key_id);
  UPDATE runbook.intent SET intent = new_intent WHERE run = run_id AND intent = old_intent;
  UPDATE runbook.nonce SET intent = new_intent
    WHERE account = account_name AND nonce = nonce_number AND run = run_id AND intent = old_intent;
$$;

ALTER FUNCTION runbook.rekey_intent(project_id bigint, key_id text, run_id text, account_name bytea, nonce_number bigint, old_intent bytea, new_intent bytea) OWNER TO postgres;

CREATE FUNCTION runbook.release_lease(run_id text, lease_token bigint, lease_name bytea, old_holder text, old_token bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  UPDATE runbook.lease SET holder = '', expires = 'epoch'
    WHERE name = lease_name AND holder = old_holder AND token = old_token;
END $$;

ALTER FUNCTION runbook.release_lease(run_id text, lease_token bigint, lease_name bytea, old_holder text, old_token bigint) OWNER TO postgres;

CREATE FUNCTION runbook.release_run(run_id text, lease_token bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  UPDATE runbook.run_lease SET owner = NULL WHERE run = run_id AND token = lease_token;
  IF FOUND THEN  -- other runs need not wait for the named leases of a killed engine to expire
    UPDATE runbook.lease SET holder = '', expires = 'epoch' WHERE holder = run_id;
  END IF;
  UPDATE runbook.run SET token = 0 WHERE id = run_id AND token = lease_token;
  DELETE FROM runbook.lost_session WHERE run = run_id AND token = lease_token;
END $$;

ALTER FUNCTION runbook.release_run(run_id text, lease_token bigint) OWNER TO postgres;

CREATE FUNCTION runbook.remove_message(project_id bigint, run_id text, lease_token bigint, message_id bigint) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  UPDATE runbook.message SET payload = NULL WHERE id = message_id AND project = project_id;
END $$;

ALTER FUNCTION runbook.remove_message(project_id bigint, run_id text, lease_token bigint, message_id bigint) OWNER TO postgres;

CREATE FUNCTION runbook.renew_run(run_id text, lease_token bigint, duration bigint, stop_after bigint, by_reaper boolean) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  UPDATE runbook.run_lease SET expires = runbook.after_ms(duration),
    stop_by = greatest(stop_by, runbook.after_ms(stop_after)), is_closing = is_closing OR by_reaper
    WHERE run = run_id AND token = lease_token AND owner IS NOT NULL;
  IF NOT FOUND THEN
    PERFORM runbook.fail_stale(run_id);
  END IF;
END $$;

ALTER FUNCTION runbook.renew_run(run_id text, lease_token bigint, duration bigint, stop_after bigint, by_reaper boolean) OWNER TO postgres;

CREATE FUNCTION runbook.replace_key(project_name text, key_id text) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.retired_key SELECT id, unnest(array_remove(key_ids, key_id))
    FROM runbook.project WHERE name = project_name ON CONFLICT DO NOTHING;
  UPDATE runbook.project SET key_ids = ARRAY[key_id] WHERE name = project_name;
END $$;

ALTER FUNCTION runbook.replace_key(project_name text, key_id text) OWNER TO postgres;

CREATE FUNCTION runbook.retire_key(project_id bigint, key_id text, old_key_id text, stamp text) RETURNS boolean
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '200ms'
    AS $$
BEGIN
  PERFORM runbook.begin_rekey(project_id, key_id);
  LOCK TABLE runbook.run_lease IN SHARE MODE;
  IF runbook.write_stamp(project_id) IS DISTINCT FROM stamp THEN
    RETURN false;
  END IF;
  UPDATE runbook.project SET key_ids = array_remove(key_ids, old_key_id) WHERE id = project_id;
  INSERT INTO runbook.retired_key VALUES (project_id, old_key_id) ON CONFLICT DO NOTHING;
  RETURN true;
EXCEPTION WHEN lock_not_available THEN
  RETURN false;
END $$;

ALTER FUNCTION runbook.retire_key(project_id bigint, key_id text, old_key_id text, stamp text) OWNER TO postgres;

CREATE FUNCTION runbook.stage_rows(staging_id bigint, call_number bigint, run_id text, changes text, contents bytea[]) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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

ALTER FUNCTION runbook.stage_rows(staging_id bigint, call_number bigint, run_id text, changes text, contents bytea[]) OWNER TO postgres;

CREATE FUNCTION runbook.take_lease(run_id text, lease_token bigint, lease_name bytea, new_holder text, duration bigint) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  taken bigint;
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  INSERT INTO runbook.lease AS l VALUES (lease_name, new_holder, 1, runbook.after_ms(duration))
    ON CONFLICT (name) DO UPDATE SET holder = new_holder, expires = runbook.after_ms(duration),
      token = l.token + (l.holder <> new_holder OR l.expires <= clock_timestamp())::integer
    WHERE l.holder = new_holder OR l.expires <= clock_timestamp()
    RETURNING token INTO taken;
  RETURN taken;
END $$;

ALTER FUNCTION runbook.take_lease(run_id text, lease_token bigint, lease_name bytea, new_holder text, duration bigint) OWNER TO postgres;

CREATE FUNCTION runbook.take_run(run_id text, new_owner text, new_name bytea, new_host bytea, new_boot text, new_directory text, new_pid bigint, duration bigint, stop_after bigint, caller_format bigint DEFAULT 1) RETURNS bigint
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
DECLARE
  held runbook.run_lease;
  last_event bigint;
BEGIN
  PERFORM runbook.begin_write(run_id, 0);
  INSERT INTO runbook.run_lease (run) VALUES (run_id) ON CONFLICT DO NOTHING;
  IF caller_format < (SELECT max(format) FROM runbook.version) THEN
    PERFORM runbook.fail('5003', 'the database has just been migrated for a newer version of runbook',
      'upgrade runbook, then repeat the command');
  END IF;
  SELECT * INTO STRICT held FROM runbook.run_lease WHERE run = run_id FOR UPDATE;
  IF held.owner = new_owner THEN  -- a retry
    PERFORM runbook.renew_run(run_id, held.token, duration, stop_after, false);
    RETURN held.token;
  END IF;
  IF held.owner IS NOT NULL AND held.expires > clock_timestamp()
      AND (held.boot, held.directory) <> (new_boot, new_directory) THEN
    RETURN 0;
  END IF;
  UPDATE runbook.run SET token = held.token + 1 WHERE id = run_id RETURNING head INTO last_event;
  IF held.owner IS NOT NULL AND last_event >= held.first_event THEN
    INSERT INTO runbook.lost_session VALUES (run_id, held.token, held.host, held.boot,
      held.directory, held.pid, held.first_event, last_event, held.stop_by);
  END IF;
  UPDATE runbook.run_lease SET token = held.token + 1, owner = new_owner, name = new_name,
    host = new_host, boot = new_boot, directory = new_directory, pid = new_pid,
    first_event = coalesce(last_event, 0) + 1,
    expires = runbook.after_ms(duration), stop_by = runbook.after_ms(stop_after), is_closing = false
    WHERE run = run_id;
  RETURN held.token + 1;
END $$;

ALTER FUNCTION runbook.take_run(run_id text, new_owner text, new_name bytea, new_host bytea, new_boot text, new_directory text, new_pid bigint, duration bigint, stop_after bigint, caller_format bigint) OWNER TO postgres;

CREATE FUNCTION runbook.write_changes(project_id bigint, run_id text, lease_token bigint, changes text, contents bytea[]) RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
BEGIN
  PERFORM runbook.begin_write(run_id, lease_token);
  PERFORM runbook.apply_changes(project_id, run_id, lease_token, changes::jsonb, contents);
END $$;

ALTER FUNCTION runbook.write_changes(project_id bigint, run_id text, lease_token bigint, changes text, contents bytea[]) OWNER TO postgres;

CREATE FUNCTION runbook.write_stamp(project_id bigint) RETURNS text
    LANGUAGE sql STABLE SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  SELECT runbook.idle_stamp(project_id) || '/' || coalesce(sum(l.token), 0)
  FROM runbook.run_lease l JOIN runbook.run r ON r.id = l.run WHERE r.project = project_id
$$;

ALTER FUNCTION runbook.write_stamp(project_id bigint) OWNER TO postgres;

CREATE TABLE runbook.blob (
    project bigint NOT NULL,
    hash text NOT NULL COLLATE pg_catalog."C",
    content bytea NOT NULL
);

ALTER TABLE runbook.blob OWNER TO postgres;

CREATE TABLE runbook.event_batch (
    run bigint NOT NULL,
    last_sequence bigint NOT NULL,
    numbers bigint[] NOT NULL,
    steps bytea[] NOT NULL,
    payloads bytea[] NOT NULL
)
WITH (toast_tuple_target='8160');
ALTER TABLE ONLY runbook.event_batch ALTER COLUMN numbers SET STORAGE EXTERNAL;
ALTER TABLE ONLY runbook.event_batch ALTER COLUMN steps SET STORAGE EXTERNAL;
ALTER TABLE ONLY runbook.event_batch ALTER COLUMN payloads SET STORAGE EXTERNAL;

ALTER TABLE runbook.event_batch OWNER TO postgres;

CREATE VIEW runbook.event AS
 SELECT b.run,
    loaded.n[((e.i * 8) - 7)] AS sequence,
    loaded.n[((e.i * 8) - 6)] AS "time",
    loaded.n[((e.i * 8) - 5)] AS type,
    loaded.n[((e.i * 8) - 4)] AS state,
    loaded.n[((e.i * 8) - 3)] AS kind,
    loaded.n[((e.i * 8) - 2)] AS attempt,
    loaded.n[((e.i * 8) - 1)] AS body,
    loaded.n[(e.i * 8)] AS link,
    e.step,
    e.payload
   FROM runbook.event_batch b,
    LATERAL ( SELECT (b.numbers || '{}'::bigint[]) AS n
         OFFSET 0) loaded,
    LATERAL UNNEST(b.steps, b.payloads) WITH ORDINALITY e(step, payload, i);

ALTER TABLE runbook.event OWNER TO postgres;

CREATE TABLE runbook.file (
    run text NOT NULL COLLATE pg_catalog."C",
    name bytea NOT NULL,
    token bigint NOT NULL,
    kind integer NOT NULL,
    mode integer NOT NULL,
    size bigint NOT NULL,
    digest text NOT NULL,
    is_encrypted boolean NOT NULL
);

ALTER TABLE runbook.file OWNER TO postgres;

CREATE TABLE runbook.file_part (
    run text NOT NULL COLLATE pg_catalog."C",
    name bytea NOT NULL,
    start bigint NOT NULL,
    data bytea NOT NULL
);

ALTER TABLE runbook.file_part OWNER TO postgres;

CREATE TABLE runbook.intent (
    run text NOT NULL COLLATE pg_catalog."C",
    call bigint NOT NULL,
    project bigint NOT NULL,
    step bytea NOT NULL,
    primitive bytea NOT NULL,
    resource bytea NOT NULL,
    intent bytea NOT NULL
);

ALTER TABLE runbook.intent OWNER TO postgres;

CREATE VIEW runbook.journal AS
 SELECT p.name AS project,
    r.id AS run,
    e.sequence,
    to_timestamp((((e."time")::numeric / 1000.0))::double precision) AS "time",
    e.type,
    e.state,
    e.kind,
    e.attempt,
    convert_from(e.step, 'UTF8'::name) AS step,
    convert_from(e.payload, 'UTF8'::name) AS payload
   FROM ((runbook.event e
     JOIN runbook.run r ON ((r.number = e.run)))
     JOIN runbook.project p ON ((p.id = r.project)));

ALTER TABLE runbook.journal OWNER TO postgres;

CREATE TABLE runbook.lease (
    name bytea NOT NULL,
    holder text NOT NULL,
    token bigint NOT NULL,
    expires timestamp with time zone NOT NULL
);

ALTER TABLE runbook.lease OWNER TO postgres;

CREATE TABLE runbook.log_part (
    run text NOT NULL COLLATE pg_catalog."C",
    name bytea NOT NULL,
    start bigint NOT NULL,
    id bigint NOT NULL,
    data bytea NOT NULL
);

ALTER TABLE runbook.log_part OWNER TO postgres;

ALTER TABLE runbook.log_part ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME runbook.log_part_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE runbook.lost_session (
    run text NOT NULL COLLATE pg_catalog."C",
    token bigint NOT NULL,
    host bytea NOT NULL,
    boot text NOT NULL,
    directory text NOT NULL,
    pid bigint NOT NULL,
    first_event bigint NOT NULL,
    last_event bigint NOT NULL,
    stop_by timestamp with time zone NOT NULL
);

ALTER TABLE runbook.lost_session OWNER TO postgres;

CREATE TABLE runbook.message (
    id bigint NOT NULL,
    project bigint NOT NULL,
    inbox text NOT NULL,
    request text NOT NULL,
    payload bytea,
    roles text[] NOT NULL,
    "time" timestamp with time zone NOT NULL
);

ALTER TABLE runbook.message OWNER TO postgres;

ALTER TABLE runbook.message ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME runbook.message_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE runbook.move (
    id text NOT NULL,
    is_published boolean NOT NULL
);

ALTER TABLE runbook.move OWNER TO postgres;

CREATE TABLE runbook.nonce (
    account bytea NOT NULL,
    nonce bigint NOT NULL,
    run text NOT NULL COLLATE pg_catalog."C",
    call bigint NOT NULL,
    state integer NOT NULL,
    step bytea NOT NULL,
    intent bytea NOT NULL
);

ALTER TABLE runbook.nonce OWNER TO postgres;

ALTER TABLE runbook.project ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME runbook.project_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE runbook.pruned (
    id text NOT NULL COLLATE pg_catalog."C",
    project bigint NOT NULL,
    number bigint NOT NULL,
    recipe bytea NOT NULL,
    created bigint NOT NULL,
    updated bigint NOT NULL,
    state integer NOT NULL,
    exit integer NOT NULL,
    once_for bytea NOT NULL,
    origin bytea NOT NULL,
    "time" bigint NOT NULL,
    stage integer NOT NULL
);

ALTER TABLE runbook.pruned OWNER TO postgres;

CREATE TABLE runbook.retired_key (
    project bigint NOT NULL,
    id text NOT NULL
);

ALTER TABLE runbook.retired_key OWNER TO postgres;

ALTER TABLE runbook.run ALTER COLUMN number ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME runbook.run_number_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE runbook.state (
    id bigint NOT NULL,
    project bigint NOT NULL,
    key bytea NOT NULL,
    value bytea NOT NULL,
    run text NOT NULL,
    step bytea NOT NULL,
    "time" bigint NOT NULL
);

ALTER TABLE runbook.state OWNER TO postgres;

ALTER TABLE runbook.state ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME runbook.state_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE runbook.tick (
    project bigint NOT NULL,
    job text NOT NULL,
    schedule text NOT NULL,
    recipe bytea NOT NULL,
    once_for bytea NOT NULL,
    "time" bigint NOT NULL,
    state text NOT NULL,
    reason bytea NOT NULL,
    blocked_by text NOT NULL,
    deadline bigint NOT NULL
);

ALTER TABLE runbook.tick OWNER TO postgres;

CREATE TABLE runbook.version (
    format integer NOT NULL
);

ALTER TABLE runbook.version OWNER TO postgres;

COPY runbook.blob (project, hash, content) FROM stdin;
1	afaae8ed3e7f77304b4e2998fb22353e78919bfeb2aabe2dbc7b38aeed297d56	\\x2d2d2054686520726563697065206f6620746865207265636f726465642072756e732e2049742075736573206f6e6c7920666561747572657320746861742065766572792072656c65617365642076657273696f6e206861732e0a0a6c6f63616c206673203d207265717569726520276673270a6c6f63616c2070726f63657373203d2072657175697265202770726f63657373270a6c6f63616c207374617465203d207265717569726520277374617465270a0a6c6f63616c2070203d20726563697065207b20706172616d73203d207b206e616d65203d20706172616d2e737472696e67207b7d2c20746f6b656e203d20706172616d2e736563726574207b20656e76203d2027544f4b454e27207d207d207d0a6c6f63616c206c6564676572203d20702e6e616d65202e2e20272e6c6564676572270a0a2d2d205468652067656e657261746f722073657473204641494c5f4154206f722048414e475f415420746f20696e7465727275707420612072756e2e0a6c6f63616c20454646454354203d205b5b0a5b202224312220213d2022244641494c5f415422205d207c7c206578697420310a6563686f2022243122203e3e222430220a6563686f2022646964202431220a5b202224312220213d20222448414e475f415422205d207c7c206578656320736c656570203630305d5d0a0a6c6f63616c2066756e6374696f6e20656666656374286e616d65290a202072657475726e2070726f636573732e72756e207b20277368272c20272d63272c204546464543542c206c65646765722c206e616d65207d2e7374646f75740a656e640a0a66696e616c6c792866756e6374696f6e2829206566666563742027636c65616e2075702720656e64290a0a6c6f63616c206163636f756e74203d20737465702827637265617465206163636f756e74272c2066756e6374696f6e28290a202073746174652e70757428702e6e616d652c20277374617274656427290a202072657475726e2070726f636573732e72756e207b0a20202020277368272c20272d63272c205b5b6563686f206163636f756e74203e3e222430223b207072696e746620277b226964223a20372c202270617373776f7264223a202267656e6572617465642d2573227d272070617373776f72645d5d2c206c65646765722c0a202020206465636f6465203d20276a736f6e272c206b656570203d207b2070617373776f7264203d20272f70617373776f726427207d2c0a20207d2e76616c75650a656e64290a0a6c6f63616c20696e7374616c6c6564203d20656163682827696e7374616c6c272c207b202777656231272c202777656232272c20277765623327207d2c207b206a6f6273203d2031207d2c20656666656374290a0a6c6f63616c206d69677261746564203d207374657028276d696772617465272c2066756e6374696f6e28290a20206c6f63616c206261636b7570203d2065666665637420276261636b207570270a202065666665637420276d696772617465270a202072657475726e206261636b75700a656e64290a0a737465702827706179272c207b0a202070726f6265203d2066756e6374696f6e28292072657475726e2066732e72656164286c6564676572293a66696e6420277061792720616e64206f7574636f6d652e646f6e652829206f72206f7574636f6d652e6e6f745f646f6e65282920656e642c0a7d2c2066756e6374696f6e28292065666665637420277061792720656e64290a0a6761746520277075626c697368270a0a7374657028276c6f6720696e272c2066756e6374696f6e28290a202070726f636573732e72756e207b0a20202020277368272c20272d63272c20276563686f20222450415353574f524420244b455922207c20746565202d612022243022272c206c65646765722c20656e76203d207b2050415353574f5244203d206163636f756e742e70617373776f72642c204b4559203d20702e746f6b656e207d2c0a20207d0a202073746174652e70757428702e6e616d652c20277075626c697368656427290a656e64290a0a6f7574707574207b206163636f756e74203d206163636f756e742e69642c20696e7374616c6c6564203d20696e7374616c6c65642c206d69677261746564203d206d69677261746564207d0a
\.

COPY runbook.event_batch (run, last_sequence, numbers, steps, payloads) FROM stdin;
1	1	{1,1799184006564,1,0,0,0,0,-1486922932888477071}	{"\\\\x"}	{"\\\\x7b22726563697065223a2266696e69736865642e6c7561222c226e616d65223a2266696e6973686564222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a2266696e6973686564222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2264656365663761643232386362303435227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d"}
1	3	{2,1799184006571,2,0,0,0,0,-5716554671133419319,3,1799184006571,15,0,0,0,0,-5141261187009909414}	{"\\\\x","\\\\x"}	{"\\\\x7b22706964223a31383130322c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b227075626c697368223a22617070726f7665227d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a2266696e69736865642e6c7561202d70206e616d653d66696e6973686564227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
1	5	{4,1799184006592,15,0,0,0,0,-9171949342897451693,5,1799184006593,6,0,1,1,3373529594116069271,7518759440793195955}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a2266696e69736865642e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a2266696e69736865642e6c75613a3233227d"}
1	6	{6,1799184006594,21,0,0,1,0,-2422798779846383770}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a2266696e6973686564222c2276616c7565223a2273746172746564227d"}
1	8	{7,1799184006606,15,0,0,1,0,-7465680595288902733,8,1799184006606,12,0,0,1,0,8508875962184545313}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d31373230666435632d323130652d346265362d626436372d316534393263383638336238222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223339346534643533623735623762613462646439656363643865646232663863222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c2266696e69736865642e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f7264272066696e69736865642e6c6564676572227d"}
1	12	{9,1799184006624,15,0,0,0,0,-9024078942285463554,10,1799184006625,14,0,0,1,0,-2163677889399245386,11,1799184006625,15,0,0,0,0,7960446821138604579,12,1799184006625,7,2,0,1,0,2463894581222172451}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2230646463353766623262656530633365222c2276616c7565223a7b2270617373776f7264223a2235353331333636393330636436303166227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a392c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d353232613564346532666233353364665c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
1	14	{13,1799184006633,6,0,2,1,1992668948743511745,9068603696356923786,14,1799184006633,12,0,0,1,0,5088591339581537368}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a2266696e69736865642e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226462303832643238643262663438316235323438623133363631363039353931222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c65646765722077656231227d"}
1	19	{15,1799184006644,14,0,0,1,0,-5334383703539479648,16,1799184006644,15,0,0,0,0,-5360775600436441876,17,1799184006644,7,2,0,1,0,279237512249064271,18,1799184006644,6,0,2,1,1992668948743511745,8830080607795165635,19,1799184006644,12,0,0,1,0,-7033713666313546532}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a372c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a2266696e69736865642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223835623966653630613139323438643334633635643462643335626530396235222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c65646765722077656232227d"}
1	23	{20,1799184006657,14,0,0,1,0,-551586854928661075,21,1799184006657,7,2,0,1,0,-2051044266567810262,22,1799184006657,6,0,2,1,1992668948743511745,1569885089836243811,23,1799184006657,12,0,0,1,0,-8599979830151846943}	{"\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a31392c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a2264696420776562325c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562325c6e22","\\\\x7b2273697465223a2266696e69736865642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223064633937326637666365376230623934656434383364653230373738393262222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c2277656233225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c65646765722077656233227d"}
1	24	{24,1799184006662,14,0,0,1,0,-2995121033044591448}	{"\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a32332c22726573756c74223a7b22636f6465223a302c226d73223a342c22737464657272223a22222c227374646f7574223a2264696420776562335c6e222c2276616c7565223a6e756c6c7d7d"}
1	27	{25,1799184006662,7,2,0,1,0,1895589742538113267,26,1799184006662,6,0,1,1,6100937632698391980,299347789531890781,27,1799184006662,12,0,0,1,0,-993742450371644171}	{"\\\\x696e7374616c6c2f77656233","\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x2264696420776562335c6e22","\\\\x7b2273697465223a2266696e69736865642e6c75613a3333227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223633653631646234323662643138643562613865303930656536313266616661222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c226261636b207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c656467657220276261636b20757027227d"}
1	29	{28,1799184006664,14,0,0,1,0,4471714096971488503,29,1799184006664,12,0,0,1,0,-4851753799184525348}	{"\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32372c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964206261636b2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226639633235333564373932393731373537613965666562393939383234343435222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c226d696772617465225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c6564676572206d696772617465227d"}
1	34	{30,1799184006669,14,0,0,1,0,-1716629313830992606,31,1799184006669,15,0,0,0,0,9193495010020717698,32,1799184006669,7,2,0,1,0,-5152160767020308043,33,1799184006669,6,0,1,1,1654542450048587029,7199659475537830482,34,1799184006669,12,0,0,1,0,5524340212052911529}	{"\\\\x6d696772617465","\\\\x","\\\\x6d696772617465","\\\\x706179","\\\\x706179"}	{"\\\\x7b2263616c6c223a32392c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964206d6967726174655c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203331222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227361766573223a747275652c227365766572616c223a747275657d7d","\\\\x22646964206261636b2075705c6e22","\\\\x7b2273697465223a2266696e69736865642e6c75613a3431227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223235353962343461623438643239633462633235643066396562623665636337222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c22706179225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c656467657220706179227d"}
1	44	{35,1799184006670,14,0,0,1,0,1318452455940695333,36,1799184006670,15,0,0,0,0,-5997485182621668521,37,1799184006670,7,2,0,1,0,7032178340679097312,38,1799184006670,6,0,5,1,0,4816883834589223446,39,1799184006670,16,0,0,1,0,-8409726020885258970,40,1799184006670,9,0,0,1,0,7418626180215637582,41,1799184006671,17,0,0,1,0,-4588610404176164946,42,1799184006671,7,2,0,1,0,-3122755462452568933,43,1799184006671,6,0,1,1,8481795721207602977,9124255730343699993,44,1799184006671,12,0,0,1,0,-2031207442062267878}	{"\\\\x706179","\\\\x","\\\\x706179","\\\\x7075626c697368","\\\\x7075626c697368","\\\\x7075626c697368","\\\\x7075626c697368","\\\\x7075626c697368","\\\\x6c6f6720696e","\\\\x6c6f6720696e"}	{"\\\\x7b2263616c6c223a33342c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964207061795c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203336222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x6e756c6c","\\\\x7b2273697465223a2266696e69736865642e6c75613a3433227d","\\\\x7b22646967657374223a223330376664643863643062343761643833636535613331626262643432636365227d","\\\\x7b22776879223a22616e20617070726f76616c227d","\\\\x7b2276657264696374223a22617070726f766564222c226163746f72223a22726f6f74406578616d706c65222c22726f6c65223a22616c696365227d","\\\\x7b226174223a22323032372d30312d30355432313a32303a30362e3637315a222c226279223a22726f6f74406578616d706c65222c22636f6d6d656e74223a22227d","\\\\x7b2273697465223a2266696e69736865642e6c75613a3435227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226464633639666435656462323637393036653436626239343032383965373231222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f205c222450415353574f524420244b45595c22207c20746565202d61205c2224305c22222c2266696e69736865642e6c6564676572225d2c22636865636b223a747275652c22656e76223a7b224b4559223a7b2224736563726574223a22746f6b656e227d2c2250415353574f5244223a7b2224736563726574223a2270617373776f7264227d7d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a224b45593de280a62050415353574f52443de280a6207368202d6320276563686f205c222450415353574f524420244b45595c22207c20746565202d61205c2224305c22272066696e69736865642e6c6564676572227d"}
1	45	{45,1799184006684,14,0,0,1,0,8602863398481106676}	{"\\\\x6c6f6720696e"}	{"\\\\x7b2263616c6c223a34342c22726573756c74223a7b22636f6465223a302c226d73223a372c22737464657272223a22222c227374646f7574223a2272627365637265742d353232613564346532666233353364662072627365637265742d316631363939323465666262336565365c6e222c2276616c7565223a6e756c6c7d7d"}
1	51	{46,1799184006684,21,0,0,1,0,-1931708429033838201,47,1799184006684,15,0,0,0,0,-2597231335584782073,48,1799184006684,7,2,0,1,0,-3326760201495781373,49,1799184006684,22,0,0,0,0,603050053040829798,50,1799184006684,6,0,8,1,0,-3462676926302547656,51,1799184006685,12,0,0,1,0,3495010825470816013}	{"\\\\x6c6f6720696e","\\\\x","\\\\x6c6f6720696e","\\\\x","\\\\x66696e616c6c792f31","\\\\x66696e616c6c792f31"}	{"\\\\x7b226b6579223a2266696e6973686564222c2276616c7565223a227075626c6973686564227d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203437222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c2273656372657473223a5b22746f6b656e225d2c227365766572616c223a747275657d7d","\\\\x6e756c6c","\\\\x7b2276616c756573223a7b226163636f756e74223a372c22696e7374616c6c6564223a7b2277656231223a2264696420776562315c6e222c2277656232223a2264696420776562325c6e222c2277656233223a2264696420776562335c6e227d2c226d69677261746564223a22646964206261636b2075705c6e227d7d","\\\\x","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226262313931363235353437386537633862323062343763326431303239646130222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2266696e69736865642e6c6564676572222c22636c65616e207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272066696e69736865642e6c65646765722027636c65616e20757027227d"}
1	54	{52,1799184006689,14,0,0,1,0,4628905215954823966,53,1799184006689,15,0,0,0,0,-8684486314989518930,54,1799184006689,7,2,0,1,0,3283910471809390048}	{"\\\\x66696e616c6c792f31","\\\\x","\\\\x66696e616c6c792f31"}	{"\\\\x7b2263616c6c223a35312c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a2264696420636c65616e2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203533222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x6e756c6c"}
1	56	{55,1799184006690,3,7,0,0,0,-8752534368336727582,56,1799184006690,4,7,0,0,0,-3457714135904670941}	{"\\\\x","\\\\x"}	{"\\\\x","\\\\x"}
2	3	{1,1799184007036,1,0,0,0,0,-6642468293440951052,2,1799184007036,2,0,0,0,0,-5935680886864923090,3,1799184007036,15,0,0,0,0,1643333497484631061}	{"\\\\x","\\\\x","\\\\x"}	{"\\\\x7b22726563697065223a226661696c65642e6c7561222c226e616d65223a226661696c6564222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a226661696c6564222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2230393339326630636565623332613833227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d","\\\\x7b22706964223a31383139302c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b7d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a226661696c65642e6c7561202d70206e616d653d6661696c6564227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
2	5	{4,1799184007066,15,0,0,0,0,-5592792214573257338,5,1799184007067,6,0,1,1,3373529594116069271,-7483465361733060548}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a226661696c65642e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a226661696c65642e6c75613a3233227d"}
2	6	{6,1799184007068,21,0,0,1,0,-8828938488048462575}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a226661696c6564222c2276616c7565223a2273746172746564227d"}
2	8	{7,1799184007083,15,0,0,1,0,-2025121776386983187,8,1799184007083,12,0,0,1,0,-3806490773762721919}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d32333661313837372d306439322d346337322d616261322d636566633837353233666537222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223461346664663163393035323738656666373235346261623132623739303133222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c226661696c65642e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f726427206661696c65642e6c6564676572227d"}
2	12	{9,1799184007100,15,0,0,0,0,5592778747025957918,10,1799184007100,14,0,0,1,0,-4959092124602610217,11,1799184007100,15,0,0,0,0,2921402919571417988,12,1799184007100,7,2,0,1,0,-4777099768990926254}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2263303366356634663039393762613562222c2276616c7565223a7b2270617373776f7264223a2231343238643839623630396535623339227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d333335323439363961373966393836625c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
2	14	{13,1799184007102,6,0,2,1,1992668948743511745,-8206589530144690762,14,1799184007102,12,0,0,1,0,-4902862027000363487}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a226661696c65642e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223730366166666237313665623137303939626438383435313935303337623463222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65642e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c65646765722077656231227d"}
2	19	{15,1799184007105,14,0,0,1,0,-9095980109114819749,16,1799184007105,15,0,0,0,0,-6518678734488959419,17,1799184007105,7,2,0,1,0,-4975277018362701727,18,1799184007105,6,0,2,1,1992668948743511745,-2928653495922695496,19,1799184007105,12,0,0,1,0,-2957680706456058709}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a226661696c65642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226235613335656137623231336233363238343866656538356634396661373737222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65642e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c65646765722077656232227d"}
2	23	{20,1799184007115,14,0,0,1,0,-1742241012851261615,21,1799184007115,7,2,0,1,0,-5778708547612582428,22,1799184007115,6,0,2,1,1992668948743511745,894183302151838786,23,1799184007115,12,0,0,1,0,-57802479459761821}	{"\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a31392c22726573756c74223a7b22636f6465223a302c226d73223a322c22737464657272223a22222c227374646f7574223a2264696420776562325c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562325c6e22","\\\\x7b2273697465223a226661696c65642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226266313061623364386333336534346530366436623033383038303834636564222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65642e6c6564676572222c2277656233225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c65646765722077656233227d"}
2	27	{24,1799184007124,14,0,0,1,0,8117075384573944597,25,1799184007124,7,2,0,1,0,2801110177599614362,26,1799184007124,6,0,1,1,6100937632698391980,5035006211987424131,27,1799184007124,12,0,0,1,0,-7434091560561801954}	{"\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233","\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32332c22726573756c74223a7b22636f6465223a302c226d73223a382c22737464657272223a22222c227374646f7574223a2264696420776562335c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562335c6e22","\\\\x7b2273697465223a226661696c65642e6c75613a3333227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226130373032373531616534316563613064306164313765353832366639626237222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65642e6c6564676572222c226261636b207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c656467657220276261636b20757027227d"}
2	29	{28,1799184007126,14,0,0,1,0,-3094845741005905917,29,1799184007126,12,0,0,1,0,-8993044041798662459}	{"\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32372c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964206261636b2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223335633962653864363137313265306132323863663837343033386138346532222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65642e6c6564676572222c226d696772617465225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c6564676572206d696772617465227d"}
2	32	{30,1799184007128,14,0,0,1,0,5877903101119048631,31,1799184007128,15,0,0,0,0,-5243716089908186805,32,1799184007128,7,3,0,1,0,-4550446412564260078}	{"\\\\x6d696772617465","\\\\x","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32392c226572726f72223a7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c6564676572206d696772617465222c2265786974223a312c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a6e756c6c2c227472616e7369656e74223a66616c73657d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203331222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227361766573223a747275652c227365766572616c223a747275657d7d","\\\\x7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c6564676572206d696772617465222c2265786974223a312c2266696c65223a226661696c65642e6c7561222c226c696e65223a31382c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a226d696772617465222c227472616e7369656e74223a66616c73657d"}
2	33	{33,1799184007130,3,4,0,0,0,2917568647584026605}	{"\\\\x"}	{"\\\\x7b2265786974223a312c226572726f72223a7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65642e6c6564676572206d696772617465222c2265786974223a312c2266696c65223a226661696c65642e6c7561222c226c696e65223a31382c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a226d696772617465222c227472616e7369656e74223a66616c73657d7d"}
3	3	{1,1799184007748,1,0,0,0,0,2699014692323734926,2,1799184007749,2,0,0,0,0,-5312130135433023333,3,1799184007749,15,0,0,0,0,6248874831989434383}	{"\\\\x","\\\\x","\\\\x"}	{"\\\\x7b22726563697065223a226661696c65645f696e5f6c6f6f702e6c7561222c226e616d65223a226661696c65645f696e5f6c6f6f70222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a226661696c65645f696e5f6c6f6f70222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2231333665613231623861333164623966227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d","\\\\x7b22706964223a31383336392c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b7d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a226661696c65645f696e5f6c6f6f702e6c7561202d70206e616d653d6661696c65645f696e5f6c6f6f70227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
3	5	{4,1799184007771,15,0,0,0,0,-1566119439789469946,5,1799184007771,6,0,1,1,3373529594116069271,-6414371564948494205}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a226661696c65645f696e5f6c6f6f702e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a226661696c65645f696e5f6c6f6f702e6c75613a3233227d"}
3	6	{6,1799184007772,21,0,0,1,0,-8829790615667921642}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a226661696c65645f696e5f6c6f6f70222c2276616c7565223a2273746172746564227d"}
3	8	{7,1799184007783,15,0,0,1,0,4296016583135036371,8,1799184007783,12,0,0,1,0,1142956167227133646}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d36383337623630392d666538382d343963642d616464652d643464373534306665636164222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226338393430646630663165303938333939333762363330613764346364376564222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c226661696c65645f696e5f6c6f6f702e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f726427206661696c65645f696e5f6c6f6f702e6c6564676572227d"}
3	12	{9,1799184007795,15,0,0,0,0,-2437492222358924061,10,1799184007796,14,0,0,1,0,-516314137668911110,11,1799184007796,15,0,0,0,0,-4719480631948772538,12,1799184007796,7,2,0,1,0,7481392399648766494}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2234343266323461656562393930656166222c2276616c7565223a7b2270617373776f7264223a2266343634666264653430383262376265227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d396535636137383034366632343364655c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
3	14	{13,1799184007799,6,0,2,1,1992668948743511745,1243974076825313446,14,1799184007800,12,0,0,1,0,-2631495808440250457}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a226661696c65645f696e5f6c6f6f702e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223935623563336634386139343238323963343231376430396262306565323435222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65645f696e5f6c6f6f702e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65645f696e5f6c6f6f702e6c65646765722077656231227d"}
3	19	{15,1799184007811,14,0,0,1,0,-3088076551503240971,16,1799184007811,15,0,0,0,0,-189456222741499633,17,1799184007811,7,2,0,1,0,200356158560511360,18,1799184007811,6,0,2,1,1992668948743511745,6412644811213517826,19,1799184007811,12,0,0,1,0,-8716224250150825789}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a332c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a226661696c65645f696e5f6c6f6f702e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226437633863616139333364356333666238343038633338316237666465306163222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226661696c65645f696e5f6c6f6f702e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65645f696e5f6c6f6f702e6c65646765722077656232227d"}
3	22	{20,1799184007816,14,0,0,1,0,2354491636309451123,21,1799184007816,15,0,0,0,0,2359835185851137380,22,1799184007816,7,3,0,1,0,-7512103472509664531}	{"\\\\x696e7374616c6c2f77656232","\\\\x","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31392c226572726f72223a7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65645f696e5f6c6f6f702e6c65646765722077656232222c2265786974223a312c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a6e756c6c2c227472616e7369656e74223a66616c73657d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203231222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65645f696e5f6c6f6f702e6c65646765722077656232222c2265786974223a312c2266696c65223a226661696c65645f696e5f6c6f6f702e6c7561222c226c696e65223a31382c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a22696e7374616c6c2f77656232222c227472616e7369656e74223a66616c73657d"}
3	23	{23,1799184007818,3,4,0,0,0,1897701962719460152}	{"\\\\x"}	{"\\\\x7b2265786974223a312c226572726f72223a7b22636f6465223a22524230363132222c2264657461696c223a7b22636f6d6d616e64223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206661696c65645f696e5f6c6f6f702e6c65646765722077656232222c2265786974223a312c2266696c65223a226661696c65645f696e5f6c6f6f702e6c7561222c226c696e65223a31382c226c696e6573223a5b5d7d2c2268696e74223a226c6f6f6b2075702074686520657869742073746174757320696e207468652070726f6772616d277320646f63756d656e746174696f6e222c226d657373616765223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031202e2e2e2065786974656420776974682073746174757320313b206974207072696e746564206e6f7468696e67222c2270617468223a22696e7374616c6c2f77656232222c227472616e7369656e74223a66616c73657d7d"}
4	3	{1,1799184008670,1,0,0,0,0,-1171527830757789078,2,1799184008671,2,0,0,0,0,-8189752741111115860,3,1799184008671,15,0,0,0,0,-1259051213569082152}	{"\\\\x","\\\\x","\\\\x"}	{"\\\\x7b22726563697065223a2277616974696e672e6c7561222c226e616d65223a2277616974696e67222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a2277616974696e67222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2231356132386166626461613064303739227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d","\\\\x7b22706964223a31383632322c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b7d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a2277616974696e672e6c7561202d70206e616d653d77616974696e67227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
4	5	{4,1799184008702,15,0,0,0,0,-7317119186722373888,5,1799184008702,6,0,1,1,3373529594116069271,8701415385258802713}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a2277616974696e672e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a2277616974696e672e6c75613a3233227d"}
4	6	{6,1799184008707,21,0,0,1,0,8564214973791348842}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a2277616974696e67222c2276616c7565223a2273746172746564227d"}
4	8	{7,1799184008717,15,0,0,1,0,-5489515211700480714,8,1799184008717,12,0,0,1,0,6440916867761667349}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d62313030616435612d326630322d343637362d613137302d616162646534633037393664222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226231626164636539633933326134306230663538643537376337616661316361222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c2277616974696e672e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f7264272077616974696e672e6c6564676572227d"}
4	12	{9,1799184008739,15,0,0,0,0,-6829924433838368124,10,1799184008740,14,0,0,1,0,-1592976253814593192,11,1799184008740,15,0,0,0,0,2133814316646477447,12,1799184008740,7,2,0,1,0,-516925172602481934}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2263643539323531333832383561623833222c2276616c7565223a7b2270617373776f7264223a2232303432313765613537363730386437227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a352c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d393536396630363964316336653434615c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
4	14	{13,1799184008750,6,0,2,1,1992668948743511745,1562654606434328571,14,1799184008750,12,0,0,1,0,8514288027978314027}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a2277616974696e672e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223538613439613534333561306337326431346335303362343764613135323161222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c65646765722077656231227d"}
4	19	{15,1799184008759,14,0,0,1,0,18174314670722467,16,1799184008759,15,0,0,0,0,-3497756168553295637,17,1799184008759,7,2,0,1,0,1999510909502346384,18,1799184008759,6,0,2,1,1992668948743511745,-8856910235212863138,19,1799184008759,12,0,0,1,0,-83292608420720282}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a322c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a2277616974696e672e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226630313838643566633634316131373735663464363338626463356332353966222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c65646765722077656232227d"}
4	23	{20,1799184008768,14,0,0,1,0,-3048980594409245796,21,1799184008769,7,2,0,1,0,2564987917776622521,22,1799184008769,6,0,2,1,1992668948743511745,4395771920626457138,23,1799184008769,12,0,0,1,0,-5861478992383286985}	{"\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a31392c22726573756c74223a7b22636f6465223a302c226d73223a362c22737464657272223a22222c227374646f7574223a2264696420776562325c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562325c6e22","\\\\x7b2273697465223a2277616974696e672e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223337663333333732303365316639653238303333663537383261633865656134222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c2277656233225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c65646765722077656233227d"}
5	14	{13,1799184009977,6,0,2,1,1992668948743511745,-3217588977046444871,14,1799184009977,12,0,0,1,0,-3618717909120521945}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a226b696c6c65642e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223361323230613932616338623965333339643164393265353261373964316462222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65642e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65642e6c65646765722077656231227d"}
4	27	{24,1799184008774,14,0,0,1,0,-1289974275971658151,25,1799184008774,7,2,0,1,0,-5241113875056793995,26,1799184008774,6,0,1,1,6100937632698391980,3994405683080278160,27,1799184008774,12,0,0,1,0,-8473648131949237930}	{"\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233","\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32332c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a2264696420776562335c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562335c6e22","\\\\x7b2273697465223a2277616974696e672e6c75613a3333227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223363623432356162323566313237653639666136363133383433616435393364222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c226261636b207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c656467657220276261636b20757027227d"}
4	29	{28,1799184008777,14,0,0,1,0,-8575816626709621955,29,1799184008777,12,0,0,1,0,-4825113896543029631}	{"\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32372c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a22646964206261636b2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223938623635336338396130653035666265323235653263303432323238633561222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c226d696772617465225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c6564676572206d696772617465227d"}
4	34	{30,1799184008778,14,0,0,1,0,4921732558370585159,31,1799184008778,15,0,0,0,0,-8796638071050627071,32,1799184008778,7,2,0,1,0,4158275806527610188,33,1799184008778,6,0,1,1,1654542450048587029,3174086396403766501,34,1799184008778,12,0,0,1,0,-9121785673400780268}	{"\\\\x6d696772617465","\\\\x","\\\\x6d696772617465","\\\\x706179","\\\\x706179"}	{"\\\\x7b2263616c6c223a32392c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964206d6967726174655c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203331222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227361766573223a747275652c227365766572616c223a747275657d7d","\\\\x22646964206261636b2075705c6e22","\\\\x7b2273697465223a2277616974696e672e6c75613a3431227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226564373539323338653138653731656530386161643430646463396532326266222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c2277616974696e672e6c6564676572222c22706179225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030272077616974696e672e6c656467657220706179227d"}
4	40	{35,1799184008780,14,0,0,1,0,4094407516707454661,36,1799184008780,15,0,0,0,0,6401170662139986523,37,1799184008780,7,2,0,1,0,5182451248433359133,38,1799184008781,6,0,5,1,0,-1661138944233992944,39,1799184008781,16,0,0,1,0,-2258234029109588482,40,1799184008781,9,0,0,1,0,-5734064654774216797}	{"\\\\x706179","\\\\x","\\\\x706179","\\\\x7075626c697368","\\\\x7075626c697368","\\\\x7075626c697368"}	{"\\\\x7b2263616c6c223a33342c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a22646964207061795c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203336222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x6e756c6c","\\\\x7b2273697465223a2277616974696e672e6c75613a3433227d","\\\\x7b22646967657374223a223330376664643863643062343761643833636535613331626262643432636365227d","\\\\x7b22776879223a22616e20617070726f76616c227d"}
4	41	{41,1799184008787,3,3,0,0,0,-3622736590008691901}	{"\\\\x"}	{"\\\\x7b2265786974223a31302c226572726f72223a7b22636f6465223a22524230313139222c2264657461696c223a7b227175657374696f6e73223a5b7b22666c616773223a222d2d617070726f7665207075626c697368222c226b696e64223a2267617465222c2273746570223a227075626c697368227d5d7d2c2268696e74223a2272756e626f6f6b20617070726f766520653330662d636c65616e2d74726f7574207075626c6973682c207468656e2072756e626f6f6b20726573756d6520653330662d636c65616e2d74726f75743b206f7220696e206f6e6520636f6d6d616e643a2072756e626f6f6b20726573756d6520653330662d636c65616e2d74726f7574202d2d617070726f7665207075626c697368222c226d657373616765223a227075626c6973682069732077616974696e6720666f7220616e20617070726f76616c2c2062757420696e707574206973206e6f7420696e746572616374697665222c2270617468223a227075626c697368222c227472616e7369656e74223a66616c73657d7d"}
5	3	{1,1799184009915,1,0,0,0,0,6146426965466292988,2,1799184009915,2,0,0,0,0,4986973049731822908,3,1799184009915,15,0,0,0,0,8878952906212690675}	{"\\\\x","\\\\x","\\\\x"}	{"\\\\x7b22726563697065223a226b696c6c65642e6c7561222c226e616d65223a226b696c6c6564222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a226b696c6c6564222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2266326535313039346261333838646265227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d","\\\\x7b22706964223a31383938332c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b7d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a226b696c6c65642e6c7561202d70206e616d653d6b696c6c6564227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
5	5	{4,1799184009940,15,0,0,0,0,-8698065557720210881,5,1799184009941,6,0,1,1,3373529594116069271,-2277411068503917471}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a226b696c6c65642e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a226b696c6c65642e6c75613a3233227d"}
5	6	{6,1799184009942,21,0,0,1,0,-6034316746210251165}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a226b696c6c6564222c2276616c7565223a2273746172746564227d"}
5	8	{7,1799184009956,15,0,0,1,0,6527796143650268395,8,1799184009956,12,0,0,1,0,-3437486924374232870}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d38626339633262392d373363662d343937652d393962312d373730333636306230666436222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223233346632396462316631356465636339656433336561393730306664643934222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c226b696c6c65642e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f726427206b696c6c65642e6c6564676572227d"}
5	12	{9,1799184009972,15,0,0,0,0,-3355398595097519915,10,1799184009972,14,0,0,1,0,85152442271217120,11,1799184009972,15,0,0,0,0,-2186706425550528724,12,1799184009972,7,2,0,1,0,2119611722725194964}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2232626333643836343237336230633731222c2276616c7565223a7b2270617373776f7264223a2263313166326366353462373162333933227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a362c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d306235323438306631386466666264355c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
5	19	{15,1799184009983,14,0,0,1,0,-4878666604477764947,16,1799184009983,15,0,0,0,0,-6703845886278796000,17,1799184009983,7,2,0,1,0,-8639466981140021634,18,1799184009983,6,0,2,1,1992668948743511745,4406339953112434766,19,1799184009983,12,0,0,1,0,6021790331581636054}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a342c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a226b696c6c65642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223364383437343163306433636635323535346565313932646261663831396131222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65642e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65642e6c65646765722077656232227d"}
5	20	{20,1799184009988,15,0,0,0,0,6165810010120263282}	{"\\\\x"}	{"\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a22736f7572636573222c2276616c7565223a7b22636f6d6d6974223a22222c226d6f646966696564223a7b7d2c226e6577657374223a2231373939313834303039393132303030303030222c226f776e223a5b5d2c227061727469616c223a66616c73652c2273657175656e6365223a327d7d"}
5	25	{21,1799184009990,14,0,0,1,0,4122095994435845604,22,1799184009990,15,0,0,0,0,981761416333327869,23,1799184009990,7,2,0,1,0,225377233250146132,24,1799184009990,6,0,2,1,1992668948743511745,-7987980924196200320,25,1799184009990,12,0,0,1,0,4958327778455162654}	{"\\\\x696e7374616c6c2f77656232","\\\\x","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a31392c22726573756c74223a7b22636f6465223a302c226d73223a332c22737464657272223a22222c227374646f7574223a2264696420776562325c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203232222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227265616473223a7b226469726563746f72696573223a5b5d2c2266696c6573223a5b226b696c6c65642e6c6564676572225d2c226c697374696e6773223a5b5d2c2270726f626c656d223a22227d2c227365766572616c223a66616c73657d7d","\\\\x2264696420776562325c6e22","\\\\x7b2273697465223a226b696c6c65642e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223831366663326562373834343839353331613263326338636166636662343966222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65642e6c6564676572222c2277656233225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65642e6c65646765722077656233227d"}
5	30	{26,1799184009994,14,0,0,1,0,-7226131147393019425,27,1799184009994,15,0,0,0,0,-6464406116223267497,28,1799184009994,7,2,0,1,0,8651404701052627327,29,1799184009994,6,0,1,1,6100937632698391980,-75582932359077277,30,1799184009994,12,0,0,1,0,5147525343732762173}	{"\\\\x696e7374616c6c2f77656233","\\\\x","\\\\x696e7374616c6c2f77656233","\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32352c22726573756c74223a7b22636f6465223a302c226d73223a332c22737464657272223a22222c227374646f7574223a2264696420776562335c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203237222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562335c6e22","\\\\x7b2273697465223a226b696c6c65642e6c75613a3333227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223535333531373965316163383935353862323766313664323734313964396238222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65642e6c6564676572222c226261636b207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65642e6c656467657220276261636b20757027227d"}
5	32	{31,1799184009999,14,0,0,1,0,1797371968011828757,32,1799184009999,12,0,0,1,0,4665288911141226543}	{"\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a33302c22726573756c74223a7b22636f6465223a302c226d73223a342c22737464657272223a22222c227374646f7574223a22646964206261636b2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223335653935386237666261373765653630373239326335366565626361633962222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65642e6c6564676572222c226d696772617465225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65642e6c6564676572206d696772617465227d"}
6	3	{1,1799184011580,1,0,0,0,0,967992414183389034,2,1799184011580,2,0,0,0,0,8190304933859857551,3,1799184011580,15,0,0,0,0,3702943140957979462}	{"\\\\x","\\\\x","\\\\x"}	{"\\\\x7b22726563697065223a226b696c6c65645f776974685f70726f62652e6c7561222c226e616d65223a226b696c6c65645f776974685f70726f6265222c22726f6f74223a222f7372762f70726f6a656374222c22706172616d6574657273223a7b226e616d65223a226b696c6c65645f776974685f70726f6265222c22746f6b656e223a7b2224736563726574223a22746f6b656e227d7d2c22736f7572636573223a7b226e616d65223a222d70222c22746f6b656e223a22656e7620544f4b454e227d2c2273656372657473223a7b22746f6b656e223a2233353032613433346438353538663232227d2c2275736572223a22726f6f74222c22686f7374223a226578616d706c65227d","\\\\x7b22706964223a31393335332c2275736572223a22726f6f74222c22686f7374223a226578616d706c65222c22626f6f74223a2239626330366362642d613134642d346637362d626234612d316134376233343862346534222c226f7074696f6e73223a7b226163636570745f6e6577223a66616c73652c22616e7377657273223a7b7d2c22626f6f745f6469726563746f7279223a226162643234663937633661376363316431306332316463393230383331616666222c2263616e63656c5f6f6e5f6661696c757265223a66616c73652c22636f6e74657874223a7b22676974223a7b22636f6d6d6974223a6e756c6c7d2c226f7074696f6e73223a7b7d2c22706172616d6574657273223a7b226e616d65223a7b22736f75726365223a222d70227d7d2c227661726961626c6573223a7b7d7d2c2264656661756c74735f7265766973696f6e223a332c226469726563746f7279223a226536366638393437633439386261323030386363386332316236386530336135222c226469726563746f72795f73656564223a2264376439323739393266643733313733222c2265646974696f6e223a342c22726572756e223a5b5d2c227374617274223a226b696c6c65645f776974685f70726f62652e6c7561202d70206e616d653d6b696c6c65645f776974685f70726f6265227d7d","\\\\x7b2266756e6374696f6e223a226c616e6775616765222c226b6579223a226e756c6c206669656c6473222c2276616c7565223a2272656164206173206e696c227d"}
6	5	{4,1799184011606,15,0,0,0,0,7396757797679519738,5,1799184011607,6,0,1,1,3373529594116069271,-7406302898530712592}	{"\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a22736f75726365222c226b6579223a226b696c6c65645f776974685f70726f62652e6c7561222c2276616c7565223a2261666161653865643365376637373330346234653239393866623232333533653738393139626665623261616265326462633762333861656564323937643536227d","\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3233227d"}
6	6	{6,1799184011608,21,0,0,1,0,-3319920996684807670}	{"\\\\x637265617465206163636f756e74"}	{"\\\\x7b226b6579223a226b696c6c65645f776974685f70726f6265222c2276616c7565223a2273746172746564227d"}
6	8	{7,1799184011619,15,0,0,1,0,-1749149839208043263,8,1799184011619,12,0,0,1,0,-8360092011507620350}	{"\\\\x637265617465206163636f756e74","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a227472616365222c2276616c7565223a7b226964223a227368617265642d30363132623830372d666233352d343061632d613637382d393532306563626632313433222c226c696e6573223a312c2270726f74656374696f6e223a317d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223735646235383734653738666639356637626464383961353165623366376139222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c226563686f206163636f756e74203e3e5c2224305c223b207072696e746620277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d272070617373776f7264222c226b696c6c65645f776974685f70726f62652e6c6564676572225d2c22636865636b223a747275652c226465636f6465223a226a736f6e222c226b656570223a7b2270617373776f7264223a222f70617373776f7264227d7d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320276563686f206163636f756e74203e3e5c2224305c223b207072696e746620275c5c27277b5c2269645c223a20372c205c2270617373776f72645c223a205c2267656e6572617465642d25735c227d275c5c27272070617373776f726427206b696c6c65645f776974685f70726f62652e6c6564676572227d"}
6	12	{9,1799184011628,15,0,0,0,0,-3587318489614020238,10,1799184011628,14,0,0,1,0,532786221685680886,11,1799184011628,15,0,0,0,0,-7794582199724205233,12,1799184011628,7,2,0,1,0,766529108285808805}	{"\\\\x","\\\\x637265617465206163636f756e74","\\\\x","\\\\x637265617465206163636f756e74"}	{"\\\\x7b2266756e6374696f6e223a226b6570745f73656372657473222c226b6579223a2234393662323532656438303434633532222c2276616c7565223a7b2270617373776f7264223a2265313738653232366362653064376166227d7d","\\\\x7b2263616c6c223a382c22726573756c74223a7b22636f6465223a302c226d73223a322c22737464657272223a22222c227374646f7574223a227b5c2269645c223a20372c205c2270617373776f72645c223a205c2272627365637265742d333737393333333765353638386436365c227d222c2276616c7565223a7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203131222c2276616c7565223a7b22656666656374223a747275652c2267656e657261746573223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a747275657d7d","\\\\x7b226964223a372c2270617373776f7264223a7b2224736563726574223a2270617373776f7264227d7d"}
6	14	{13,1799184011635,6,0,2,1,1992668948743511745,-2355405724583018919,14,1799184011635,12,0,0,1,0,-382701158912421371}	{"\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656231"}	{"\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3137222c226974656d73223a337d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a226433373463323564636434333235626261373263333263346633613665303936222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c2277656231225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c65646765722077656231227d"}
6	19	{15,1799184011637,14,0,0,1,0,5212211456081865154,16,1799184011637,15,0,0,0,0,-1792234262271527220,17,1799184011637,7,2,0,1,0,1448604300396806807,18,1799184011637,6,0,2,1,1992668948743511745,-5738463774483504200,19,1799184011637,12,0,0,1,0,-3968250295523611346}	{"\\\\x696e7374616c6c2f77656231","\\\\x","\\\\x696e7374616c6c2f77656231","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232"}	{"\\\\x7b2263616c6c223a31342c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a2264696420776562315c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203136222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227365766572616c223a66616c73657d7d","\\\\x2264696420776562315c6e22","\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223133653765656638386530356564383430336362323239653433646464366436222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c2277656232225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c65646765722077656232227d"}
6	23	{20,1799184011644,14,0,0,1,0,2798831533416303785,21,1799184011644,7,2,0,1,0,-7636781295405029171,22,1799184011644,6,0,2,1,1992668948743511745,-834054254202749891,23,1799184011644,12,0,0,1,0,6448630531046009297}	{"\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656232","\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233"}	{"\\\\x7b2263616c6c223a31392c22726573756c74223a7b22636f6465223a302c226d73223a302c22737464657272223a22222c227374646f7574223a2264696420776562325c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562325c6e22","\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3137227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223763623665303537646232646537383835643733316165393165346661313635222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c2277656233225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c65646765722077656233227d"}
6	27	{24,1799184011647,14,0,0,1,0,8017135937683563989,25,1799184011647,7,2,0,1,0,916991913633929803,26,1799184011647,6,0,1,1,6100937632698391980,8354814798398780374,27,1799184011647,12,0,0,1,0,-6368578454977648333}	{"\\\\x696e7374616c6c2f77656233","\\\\x696e7374616c6c2f77656233","\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32332c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a2264696420776562335c6e222c2276616c7565223a6e756c6c7d7d","\\\\x2264696420776562335c6e22","\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3333227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223233336131303261366638656334366638653763366661666431393538376637222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c226261636b207570225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c656467657220276261636b20757027227d"}
6	29	{28,1799184011653,14,0,0,1,0,-6748984647405427706,29,1799184011654,12,0,0,1,0,-2479145115297040169}	{"\\\\x6d696772617465","\\\\x6d696772617465"}	{"\\\\x7b2263616c6c223a32372c22726573756c74223a7b22636f6465223a302c226d73223a312c22737464657272223a22222c227374646f7574223a22646964206261636b2075705c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223738393862663032323732643762666639336431356565333936613834393365222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c226d696772617465225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c6564676572206d696772617465227d"}
6	34	{30,1799184011661,14,0,0,1,0,5042424266505075072,31,1799184011661,15,0,0,0,0,6639625827346595211,32,1799184011661,7,2,0,1,0,-6994659310483635494,33,1799184011662,6,0,1,1,1654542450048587029,6617046263829260353,34,1799184011662,12,0,0,1,0,-3256924894160902965}	{"\\\\x6d696772617465","\\\\x","\\\\x6d696772617465","\\\\x706179","\\\\x706179"}	{"\\\\x7b2263616c6c223a32392c22726573756c74223a7b22636f6465223a302c226d73223a342c22737464657272223a22222c227374646f7574223a22646964206d6967726174655c6e222c2276616c7565223a6e756c6c7d7d","\\\\x7b2266756e6374696f6e223a226c6174657220736f7572636573222c226b6579223a227573616765203331222c2276616c7565223a7b22656666656374223a747275652c22696e70757473223a7b7d2c226b65657073223a66616c73652c227361766573223a747275652c227365766572616c223a747275657d7d","\\\\x22646964206261636b2075705c6e22","\\\\x7b2273697465223a226b696c6c65645f776974685f70726f62652e6c75613a3431227d","\\\\x7b227072696d6974697665223a2270726f636573732e72756e222c2266696e6765727072696e74223a223937666438633037663562373733613830303061636164316637663861313930222c22617267756d656e7473223a7b2261726776223a5b227368222c222d63222c225b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c206578697420315c6e6563686f205c2224315c22203e3e5c2224305c225c6e6563686f205c226469642024315c225c6e5b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c65657020363030222c226b696c6c65645f776974685f70726f62652e6c6564676572222c22706179225d2c22636865636b223a747275657d2c22696e74656e74223a7b7d2c226465736372697074696f6e223a227368202d6320275b205c2224315c2220213d205c22244641494c5f41545c22205d207c7c20657869742031206563686f205c2224315c22203e3e5c2224305c22206563686f205c226469642024315c22205b205c2224315c2220213d205c222448414e475f41545c22205d207c7c206578656320736c6565702036303027206b696c6c65645f776974685f70726f62652e6c656467657220706179227d"}
\.

COPY runbook.file (run, name, token, kind, mode, size, digest, is_encrypted) FROM stdin;
1a3a-sharp-goat	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
1a3a-sharp-goat	\\x617474656d7074732f7368617265642d31373230666435632d323130652d346265362d626436372d3165343932633836383362382e30	1	0	0	0		f
1b80-fond-crow	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
1b80-fond-crow	\\x617474656d7074732f7368617265642d32333661313837372d306439322d346337322d616261322d6365666338373532336665372e30	1	0	0	0		f
74c6-clear-hare	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
74c6-clear-hare	\\x617474656d7074732f7368617265642d36383337623630392d666538382d343963642d616464652d6434643735343066656361642e30	1	0	0	0		f
e30f-clean-trout	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
e30f-clean-trout	\\x617474656d7074732f7368617265642d62313030616435612d326630322d343637362d613137302d6161626465346330373936642e30	1	0	0	0		f
94c4-happy-seal	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
94c4-happy-seal	\\x617474656d7074732f7368617265642d38626339633262392d373363662d343937652d393962312d3737303336363062306664362e30	1	0	0	0		f
4a07-grand-eel	\\x736563726574732e6a736f6e	1	1	384	58	4b05753836cb9451233e8ac7739c69356d1024f65236165b4c36fc2218c9ffda	t
4a07-grand-eel	\\x617474656d7074732f7368617265642d30363132623830372d666233352d343061632d613637382d3935323065636266323134332e30	1	0	0	0		f
\.

COPY runbook.file_part (run, name, start, data) FROM stdin;
1a3a-sharp-goat	\\x736563726574732e6a736f6e	0	\\x01d299d9853f247c3d7a0fd04497394ee9ebaac7a083dd5a25242563c3d91be3f55d8e2c01603c9a688efef28a261e19333b32d7a10f25282966c5951cfc91ce8ba704f31ba5a19c9fd51656bd93e717ba8a75fe3f755a82f72e62
1b80-fond-crow	\\x736563726574732e6a736f6e	0	\\x01d299d985e0479b4759688576d037e723bff0280962e66421625e5ca2933a1ea779c61d6439a50ca1dccd3d9dbbf052ef692f5de7d37b8d8e306f4ff3502eae221b59019b82944fa7ec0e6e4cba2fb837b6a6ce8bb9deff400c6b
74c6-clear-hare	\\x736563726574732e6a736f6e	0	\\x01d299d98540b0f580fb36fae6cca3cd38aade20509da7ef0c9e99db8489ad0bb6e453e2aa413cf9fa59e260a8068a9b7ddefcb1edb99b2bc0ec5fe78b76a0ed1af863a37de68bcfa3f2c94f293185887b56aa7887be5b8afeecf4
e30f-clean-trout	\\x736563726574732e6a736f6e	0	\\x01d299d98555774a5dfc79bbd4680752d8486d2142613d6587f7fe167ddf7670e06bc324d83a3d692bdbb3b1df4b4e69cbf710099184888c969d22c928f3d85325da65929712b276a3fd12bbd19f7ce88d198eb4eae7d253243ae8
94c4-happy-seal	\\x736563726574732e6a736f6e	0	\\x01d299d985e5a0dabbfa37d7dfab104cc3297f5ab688e74a97311dcd31b67d1b303394acd2883809aed68aa2fde2407c2a0b499252f07ddefc0a12e1609c27268cfb6909ae21c2d69a607b8ae834777e6a9ef86153788ffbc956d5
4a07-grand-eel	\\x736563726574732e6a736f6e	0	\\x01d299d98591dc9076515fd4a0ecefd0591a959329986177a5f326f06b75dd1b78f2fdee7bb3a5d1e010db39fb3e7a0b110e66d13fe1252bdedf0740129e2c4f899f863745439a8d0f0c30124175f0a87da3b318874ca5d97a1272
\.

COPY runbook.intent (run, call, project, step, primitive, resource, intent) FROM stdin;
\.

COPY runbook.lease (name, holder, token, expires) FROM stdin;
\.

COPY runbook.log_part (run, name, start, id, data) FROM stdin;
1a3a-sharp-goat	\\x303030352d6d6967726174652e312e6c6f67	0	1	\\x323032372d30312d30355432313a32303a30362e3636345a206f757420646964206261636b2075700a323032372d30312d30355432313a32303a30362e3636385a206f757420646964206d6967726174650a
1a3a-sharp-goat	\\x303030392d66696e616c6c792d312e312e6c6f67	0	2	\\x323032372d30312d30355432313a32303a30362e3638395a206f75742064696420636c65616e2075700a
1a3a-sharp-goat	\\x303030332d696e7374616c6c2d776562322e312e6c6f67	0	3	\\x323032372d30312d30355432313a32303a30362e3635325a206f75742064696420776562320a
1a3a-sharp-goat	\\x303030362d7061792e312e6c6f67	0	4	\\x323032372d30312d30355432313a32303a30362e3637305a206f757420646964207061790a
1a3a-sharp-goat	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	5	\\x323032372d30312d30355432313a32303a30362e3634345a206f75742064696420776562310a
1a3a-sharp-goat	\\x303030382d6c6f672d696e2e312e6c6f67	0	6	\\x323032372d30312d30355432313a32303a30362e3638335a206f7574205b7365637265742070617373776f72645d205b73656372657420746f6b656e5d0a
1a3a-sharp-goat	\\x303030342d696e7374616c6c2d776562332e312e6c6f67	0	7	\\x323032372d30312d30355432313a32303a30362e3636325a206f75742064696420776562330a
1b80-fond-crow	\\x303030352d6d6967726174652e312e6c6f67	0	8	\\x323032372d30312d30355432313a32303a30372e3132365a206f757420646964206261636b2075700a
1b80-fond-crow	\\x303030332d696e7374616c6c2d776562322e312e6c6f67	0	9	\\x323032372d30312d30355432313a32303a30372e3131345a206f75742064696420776562320a
1b80-fond-crow	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	10	\\x323032372d30312d30355432313a32303a30372e3130355a206f75742064696420776562310a
1b80-fond-crow	\\x303030342d696e7374616c6c2d776562332e312e6c6f67	0	11	\\x323032372d30312d30355432313a32303a30372e3132345a206f75742064696420776562330a
74c6-clear-hare	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	12	\\x323032372d30312d30355432313a32303a30372e3830395a206f75742064696420776562310a
e30f-clean-trout	\\x303030352d6d6967726174652e312e6c6f67	0	13	\\x323032372d30312d30355432313a32303a30382e3737375a206f757420646964206261636b2075700a323032372d30312d30355432313a32303a30382e3737385a206f757420646964206d6967726174650a
e30f-clean-trout	\\x303030332d696e7374616c6c2d776562322e312e6c6f67	0	14	\\x323032372d30312d30355432313a32303a30382e3736385a206f75742064696420776562320a
e30f-clean-trout	\\x303030362d7061792e312e6c6f67	0	15	\\x323032372d30312d30355432313a32303a30382e3738305a206f757420646964207061790a
e30f-clean-trout	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	16	\\x323032372d30312d30355432313a32303a30382e3735395a206f75742064696420776562310a
e30f-clean-trout	\\x303030342d696e7374616c6c2d776562332e312e6c6f67	0	17	\\x323032372d30312d30355432313a32303a30382e3737335a206f75742064696420776562330a
94c4-happy-seal	\\x303030352d6d6967726174652e312e6c6f67	0	18	\\x323032372d30312d30355432313a32303a30392e3939395a206f757420646964206261636b2075700a323032372d30312d30355432313a32303a31302e3032395a206f757420646964206d6967726174650a
94c4-happy-seal	\\x303030332d696e7374616c6c2d776562322e312e6c6f67	0	19	\\x323032372d30312d30355432313a32303a30392e3938385a206f75742064696420776562320a
94c4-happy-seal	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	20	\\x323032372d30312d30355432313a32303a30392e3938335a206f75742064696420776562310a
94c4-happy-seal	\\x303030342d696e7374616c6c2d776562332e312e6c6f67	0	21	\\x323032372d30312d30355432313a32303a30392e3939335a206f75742064696420776562330a
4a07-grand-eel	\\x303030352d6d6967726174652e312e6c6f67	0	22	\\x323032372d30312d30355432313a32303a31312e3635325a206f757420646964206261636b2075700a323032372d30312d30355432313a32303a31312e3636315a206f757420646964206d6967726174650a
4a07-grand-eel	\\x303030332d696e7374616c6c2d776562322e312e6c6f67	0	23	\\x323032372d30312d30355432313a32303a31312e3634345a206f75742064696420776562320a
4a07-grand-eel	\\x303030362d7061792e312e6c6f67	0	24	\\x323032372d30312d30355432313a32303a31312e3636345a206f757420646964207061790a
4a07-grand-eel	\\x303030322d696e7374616c6c2d776562312e312e6c6f67	0	25	\\x323032372d30312d30355432313a32303a31312e3633375a206f75742064696420776562310a
4a07-grand-eel	\\x303030342d696e7374616c6c2d776562332e312e6c6f67	0	26	\\x323032372d30312d30355432313a32303a31312e3634375a206f75742064696420776562330a
\.

COPY runbook.lost_session (run, token, host, boot, directory, pid, first_event, last_event, stop_by) FROM stdin;
\.

COPY runbook.message (id, project, inbox, request, payload, roles, "time") FROM stdin;
\.

COPY runbook.move (id, is_published) FROM stdin;
\.

COPY runbook.nonce (account, nonce, run, call, state, step, intent) FROM stdin;
\.

COPY runbook.project (id, name, admissions, key_ids) FROM stdin;
1	test	6	{d299d985}
\.

COPY runbook.pruned (id, project, number, recipe, created, updated, state, exit, once_for, origin, "time", stage) FROM stdin;
\.

COPY runbook.retired_key (project, id) FROM stdin;
\.

COPY runbook.run (number, project, id, recipe, file_name, name, created, updated, state, exit, head, head_hash, lock, child_locks, once_for, role, os_user, started_by, token) FROM stdin;
2	1	1b80-fond-crow	\\x6661696c65642e6c7561	\\x6661696c65642e6c7561	\\x6661696c6564	1799184007026	1799184007130	4	1	33	\\xed0f101f3a497d28effdfb5fd1a4d63ef8b7bd0ee4b19a1b8c78077ce700cffd	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
4	1	e30f-clean-trout	\\x77616974696e672e6c7561	\\x77616974696e672e6c7561	\\x77616974696e67	1799184008655	1799184008787	3	10	41	\\x43d3b8f54374b9cd0448daa745cbf13dc8806fdf316e7cf3837d359e66b0992a	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
3	1	74c6-clear-hare	\\x6661696c65645f696e5f6c6f6f702e6c7561	\\x6661696c65645f696e5f6c6f6f702e6c7561	\\x6661696c65645f696e5f6c6f6f70	1799184007739	1799184007818	4	1	23	\\x387b7471e1fd551a2b0940e2cfd99a31970cd8989e6ea2b9969cc7a33d0622ad	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
1	1	1a3a-sharp-goat	\\x66696e69736865642e6c7561	\\x66696e69736865642e6c7561	\\x66696e6973686564	1799184006557	1799184006690	7	0	56	\\x232b8e2a50bb03d0b469fbcc136497b20bcefc69f637eac7d26c3cf20109dabd	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
6	1	4a07-grand-eel	\\x6b696c6c65645f776974685f70726f62652e6c7561	\\x6b696c6c65645f776974685f70726f62652e6c7561	\\x6b696c6c65645f776974685f70726f6265	1799184011568	1799184011662	1	-1	34	\\xcba4698f1014cdd23637abdb46df1155b4ddaa954865709e1ebc437e59710cdb	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
5	1	94c4-happy-seal	\\x6b696c6c65642e6c7561	\\x6b696c6c65642e6c7561	\\x6b696c6c6564	1799184009909	1799184009999	1	-1	32	\\x2f4824038c6fbe40d7953e795af61e43b9aff0118f9d20eb14c267e326829a74	\\x	{}	\\x	alice	\\x726f6f74	\\x726f6f74406578616d706c65	0
\.

COPY runbook.run_lease (run, token, owner, name, host, boot, directory, pid, first_event, expires, stop_by, is_closing) FROM stdin;
1a3a-sharp-goat	1	\N	\\x706964203138313032206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a30362e3534345a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	148084c9c4319e4497dbdafe4fbc33e221ffb4fcf6bc074ad6252a1dc0e111b8	18102	1	2027-01-05 21:20:21.557256+00	2027-01-05 21:22:41.557256+00	f
1b80-fond-crow	1	\N	\\x706964203138313930206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a30372e3032315a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	d893eeee14ae56d3133089d3e1523d295de9999333e2ff25c3e3ddc68a300c7a	18190	1	2027-01-05 21:20:22.026343+00	2027-01-05 21:22:42.026344+00	f
74c6-clear-hare	1	\N	\\x706964203138333639206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a30372e3733345a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	f665377348c0d78a09ae89ea1423b0c72c5e5a0cd4e3f5ceb20da5c5b676e6da	18369	1	2027-01-05 21:20:22.73875+00	2027-01-05 21:22:42.73875+00	f
e30f-clean-trout	1	\N	\\x706964203138363232206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a30382e3635325a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	e079edc7a8c89ef9d8ef603ce4fc7ee9f2dbd246b06cb9548e286c6885aebaca	18622	1	2027-01-05 21:20:23.655489+00	2027-01-05 21:22:43.655489+00	f
94c4-happy-seal	1	\N	\\x706964203138393833206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a30392e3839345a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	b008d9ab6be9e31bc7a065bbcbb997a3d29dcb561a64df4ce763eb13949a52d9	18983	1	2027-01-05 21:20:25.056755+00	2027-01-05 21:22:45.056755+00	t
4a07-grand-eel	1	\N	\\x706964203139333533206f6e206578616d706c652073696e636520323032372d30312d30355432313a32303a31312e3337325a	\\x6578616d706c65	9bc06cbd-a14d-4f76-bb4a-1a47b348b4e4 pid:[4026531836]	327c6e09e19237f406933bb6d5166936bd5f58df1b62fac782089b138fabc2af	19353	1	2027-01-05 21:20:26.721819+00	2027-01-05 21:22:46.721819+00	t
\.

COPY runbook.state (id, project, key, value, run, step, "time") FROM stdin;
1	1	\\x66696e6973686564	\\x227374617274656422	1a3a-sharp-goat	\\x637265617465206163636f756e74	1799184006594
2	1	\\x66696e6973686564	\\x227075626c697368656422	1a3a-sharp-goat	\\x6c6f6720696e	1799184006684
3	1	\\x6661696c6564	\\x227374617274656422	1b80-fond-crow	\\x637265617465206163636f756e74	1799184007068
4	1	\\x6661696c65645f696e5f6c6f6f70	\\x227374617274656422	74c6-clear-hare	\\x637265617465206163636f756e74	1799184007772
5	1	\\x77616974696e67	\\x227374617274656422	e30f-clean-trout	\\x637265617465206163636f756e74	1799184008707
6	1	\\x6b696c6c6564	\\x227374617274656422	94c4-happy-seal	\\x637265617465206163636f756e74	1799184009942
7	1	\\x6b696c6c65645f776974685f70726f6265	\\x227374617274656422	4a07-grand-eel	\\x637265617465206163636f756e74	1799184011608
\.

COPY runbook.tick (project, job, schedule, recipe, once_for, "time", state, reason, blocked_by, deadline) FROM stdin;
\.

COPY runbook.version (format) FROM stdin;
2
\.

SELECT pg_catalog.setval('runbook.log_part_id_seq', 26, true);

SELECT pg_catalog.setval('runbook.message_id_seq', 1, false);

SELECT pg_catalog.setval('runbook.project_id_seq', 1, true);

SELECT pg_catalog.setval('runbook.run_number_seq', 6, true);

SELECT pg_catalog.setval('runbook.state_id_seq', 7, true);

ALTER TABLE ONLY runbook.blob
    ADD CONSTRAINT blob_pkey PRIMARY KEY (project, hash);

ALTER TABLE ONLY runbook.event_batch
    ADD CONSTRAINT event_batch_pkey PRIMARY KEY (run, last_sequence);

ALTER TABLE ONLY runbook.file_part
    ADD CONSTRAINT file_part_pkey PRIMARY KEY (run, name, start);

ALTER TABLE ONLY runbook.file
    ADD CONSTRAINT file_pkey PRIMARY KEY (run, name);

ALTER TABLE ONLY runbook.intent
    ADD CONSTRAINT intent_pkey PRIMARY KEY (run, call);

ALTER TABLE ONLY runbook.lease
    ADD CONSTRAINT lease_pkey PRIMARY KEY (name);

ALTER TABLE ONLY runbook.log_part
    ADD CONSTRAINT log_part_pkey PRIMARY KEY (run, name, start);

ALTER TABLE ONLY runbook.lost_session
    ADD CONSTRAINT lost_session_pkey PRIMARY KEY (run, token);

ALTER TABLE ONLY runbook.message
    ADD CONSTRAINT message_pkey PRIMARY KEY (id);

ALTER TABLE ONLY runbook.message
    ADD CONSTRAINT message_request_key UNIQUE (request);

ALTER TABLE ONLY runbook.move
    ADD CONSTRAINT move_pkey PRIMARY KEY (id);

ALTER TABLE ONLY runbook.nonce
    ADD CONSTRAINT nonce_pkey PRIMARY KEY (account, nonce, run, call);

ALTER TABLE ONLY runbook.project
    ADD CONSTRAINT project_name_key UNIQUE (name);

ALTER TABLE ONLY runbook.project
    ADD CONSTRAINT project_pkey PRIMARY KEY (id);

ALTER TABLE ONLY runbook.pruned
    ADD CONSTRAINT pruned_pkey PRIMARY KEY (id);

ALTER TABLE ONLY runbook.retired_key
    ADD CONSTRAINT retired_key_pkey PRIMARY KEY (project, id);

ALTER TABLE ONLY runbook.run
    ADD CONSTRAINT run_id_key UNIQUE (id);

ALTER TABLE ONLY runbook.run_lease
    ADD CONSTRAINT run_lease_pkey PRIMARY KEY (run);

ALTER TABLE ONLY runbook.run
    ADD CONSTRAINT run_pkey PRIMARY KEY (number);

ALTER TABLE ONLY runbook.state
    ADD CONSTRAINT state_pkey PRIMARY KEY (id);

ALTER TABLE ONLY runbook.tick
    ADD CONSTRAINT tick_pkey PRIMARY KEY (project, job, once_for);

ALTER TABLE ONLY runbook.version
    ADD CONSTRAINT version_pkey PRIMARY KEY (format);

CREATE INDEX log_part_by_id ON runbook.log_part USING btree (run, id);

CREATE INDEX message_by_inbox ON runbook.message USING btree (project, inbox) WHERE (payload IS NOT NULL);

CREATE INDEX pruned_by_once_for ON runbook.pruned USING btree (project, once_for);

CREATE INDEX run_by_file ON runbook.run USING btree (project, file_name, created, number);

CREATE INDEX run_by_once_for ON runbook.run USING btree (project, once_for) WHERE (once_for <> '\x'::bytea);

CREATE INDEX run_by_state ON runbook.run USING btree (project, state, created, number);

CREATE INDEX run_by_time ON runbook.run USING btree (project, created, number);

CREATE INDEX run_by_user ON runbook.run USING btree (project, role, os_user, created, number);

CREATE INDEX state_by_key ON runbook.state USING btree (project, substr(key, 1, 500), id);

GRANT USAGE ON SCHEMA runbook TO runbook;

REVOKE ALL ON FUNCTION runbook.abandon_move(move_id text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.abandon_move(move_id text) TO runbook;

REVOKE ALL ON FUNCTION runbook.admit_run(project_id bigint, run_id text, lease_token bigint, seen_admissions bigint, new_recipe bytea, new_file_name bytea, new_name bytea, new_created bigint, new_updated bigint, new_state bigint, new_exit bigint, new_head bigint, new_head_hash bytea, new_lock bytea, new_child_locks bytea[], new_once_for bytea, new_os_user bytea, new_started_by bytea) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.admit_run(project_id bigint, run_id text, lease_token bigint, seen_admissions bigint, new_recipe bytea, new_file_name bytea, new_name bytea, new_created bigint, new_updated bigint, new_state bigint, new_exit bigint, new_head bigint, new_head_hash bytea, new_lock bytea, new_child_locks bytea[], new_once_for bytea, new_os_user bytea, new_started_by bytea) TO runbook;

REVOKE ALL ON FUNCTION runbook.after_ms(milliseconds bigint) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.append(project_id bigint, run_id text, lease_token bigint, old_head bigint, new_head_hash bytea, new_state bigint, new_exit bigint, numbers bigint[], steps bytea[], payloads bytea[], changes text, contents bytea[], checks_inbox boolean) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.append(project_id bigint, run_id text, lease_token bigint, old_head bigint, new_head_hash bytea, new_state bigint, new_exit bigint, numbers bigint[], steps bytea[], payloads bytea[], changes text, contents bytea[], checks_inbox boolean) TO runbook;

REVOKE ALL ON FUNCTION runbook.apply_changes(project_id bigint, run_id text, lease_token bigint, changes jsonb, contents bytea[]) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.begin_rekey(project_id bigint, key_id text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.begin_rekey(project_id bigint, key_id text) TO runbook;

REVOKE ALL ON FUNCTION runbook.begin_staging(project_name text, staging_name text, run_ids text[], caller_keys text[]) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.begin_staging(project_name text, staging_name text, run_ids text[], caller_keys text[]) TO runbook;

REVOKE ALL ON FUNCTION runbook.begin_write(run_id text, lease_token bigint) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.caller_roles() FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.caller_roles() TO runbook;

REVOKE ALL ON FUNCTION runbook.check_merge(staging_id bigint, project_name text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.check_merge(staging_id bigint, project_name text) TO runbook;

REVOKE ALL ON FUNCTION runbook.delete_blobs(project_id bigint, stamp text, hashes text[]) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.delete_blobs(project_id bigint, stamp text, hashes text[]) TO runbook;

REVOKE ALL ON FUNCTION runbook.delete_pruned_leases(project_id bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.delete_pruned_leases(project_id bigint) TO runbook;

GRANT SELECT ON TABLE runbook.run TO runbook;

REVOKE ALL ON FUNCTION runbook.delete_run(removed runbook.run) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.discard_staging(staging_id bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.discard_staging(staging_id bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.fail(code text, message text, hint text) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.fail_stale(run_id text) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.forget_session(run_id text, lease_token bigint, lost_token bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.forget_session(run_id text, lease_token bigint, lost_token bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.idle_stamp(project_id bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.idle_stamp(project_id bigint) TO runbook;

GRANT SELECT ON TABLE runbook.run_lease TO runbook;

REVOKE ALL ON FUNCTION runbook.is_held(held runbook.run_lease) FROM PUBLIC;

GRANT SELECT ON TABLE runbook.project TO runbook;

REVOKE ALL ON FUNCTION runbook.is_staging(p runbook.project) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.lock_staging(staging_id bigint) FROM PUBLIC;

REVOKE ALL ON FUNCTION runbook.may_create_project(project_name text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.may_create_project(project_name text) TO runbook;

REVOKE ALL ON FUNCTION runbook.open_project(project_name text, creates boolean, caller_keys text[]) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.open_project(project_name text, creates boolean, caller_keys text[]) TO runbook;

REVOKE ALL ON FUNCTION runbook.prune_runs(project_id bigint, run_ids text[], heads bigint[], origins bytea[], pruned_at bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.prune_runs(project_id bigint, run_ids text[], heads bigint[], origins bytea[], pruned_at bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.publish_if_unchanged(move_id text, staging_id bigint, project_name text, changes text, contents bytea[], seen_admissions bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.publish_if_unchanged(move_id text, staging_id bigint, project_name text, changes text, contents bytea[], seen_admissions bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.put_message(project_id bigint, run_id text, lease_token bigint, inbox_name text, request_id text, content bytea) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.put_message(project_id bigint, run_id text, lease_token bigint, inbox_name text, request_id text, content bytea) TO runbook;

REVOKE ALL ON FUNCTION runbook.put_tick(project_id bigint, new_job text, new_schedule text, new_recipe bytea, new_once_for bytea, new_time bigint, new_state text, new_reason bytea, new_blocked_by text, new_deadline bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.put_tick(project_id bigint, new_job text, new_schedule text, new_recipe bytea, new_once_for bytea, new_time bigint, new_state text, new_reason bytea, new_blocked_by text, new_deadline bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.rekey_file_part(project_id bigint, key_id text, run_id text, file_name bytea, part_start bigint, old_hash text, new_data bytea) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.rekey_file_part(project_id bigint, key_id text, run_id text, file_name bytea, part_start bigint, old_hash text, new_data bytea) TO runbook;

REVOKE ALL ON FUNCTION runbook.rekey_intent(project_id bigint, key_id text, run_id text, account_name bytea, nonce_number bigint, old_intent bytea, new_intent bytea) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.rekey_intent(project_id bigint, key_id text, run_id text, account_name bytea, nonce_number bigint, old_intent bytea, new_intent bytea) TO runbook;

REVOKE ALL ON FUNCTION runbook.release_lease(run_id text, lease_token bigint, lease_name bytea, old_holder text, old_token bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.release_lease(run_id text, lease_token bigint, lease_name bytea, old_holder text, old_token bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.release_run(run_id text, lease_token bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.release_run(run_id text, lease_token bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.remove_message(project_id bigint, run_id text, lease_token bigint, message_id bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.remove_message(project_id bigint, run_id text, lease_token bigint, message_id bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.renew_run(run_id text, lease_token bigint, duration bigint, stop_after bigint, by_reaper boolean) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.renew_run(run_id text, lease_token bigint, duration bigint, stop_after bigint, by_reaper boolean) TO runbook;

REVOKE ALL ON FUNCTION runbook.replace_key(project_name text, key_id text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.replace_key(project_name text, key_id text) TO runbook;

REVOKE ALL ON FUNCTION runbook.retire_key(project_id bigint, key_id text, old_key_id text, stamp text) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.retire_key(project_id bigint, key_id text, old_key_id text, stamp text) TO runbook;

REVOKE ALL ON FUNCTION runbook.stage_rows(staging_id bigint, call_number bigint, run_id text, changes text, contents bytea[]) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.stage_rows(staging_id bigint, call_number bigint, run_id text, changes text, contents bytea[]) TO runbook;

REVOKE ALL ON FUNCTION runbook.take_lease(run_id text, lease_token bigint, lease_name bytea, new_holder text, duration bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.take_lease(run_id text, lease_token bigint, lease_name bytea, new_holder text, duration bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.take_run(run_id text, new_owner text, new_name bytea, new_host bytea, new_boot text, new_directory text, new_pid bigint, duration bigint, stop_after bigint, caller_format bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.take_run(run_id text, new_owner text, new_name bytea, new_host bytea, new_boot text, new_directory text, new_pid bigint, duration bigint, stop_after bigint, caller_format bigint) TO runbook;

REVOKE ALL ON FUNCTION runbook.write_changes(project_id bigint, run_id text, lease_token bigint, changes text, contents bytea[]) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.write_changes(project_id bigint, run_id text, lease_token bigint, changes text, contents bytea[]) TO runbook;

REVOKE ALL ON FUNCTION runbook.write_stamp(project_id bigint) FROM PUBLIC;
GRANT ALL ON FUNCTION runbook.write_stamp(project_id bigint) TO runbook;

GRANT SELECT ON TABLE runbook.blob TO runbook;

GRANT SELECT ON TABLE runbook.event_batch TO runbook;

GRANT SELECT ON TABLE runbook.event TO runbook;

GRANT SELECT ON TABLE runbook.file TO runbook;

GRANT SELECT ON TABLE runbook.file_part TO runbook;

GRANT SELECT ON TABLE runbook.intent TO runbook;

GRANT SELECT ON TABLE runbook.journal TO runbook;

GRANT SELECT ON TABLE runbook.lease TO runbook;

GRANT SELECT ON TABLE runbook.log_part TO runbook;

GRANT SELECT ON TABLE runbook.lost_session TO runbook;

GRANT SELECT ON TABLE runbook.message TO runbook;

GRANT SELECT ON TABLE runbook.move TO runbook;

GRANT SELECT ON TABLE runbook.nonce TO runbook;

GRANT SELECT ON TABLE runbook.pruned TO runbook;

GRANT SELECT ON TABLE runbook.retired_key TO runbook;

GRANT SELECT ON TABLE runbook.state TO runbook;

GRANT SELECT ON TABLE runbook.tick TO runbook;

GRANT SELECT ON TABLE runbook.version TO runbook;

