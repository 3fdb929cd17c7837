-- The keys that have been removed from project.key_ids. They must not encrypt again.
CREATE TABLE IF NOT EXISTS runbook.retired_key (project bigint, id text, PRIMARY KEY (project, id));

-- Makes the project accept only this key, after its other keys have been lost.
CREATE OR REPLACE FUNCTION runbook.replace_key(project_name text, key_id text)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  PERFORM runbook.begin_write('', 0);
  INSERT INTO runbook.retired_key SELECT id, unnest(array_remove(key_ids, key_id))
    FROM runbook.project WHERE name = project_name ON CONFLICT DO NOTHING;
  UPDATE runbook.project SET key_ids = ARRAY[key_id] WHERE name = project_name;
END $$;

-- Raises an error unless this is the project's newest key, and keeps it so until the commit. Two
-- rekeys with different keys therefore cannot work against each other.
CREATE OR REPLACE FUNCTION runbook.begin_rekey(project_id bigint, key_id text)
RETURNS void LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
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

-- Replaces a part, unless a session has done so since it was read. `old_hash` is its SHA-256. The
-- file's digest depends on the old key; without one, the next session uploads the file again.
CREATE OR REPLACE FUNCTION runbook.rekey_file_part(
  project_id bigint, key_id text, run_id text, file_name bytea, part_start bigint, old_hash text, new_data bytea)
RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT runbook.begin_rekey(project_id, key_id);
  UPDATE runbook.file SET digest = '' WHERE run = run_id AND name = file_name;
  UPDATE runbook.file_part SET data = new_data
    WHERE run = run_id AND name = file_name AND start = part_start AND sha256(data) = decode(old_hash, 'hex');
$$;

-- Likewise replaces the intent of an open call or of a nonce.
CREATE OR REPLACE FUNCTION runbook.rekey_intent(
  project_id bigint, key_id text, run_id text, account_name bytea, nonce_number bigint, old_intent bytea, new_intent bytea)
RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT runbook.begin_rekey(project_id, key_id);
  UPDATE runbook.intent SET intent = new_intent WHERE run = run_id AND intent = old_intent;
  UPDATE runbook.nonce SET intent = new_intent
    WHERE account = account_name AND nonce = nonce_number AND run = run_id AND intent = old_intent;
$$;

-- Like idle_stamp, but also changes if the owner of a run has written only files.
CREATE OR REPLACE FUNCTION runbook.write_stamp(project_id bigint)
RETURNS text LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT runbook.idle_stamp(project_id) || '/' || coalesce(sum(l.token), 0)
  FROM runbook.run_lease l JOIN runbook.run r ON r.id = l.run WHERE r.project = project_id
$$;

-- Retires a key that nothing needed when write_stamp was `stamp`. Returns false, and does nothing,
-- if that has changed. The table lock keeps a session from starting before the commit.
CREATE OR REPLACE FUNCTION runbook.retire_key(project_id bigint, key_id text, old_key_id text, stamp text)
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
SET lock_timeout = '200ms' AS $$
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
