-- Returns whether the lease's owner may still write, or its commands may still be running.
CREATE OR REPLACE FUNCTION runbook.is_held(held runbook.run_lease) RETURNS boolean LANGUAGE sql AS $$
  SELECT held.owner IS NOT NULL AND greatest(held.expires, held.stop_by) > clock_timestamp()
$$;

-- Deletes all rows of a run except its lease, nonces and project state.
CREATE OR REPLACE FUNCTION runbook.delete_run(removed runbook.run) RETURNS void LANGUAGE plpgsql AS $$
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

-- Prunes each run that has no owner and is still at its entry in `heads`. Returns the IDs that are
-- pruned by now. Callers pass runs in the same order, the oldest first.
CREATE OR REPLACE FUNCTION runbook.prune_runs(
  project_id bigint, run_ids text[], heads bigint[], origins bytea[], pruned_at bigint)
RETURNS text[] LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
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

-- Deletes the leases of pruned runs. This is a separate transaction, because take_run may be
-- waiting for a row that prune_runs has locked.
CREATE OR REPLACE FUNCTION runbook.delete_pruned_leases(project_id bigint)
RETURNS void LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  DELETE FROM runbook.run_lease WHERE run IN (
    SELECT l.run FROM runbook.run_lease l JOIN runbook.pruned p ON p.id = l.run
    WHERE p.project = project_id AND NOT runbook.is_held(l) FOR UPDATE OF l SKIP LOCKED)
$$;

-- Returns a value that changes whenever the project gains or loses an event. Returns NULL while one
-- of its runs has an owner, which may commit a blob before the event that names it. A run that is
-- starting has no row yet, so its project is unknown.
CREATE OR REPLACE FUNCTION runbook.idle_stamp(project_id bigint)
RETURNS text LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
  SELECT (SELECT concat_ws('/', count(*), sum(head), sum(number)) FROM runbook.run WHERE project = project_id)
  WHERE NOT EXISTS (
    SELECT FROM runbook.run_lease l LEFT JOIN runbook.run r ON r.id = l.run
    WHERE l.owner IS NOT NULL AND runbook.is_held(l) AND coalesce(r.project, project_id) = project_id)
$$;

-- Deletes blobs that no event named when idle_stamp was `stamp`. Returns false, and does nothing, if
-- that has changed.
CREATE OR REPLACE FUNCTION runbook.delete_blobs(project_id bigint, stamp text, hashes text[])
RETURNS boolean LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
SET lock_timeout = '2s' AS $$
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
