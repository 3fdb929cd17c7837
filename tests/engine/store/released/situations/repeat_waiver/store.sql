PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('9bf45031520604e2bdd390af4e7c45174bd061a22feb11381a136575af42d18a',X'6C6F63616C2070203D20726563697065207B206F6E5F7265706C6179203D202772657065617427207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A737465702827636F7079272C2066756E6374696F6E28292070726F636573732E72756E207B20276370272C20276170702E636F6E66272C20276C6976652E636F6E66272C206964656D706F74656E74203D2074727565207D20656E64290A6163742027636865636B270A7374657028276163746976617465272C2066756E6374696F6E28292070726F636573732E73682027636174206C6976652E636F6E66203E3E6C65646765722720656E64290A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184021709,1,0,0,0,0,-4079650409944896510,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184021715,2,0,0,0,0,-6366110720525414192,'','{"pid":21787,"user":"root","host":"example","boot":"b9ea8aa6-50a8-4ad7-8252-d9270032f792","options":{"accept_new":false,"answers":{},"boot_directory":"614579298692b5e6f501bd8e6bfefcf2","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"51278e8e56ef661e1eaee736fa672e03c635f794"},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"ea6f0ac4950ad1a926445218af73cd8a","directory_seed":"9f858a6d61b1dc53","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184021715,15,0,0,0,0,-4493545895781537237,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184021733,15,0,0,0,0,-4477860701632605640,'','{"function":"source","key":"r.lua","value":"9bf45031520604e2bdd390af4e7c45174bd061a22feb11381a136575af42d18a"}');
INSERT INTO "event" VALUES(1099511627781,1799184021733,6,0,1,1,460288887564895105,7885471343611097913,'copy','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627782,1799184021748,15,0,0,0,0,-5541474725038509147,'','{"function":"later sources","key":"sources","value":{"commit":"51278e8e56ef661e1eaee736fa672e03c635f794","modified":{},"newest":"1799184021708000000","own":[],"partial":false,"sequence":2}}');
INSERT INTO "event" VALUES(1099511627783,1799184021748,15,0,0,0,0,5562410838443408572,'','{"function":"later sources","key":"usage 7","value":{"effect":true,"inputs":{},"keeps":true,"reads":{"directories":[],"files":["app.conf"],"listings":[],"problem":""},"repeat":true,"several":false}}');
INSERT INTO "event" VALUES(1099511627784,1799184021748,7,2,0,1,0,-8541732473365555964,'copy','null');
INSERT INTO "event" VALUES(1099511627785,1799184021748,6,0,1,1,0,-8915367703827038958,'check','{"site":"r.lua:8"}');
INSERT INTO "event" VALUES(1099511627786,1799184021748,12,0,0,1,0,1040078249737203422,'check','{"primitive":"process.run","fingerprint":"8475b2fca160533bf9f144a4f8ec920e","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","check"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check"}');
INSERT INTO "event" VALUES(1099511627787,1799184021757,14,0,0,1,0,-2331041477561498626,'check','{"call":10,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627788,1799184021758,15,0,0,0,0,257342868982449429,'','{"function":"later sources","key":"usage 12","value":{"effect":true,"inputs":{},"keeps":true,"repeat":true,"several":false}}');
INSERT INTO "event" VALUES(1099511627789,1799184021758,7,3,0,1,0,-3889360822917811799,'check','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check exited with status 1; it printed nothing","path":"check","transient":false}');
INSERT INTO "event" VALUES(1099511627790,1799184021766,15,0,0,0,0,6770374605202952330,'','{"function":"later sources","key":"sources","value":{"commit":"51278e8e56ef661e1eaee736fa672e03c635f794","modified":{},"newest":"1799184021708000000","own":[],"partial":false,"sequence":13}}');
INSERT INTO "event" VALUES(1099511627791,1799184021766,15,0,0,0,0,-8308986356245499749,'','{"function":"later sources","key":"source sizes","value":{"absent":{},"sequence":13,"sizes":{"":",6"}}}');
INSERT INTO "event" VALUES(1099511627792,1799184021773,15,0,0,0,0,3118771409724945885,'','{"function":"later sources","key":"git","value":{"changes":"","commit":"51278e8e56ef661e1eaee736fa672e03c635f794","files":[],"session":1}}');
INSERT INTO "event" VALUES(1099511627793,1799184021773,3,4,0,0,0,-5356801455900403684,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' check exited with status 1; it printed nothing","path":"check","transient":false}}');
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
INSERT INTO "run" VALUES(1,'c000-wise-raven','r.lua','r',1799184021700,1799184021773,4,1,17,X'1CD8C21875D1A8B50C664B604478B99AFE9A013A88B946F699C60C278F7AB20F','','[]','');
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
