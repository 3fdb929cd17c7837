-- Observes the store's fenced functions without relying on their own checks: each is moved to the schema `audit`, and
-- replaced by a wrapper that calls it and records the caller's token next to the current one.
CREATE SCHEMA audit;

-- head: the run's last event after the write. host: of the lease's owner.
CREATE TABLE audit.write (
  id bigint GENERATED ALWAYS AS IDENTITY, function text, run text, token bigint, current_token bigint, host text,
  head bigint, time timestamptz DEFAULT clock_timestamp());

-- Counts attempts with a stale token. Unlike a row, a sequence keeps its value when the attempt is rolled back.
CREATE SEQUENCE audit.stale_attempts MINVALUE 0 START 0;
SELECT nextval('audit.stale_attempts');

DO $$
DECLARE
  f record;
BEGIN
  -- release_run accepts a stale token by design.
  FOR f IN SELECT proname AS name, pg_get_function_arguments(oid) AS parameters, pg_get_function_result(oid) AS result,
      pg_get_function_identity_arguments(oid) AS signature, array_to_string(proargnames, ', ') AS arguments
    FROM pg_proc WHERE pronamespace = 'runbook'::regnamespace AND prosecdef AND proname <> 'release_run'
      AND proargnames @> '{run_id, lease_token}'
  LOOP
    EXECUTE format('ALTER FUNCTION runbook.%I(%s) SET SCHEMA audit', f.name, f.signature);
    EXECUTE format($wrapper$
      CREATE FUNCTION runbook.%1$I(%2$s) RETURNS %3$s LANGUAGE plpgsql SECURITY DEFINER AS $body$
      DECLARE
        called record;
      BEGIN
        PERFORM nextval('audit.stale_attempts') FROM runbook.run_lease
          WHERE run = run_id AND lease_token NOT IN (0, token);
        SELECT audit.%1$I(%4$s) AS result INTO called;
        INSERT INTO audit.write (function, run, token, current_token, host, head)
          SELECT %1$L, run_id, lease_token, l.token, convert_from(l.host, 'UTF8'), r.head
          FROM runbook.run_lease l LEFT JOIN runbook.run r ON r.id = l.run WHERE l.run = run_id AND lease_token <> 0;
        RETURN %5$s;
      END $body$
    $wrapper$, f.name, f.parameters, f.result, f.arguments, CASE f.result WHEN 'void' THEN '' ELSE 'called.result' END);
  END LOOP;
END $$;
