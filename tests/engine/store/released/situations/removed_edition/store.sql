PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('2cccd3dd48179da3ca652bf7467b82725d89e8c65a4afde23e431117174e01e3',X'6C6F63616C2070726F6D707473203D2072657175697265202770726F6D707473270A6C6F63616C2070203D20726563697065207B2065646974696F6E203D2034207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E2829206566666563742027756E6C6F636B2720656E64290A7374657028276E6574776F726B272C207B20756E646F203D2066756E6374696F6E282920656666656374202764656C657465206E6574776F726B2720656E64207D2C2066756E6374696F6E28292065666665637420276E6574776F726B2720656E64290A69662070726F6D7074732E69735F6E65772829207468656E206163742027706C616E2720656E640A66696E616C6C792866756E6374696F6E2829206566666563742027636C6F73652074756E6E656C2720656E64290A737465702827766D272C207B20756E646F203D2066756E6374696F6E282920656666656374202764656C65746520766D2720656E64207D2C2066756E6374696F6E2829206566666563742027766D2720656E64290A61637420276465706C6F79270A');
INSERT INTO "blob" VALUES('39e095ae39c6f2a50c1a9560578c7e9bb2413ff013e789a3272a354d163c362e',X'6C6F63616C205F2C2068616E646C6573203D202E2E2E0A72657475726E207B2069735F6E6577203D2066756E6374696F6E28292072657475726E2068616E646C65732E65646974696F6E2829203E3D203220656E64207D0A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184039701,1,0,0,0,0,-5307173561519569566,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184039716,2,0,0,0,0,865961306612878487,'','{"pid":24616,"user":"root","host":"example","boot":"0c5c22ce-8f20-4246-8d1d-e8bb90b37908","options":{"accept_new":false,"answers":{},"boot_directory":"8bc149722e13be0af8c8e9c41187c701","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_edition":4,"defaults_revision":2,"directory":"e39fdc4e125c648e98d9c1ae52df4d5b","directory_seed":"75f054f71248dd0a","edition":4,"rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184039716,15,0,0,0,0,3759025190496961224,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184039752,15,0,0,0,0,1365858652446370342,'','{"function":"source","key":"r.lua","value":"2cccd3dd48179da3ca652bf7467b82725d89e8c65a4afde23e431117174e01e3"}');
INSERT INTO "event" VALUES(1099511627781,1799184039752,15,0,0,0,0,3307864512246876006,'','{"function":"source","key":"lib/prompts.lua","value":"39e095ae39c6f2a50c1a9560578c7e9bb2413ff013e789a3272a354d163c362e"}');
INSERT INTO "event" VALUES(1099511627782,1799184039756,6,0,1,1,0,3639337809614983624,'network','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627783,1799184039757,12,0,0,1,0,6469938156245035805,'network','{"primitive":"process.run","fingerprint":"5b3628f6bde29cd4f3059be7f9d2e2f8","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' network"}');
INSERT INTO "event" VALUES(1099511627784,1799184039776,14,0,0,1,0,5319552035764339721,'network','{"call":7,"result":{"code":0,"ms":8,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627785,1799184039776,15,0,0,0,0,7908600106598109366,'','{"function":"later sources","key":"usage 9","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627786,1799184039777,7,2,0,1,0,-8808073651547314218,'network','null');
INSERT INTO "event" VALUES(1099511627787,1799184039777,6,0,1,1,0,-2676564348533920935,'plan','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627788,1799184039777,12,0,0,1,0,5445150417161445749,'plan','{"primitive":"process.run","fingerprint":"800f81e1162e211ddf4c1752d24e3c18","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","plan"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' plan"}');
INSERT INTO "event" VALUES(1099511627789,1799184039779,14,0,0,1,0,1056939653329615129,'plan','{"call":12,"result":{"code":0,"ms":1,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184039779,7,2,0,1,0,7384569523742949937,'plan','"plan"');
INSERT INTO "event" VALUES(1099511627791,1799184039779,6,0,1,1,0,2541011226601427228,'vm','{"site":"r.lua:14","has_undo":true}');
INSERT INTO "event" VALUES(1099511627792,1799184039780,12,0,0,1,0,8552738325595175841,'vm','{"primitive":"process.run","fingerprint":"c225acb348d9c9ca506facf71fb6c3a3","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","vm"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' vm"}');
INSERT INTO "event" VALUES(1099511627793,1799184039791,14,0,0,1,0,8179729245755692015,'vm','{"call":16,"result":{"code":0,"ms":4,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627794,1799184039791,7,2,0,1,0,1871480164359403926,'vm','null');
INSERT INTO "event" VALUES(1099511627795,1799184039791,6,0,1,1,0,6962429527653009525,'deploy','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627796,1799184039792,12,0,0,1,0,-6320638066659399430,'deploy','{"primitive":"process.run","fingerprint":"5c33dbc5383d69162740f7878697bfdf","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","deploy"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy"}');
INSERT INTO "event" VALUES(1099511627797,1799184039796,14,0,0,1,0,4544393841051230855,'deploy','{"call":20,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627798,1799184039797,15,0,0,0,0,7767319305331595489,'','{"function":"later sources","key":"usage 22","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627799,1799184039797,7,3,0,1,0,-1134928435508894756,'deploy','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy","exit":1,"file":"r.lua","line":6,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy exited with status 1; it printed nothing","path":"deploy","transient":false}');
INSERT INTO "event" VALUES(1099511627800,1799184039797,3,4,0,0,0,4895891722463347689,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy","exit":1,"file":"r.lua","line":6,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' deploy exited with status 1; it printed nothing","path":"deploy","transient":false}}');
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
INSERT INTO "run" VALUES(1,'8086-easy-orca','r.lua','r',1799184039675,1799184039797,4,1,24,X'E903340095B3F14337D96218755546CFF7C436C1F7D4AAFD81DF27F71FF81E32','','[]','');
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
