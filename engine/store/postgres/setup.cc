// Implements database_setup.h.

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <string>

#include "engine/base/error.h"
#include "engine/base/text/shown_text.h"
#include "engine/store/database_setup.h"
#include "engine/store/postgres/connection.h"
#include "engine/store/postgres/schema.h"

namespace runbook {
namespace {

// The table locks exclude another init. Waiting for them is given up before deadlock_timeout, so
// that a running session is never chosen as the victim of a deadlock.
constexpr const char* kBeforeSchema = R"sql(SET LOCAL client_min_messages = warning;

-- Checks the caller's privileges and the existing format, and excludes other writers.
DO $$
DECLARE
  schema_owner regrole;
  tables text;
  found_format integer;
BEGIN
  BEGIN
    IF to_regnamespace('runbook') IS NULL THEN
      CREATE SCHEMA runbook;
    END IF;
  EXCEPTION
    WHEN unique_violation OR duplicate_schema THEN  -- another init was faster
    WHEN insufficient_privilege THEN
      RAISE EXCEPTION USING ERRCODE = 'R5008',
        MESSAGE = format('role %s may not create a schema in database %s', current_user, current_database()),
        HINT = 'connect as the owner of the database, or give an administrator the output of: runbook store init --print';
  END;
  SELECT nspowner INTO schema_owner FROM pg_catalog.pg_namespace WHERE nspname = 'runbook';
  IF NOT pg_has_role(schema_owner, 'USAGE') THEN
    RAISE EXCEPTION USING ERRCODE = 'R5008',
      MESSAGE = format('the schema runbook belongs to role %s, not to %s', schema_owner, current_user),
      HINT = 'connect as that role, or give an administrator the output of: runbook store init --print';
  END IF;
  SELECT string_agg(format('runbook.%I', tablename), ', ' ORDER BY tablename) INTO tables
    FROM pg_catalog.pg_tables WHERE schemaname = 'runbook';
  IF tables IS NULL THEN
    RETURN;
  END IF;
  FOR attempt IN 1..30 LOOP
    BEGIN
      SET LOCAL lock_timeout = '200ms';
      EXECUTE format('LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE', tables);
      EXIT;
    EXCEPTION WHEN lock_not_available THEN
      IF attempt = 30 THEN
        RAISE EXCEPTION USING ERRCODE = 'R5008', MESSAGE = 'a long transaction is using the tables of runbook',
          HINT = 'find it in pg_stat_activity, and repeat the command when it has ended';
      END IF;
      PERFORM pg_sleep(0.2);
    END;
  END LOOP;
  SET LOCAL lock_timeout = '5s';
  SELECT max(format) INTO found_format FROM runbook.version;
  IF found_format > {format} THEN
    RAISE EXCEPTION USING ERRCODE = 'R5003', MESSAGE = format(
      'the database has format %s; this version of runbook reads formats up to {format}', found_format);
  END IF;
END $$;

)sql";

constexpr const char* kAfterSchema = R"sql(
-- Members of the group role can read the tables, and write only through functions.
REVOKE EXECUTE ON ALL FUNCTIONS IN SCHEMA runbook FROM PUBLIC;
DO $$
DECLARE
  group_role name;
  signature regprocedure;
BEGIN
  IF NOT EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = '{role}') THEN
    BEGIN
      CREATE ROLE "{role}" NOLOGIN;
    EXCEPTION
      WHEN unique_violation OR duplicate_object THEN  -- created meanwhile for another database
      WHEN insufficient_privilege THEN
        RAISE EXCEPTION USING ERRCODE = 'R5008',
          MESSAGE = format('the group role {role} does not exist, and role %s may not create it', current_user),
          HINT = format('ask an administrator to run CREATE ROLE %I NOLOGIN ADMIN %I, or name an existing role: '
            'runbook store init --role %s', '{role}', current_user, current_user);
    END;
  END IF;
  -- The group roles of earlier setups also need the tables and functions that a migration adds.
  FOR group_role IN SELECT '{role}'::name UNION
      SELECT r.rolname FROM pg_catalog.pg_proc p, aclexplode(p.proacl) a, pg_catalog.pg_roles r
      WHERE p.oid = 'runbook.append'::regproc AND r.oid = a.grantee AND r.oid <> p.proowner LOOP
    EXECUTE format('GRANT USAGE ON SCHEMA runbook TO %I', group_role);
    EXECUTE format('GRANT SELECT ON ALL TABLES IN SCHEMA runbook TO %I', group_role);
    FOR signature IN SELECT oid FROM pg_catalog.pg_proc
        WHERE pronamespace = 'runbook'::regnamespace AND prosecdef LOOP
      EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %I', signature, group_role);
    END LOOP;
  END LOOP;
END $$;
)sql";

// Finished runs have state 6, 7 or 8.
constexpr const char* kKeyUsage = R"sql(
SELECT p.key_ids, count(f.run),
  count(*) FILTER (WHERE r.state NOT IN (6, 7, 8) AND coalesce(f.run, i.run) IS NOT NULL),
  coalesce(sum(i.count), 0)::bigint + coalesce(sum(n.count), 0)::bigint
FROM runbook.project p LEFT JOIN runbook.run r ON r.project = p.id
  LEFT JOIN (SELECT DISTINCT run FROM runbook.file WHERE is_encrypted) f ON f.run = r.id
  LEFT JOIN (SELECT run, count(*) FROM runbook.intent
    WHERE position('"encrypted:'::bytea IN intent) > 0 GROUP BY run) i ON i.run = r.id
  LEFT JOIN (SELECT run, count(*) FROM runbook.nonce GROUP BY run) n ON n.run = r.id
