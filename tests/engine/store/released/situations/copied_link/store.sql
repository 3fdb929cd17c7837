PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('77c426744aae891e70883eb01968bff3eae254f4df269cd1e3a476bd9458672b',X'6C6F63616C2070203D20726563697065207B20207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A7374657028277075626C697368272C2066756E6374696F6E28290A202066732E636F7079282763757272656E742E636F6E66272C20276C6976652E636F6E6627290A2020656666656374202772656C6F6164270A656E64290A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184023508,1,0,0,0,0,-1572705515045157286,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184023511,2,0,0,0,0,985184729296846468,'','{"pid":22242,"user":"root","host":"example","boot":"046d7688-2ab0-4077-9de7-db170767dc4c","options":{"accept_new":false,"answers":{},"boot_directory":"d80209863d4061f9d55b2105047c8563","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"de649f9db929c50c49fdff3fd72ce5a1","directory_seed":"c806f0fdf5835a24","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184023511,15,0,0,0,0,5997751212281205515,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184023531,15,0,0,0,0,1442346320162279725,'','{"function":"source","key":"r.lua","value":"77c426744aae891e70883eb01968bff3eae254f4df269cd1e3a476bd9458672b"}');
INSERT INTO "event" VALUES(1099511627781,1799184023532,6,0,1,1,3200436667585238498,-1372571038970132574,'publish','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627782,1799184023533,15,0,0,0,0,-3188637476122187884,'','{"function":"later sources","key":"input current.conf","value":[[6,"7dd6f5baa9ebccaa"]]}');
INSERT INTO "event" VALUES(1099511627783,1799184023536,15,0,0,0,0,-6652468806666691471,'','{"function":"file","key":"live.conf","value":{"hash":"09f975d5eb81f60b9962f08e1bb187bce8e74d39cdf6a4756f02d9c40493a19c","type":"link"}}');
INSERT INTO "event" VALUES(1099511627784,1799184023536,15,0,0,0,0,-4311847039923983606,'publish','{"function":"file writer","key":"live.conf","value":{"creates":false,"once":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184023536,15,0,0,0,0,7456270125471490477,'publish','{"function":"replay warning","key":"unfollowed link ","value":{"call":"","kind":"unfollowed link","text":"fs.copy did not follow the symbolic link current.conf, as cp would. To follow it, set edition = 2 in the recipe''s header"}}');
INSERT INTO "event" VALUES(1099511627786,1799184023543,15,0,0,1,0,-5508642997678082632,'publish','{"function":"trace","value":{"id":"local-04c7944f-9f19-4fc1-9c88-75be5c572278","lines":1,"protection":0}}');
INSERT INTO "event" VALUES(1099511627787,1799184023543,12,0,0,1,0,7281640513367323831,'publish','{"primitive":"process.run","fingerprint":"f94b66ab4d594c7dc379b37b71beaa12","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","reload"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload"}');
INSERT INTO "event" VALUES(1099511627788,1799184023557,14,0,0,1,0,139126069293366109,'publish','{"call":11,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627789,1799184023559,15,0,0,0,0,-4083464276252088990,'','{"function":"later sources","key":"usage 13","value":{"effect":true,"inputs":{"current.conf":true},"keeps":false,"several":true}}');
INSERT INTO "event" VALUES(1099511627790,1799184023559,7,3,0,1,0,6639664662536549035,'publish','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload exited with status 1; it printed nothing","path":"publish","transient":false}');
INSERT INTO "event" VALUES(1099511627791,1799184023559,15,0,0,0,0,-3245938692239577505,'','{"function":"later sources","key":"inputs verified","value":14}');
INSERT INTO "event" VALUES(1099511627792,1799184023568,3,4,0,0,0,-865767796563834416,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' reload exited with status 1; it printed nothing","path":"publish","transient":false}}');
CREATE TABLE intent (
  run TEXT NOT NULL, call INTEGER NOT NULL, step TEXT NOT NULL, primitive TEXT NOT NULL,
  resource TEXT NOT NULL, intent TEXT NOT NULL, PRIMARY KEY (run, call)) WITHOUT ROWID;
CREATE TABLE lease (
  name TEXT PRIMARY KEY, holder TEXT NOT NULL, token INTEGER NOT NULL,
  expires INTEGER NOT NULL) WITHOUT ROWID;
CREATE TABLE message (
  id INTEGER PRIMARY KEY AUTOINCREMENT, run TEXT NOT NULL, payload TEXT NOT NULL);
CREATE TABLE nonce (
  id INTEGER PRIMARY KEY, account TEXT NOT NULL, nonce INTEGER NOT NULL, run TEXT NOT NULL,
  call INTEGER NOT NULL, state INTEGER NOT NULL, step TEXT NOT NULL, intent TEXT NOT NULL);
CREATE TABLE pruned (
  number INTEGER PRIMARY KEY, id TEXT NOT NULL, recipe TEXT NOT NULL, created INTEGER NOT NULL,
  updated INTEGER NOT NULL, state INTEGER NOT NULL, exit INTEGER NOT NULL, once_for TEXT NOT NULL,
  origin TEXT NOT NULL, time INTEGER NOT NULL, stage INTEGER NOT NULL);
CREATE TABLE run (
  number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, recipe TEXT NOT NULL, name TEXT NOT NULL,
  created INTEGER NOT NULL, updated INTEGER NOT NULL, state INTEGER NOT NULL,
  exit INTEGER NOT NULL, head INTEGER NOT NULL, head_hash BLOB NOT NULL, lock TEXT NOT NULL, child_locks TEXT NOT NULL DEFAULT '[]', once_for TEXT NOT NULL DEFAULT '');
INSERT INTO "run" VALUES(1,'43b7-ready-deer','r.lua','r',1799184023496,1799184023568,4,1,16,X'D009D7ABC62CFCF3E365FC13DEA14E3B89CB54CC5F5769E6EB786177852E4423','','[]','');
CREATE TABLE state (
  id INTEGER PRIMARY KEY, key TEXT NOT NULL, value TEXT NOT NULL, run TEXT NOT NULL,
  step TEXT NOT NULL, time INTEGER NOT NULL);
CREATE INDEX state_by_key ON state (key, id);
CREATE VIEW journal AS
  SELECT run.id AS run, event.id & 0xffffffffff AS sequence, time, type, event.state AS state, kind,
         attempt, body, link, step, payload
  FROM event JOIN run ON run.number = event.id >> 40;
CREATE UNIQUE INDEX nonce_by_account ON nonce (account, nonce, run, call);
CREATE INDEX pruned_by_id ON pruned (id);
CREATE INDEX run_by_time ON run (created);
CREATE INDEX run_by_state ON run (state, created);
CREATE INDEX run_by_file ON run (substr(recipe, length(rtrim(recipe, replace(recipe, '/', ''))) + 1), created);
CREATE INDEX run_by_file_and_state ON run (substr(recipe, length(rtrim(recipe, replace(recipe, '/', ''))) + 1) || '', state, created);
CREATE INDEX run_by_once_for ON run (once_for) WHERE once_for <> '';
DELETE FROM "sqlite_sequence";
COMMIT;