WHERE p.name = $1 GROUP BY p.id)sql";

// The owner comes last: it is the only grantee after `store init --role OWNER`.
constexpr const char* kGroupRoles = R"sql(
SELECT r.rolname FROM pg_catalog.pg_proc p, aclexplode(p.proacl) a, pg_catalog.pg_roles r
WHERE p.pronamespace = to_regnamespace('runbook') AND p.proname = 'append' AND r.oid = a.grantee
  AND ($2::integer = 0 OR NOT (r.rolcanlogin OR r.oid = p.proowner))
ORDER BY r.oid = p.proowner, r.rolname <> $1, r.oid)sql";

constexpr const char* kGrantMember = R"sql(
DO $$
BEGIN
  IF NOT pg_has_role('{member}', '{role}', 'USAGE') THEN
    GRANT "{role}" TO "{member}";
  END IF;
EXCEPTION
  WHEN undefined_object THEN
    RAISE EXCEPTION USING ERRCODE = 'R5008', MESSAGE = 'role {member} does not exist',
      HINT = 'correct --grant, or create the role: createuser --pwprompt {member}';
  WHEN insufficient_privilege THEN
    RAISE EXCEPTION USING ERRCODE = 'R5008',
      MESSAGE = format('role %s may not add members to role {role}', current_user),
      HINT = format('ask an administrator to run GRANT %I TO %I', '{role}', '{member}');
END $$;
)sql";

/// The name is written into SQL, as a string and as an identifier.
void require_role_name(const std::string& role) {
  constexpr std::size_t kLongestName = 63;
  const bool is_plain = std::ranges::all_of(role, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '@';
  });
  if (role.empty() || role.size() > kLongestName || !is_plain) {
    refuse(Code::usage, fmt::format("\"{}\" is not a valid role name", one_line(role)),
           "use up to 63 letters, digits and the characters _ - . @");
  }
  if (role == "public" || role == "none" || role.starts_with("pg_")) {
    refuse(Code::usage, fmt::format("the role name \"{}\" is reserved by PostgreSQL", role),
           "name a role of your own");
  }
}

std::string init_statements(const std::string& role, const std::vector<std::string>& members) {
  require_role_name(role);
  std::string grants;
  for (const std::string& member : members) {
    require_role_name(member);
    grants +=
        fmt::format(fmt::runtime(kGrantMember), fmt::arg("role", role), fmt::arg("member", member));
  }
  return fmt::format(fmt::runtime(kBeforeSchema), fmt::arg("format", postgres::kSchemaFormat)) +
         postgres::schema_statements() +
         fmt::format(fmt::runtime(kAfterSchema), fmt::arg("role", role)) + grants;
}

}  // namespace

std::string init_database_sql(const std::string& role, const std::vector<std::string>& members) {
  return "BEGIN;\n" + init_statements(role, members) + "COMMIT;\n";
}

std::string current_group_role(const SharedStoreSettings& settings, bool needs_members) {
  postgres::Connection connection(settings);
  const std::string standard = kDefaultGroupRole;
  postgres::Result roles =
      connection.query(kGroupRoles, standard, std::int64_t{needs_members ? 1 : 0});
  return roles.next() ? roles.text(0) : standard;
}

InitOutcome init_database(const SharedStoreSettings& settings, const std::string& role,
                          const std::vector<std::string>& members) {
  const std::string statements = init_statements(role, members);
  postgres::Connection connection(settings);
  postgres::Result before = connection.query(
      "SELECT current_database(),"
      " EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'runbook'),"
      " EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = $1),"
      " EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = 'runbook'"
      "  AND tablename = 'version' AND pg_has_role(tableowner, 'USAGE'))",
      role);
  before.next();
  // For any role but the owner, the statements report the better error.
  const bool migrates =
      before.integer(3) != 0 &&
      connection.query("SELECT FROM runbook.version WHERE format < $1", postgres::kSchemaFormat)
          .next();
  connection.execute_script(statements);
  return {before.text(0), before.integer(1) != 0, before.integer(2) != 0, migrates};
}

bool add_project(const SharedStoreSettings& settings) {
  postgres::Connection connection(settings);
  const bool is_member =
      connection
          .query(
              "SELECT FROM pg_catalog.pg_proc WHERE pronamespace = to_regnamespace('runbook')"
              " AND proname = 'may_create_project' AND has_function_privilege(oid, 'EXECUTE')")
          .next();
  return is_member && !settings.project.empty() &&
         connection
             .query(
                 "SELECT runbook.open_project($1, true, '{}')"
                 " WHERE (SELECT max(format) FROM runbook.version) = $2"
                 " AND (SELECT bool_and(name <> $1) FROM runbook.project)",
                 settings.project, postgres::kSchemaFormat)
             .next();
}

KeyUsage read_key_usage(const SharedStoreSettings& settings) {
  postgres::Connection connection(settings);
  postgres::require_schema(connection);
  postgres::Result usage = connection.query(kKeyUsage, settings.project);
  if (!usage.next()) {
    return {};
  }
  return {usage.texts(0), usage.integer(1), usage.integer(2), usage.integer(3)};
}

void replace_project_key(const SharedStoreSettings& settings, const std::string& key_id) {
  postgres::Connection connection(settings);
  postgres::require_schema(connection);
  connection.query("SELECT runbook.replace_key($1, $2)", settings.project, key_id);
}

}  // namespace runbook
