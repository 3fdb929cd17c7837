PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('407bcbe1b3eb421c22bb765f3f4992fe0bc42424961a72aa264285299d1e079f',X'6C6F63616C2070203D20726563697065207B20207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E2829206566666563742027756E6C6F636B2720656E64290A66696E616C6C792866756E6374696F6E28292070726F636573732E72756E207B20277368272C20272D63272C202767726570202D7120647261696E206C6564676572207C7C206563686F20647261696E203E3E6C65646765723B205B2021202D652068616E672D647261696E205D207C7C20736C65657020363030272C206964656D706F74656E74203D2074727565207D20656E64290A66696E616C6C792866756E6374696F6E2829206566666563742027636C6F73652074756E6E656C2720656E64290A676174652027676F270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184019209,1,0,0,0,0,-7387495037006495709,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184019215,2,0,0,0,0,6507581963205179789,'','{"pid":21227,"user":"root","host":"example","boot":"8a6ff0a7-64e8-417c-8d76-05dec968266c","options":{"accept_new":false,"answers":{},"boot_directory":"06c6a57ae60660a60f8573d1f0e95e64","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"d877ba7771d9b5cdc6d99a6192825f2e","directory_seed":"ba396b869959239e","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184019215,15,0,0,0,0,-1963124543562461424,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184019241,15,0,0,0,0,-5758263736322162636,'','{"function":"source","key":"r.lua","value":"407bcbe1b3eb421c22bb765f3f4992fe0bc42424961a72aa264285299d1e079f"}');
INSERT INTO "event" VALUES(1099511627781,1799184019244,6,0,5,1,0,-7761824554693253847,'go','{"site":"r.lua:12"}');
INSERT INTO "event" VALUES(1099511627782,1799184019244,16,0,0,1,0,6600787913432311532,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627783,1799184019244,9,0,0,1,0,-7138897301954378040,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627784,1799184019245,3,3,0,0,0,3559850456838823204,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve 3154-cool-seal go, then runbook resume 3154-cool-seal; or in one command: runbook resume 3154-cool-seal --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184019356,25,0,0,0,0,8649301690586736056,'','{"actor":"root@example"}');
INSERT INTO "event" VALUES(1099511627786,1799184019372,2,0,0,0,0,-9048095280613018777,'','{"resumed":true,"pid":21246,"user":"root","host":"example","boot":"8a6ff0a7-64e8-417c-8d76-05dec968266c","options":{"accept_new":false,"answers":{},"boot_directory":"06c6a57ae60660a60f8573d1f0e95e64","cancel":true,"cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"d877ba7771d9b5cdc6d99a6192825f2e","directory_seed":"ba396b869959239e","rerun":[]}}');
INSERT INTO "event" VALUES(1099511627787,1799184019380,6,0,8,1,0,-7751501327195560409,'finally/3','');
INSERT INTO "event" VALUES(1099511627788,1799184019380,12,0,0,1,0,-6927656672980886933,'finally/3','{"primitive":"process.run","fingerprint":"4223f2a15608c28adf94b20ddb8b75e1","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","close tunnel"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''close tunnel''"}');
INSERT INTO "event" VALUES(1099511627789,1799184019394,14,0,0,1,0,-8578182057953234528,'finally/3','{"call":12,"result":{"code":0,"ms":4,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184019394,15,0,0,0,0,-6302582786882841057,'','{"function":"later sources","key":"usage 14","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627791,1799184019395,7,2,0,1,0,-3516043664419097760,'finally/3','null');
INSERT INTO "event" VALUES(1099511627792,1799184019395,6,0,8,1,0,4312867758553322217,'finally/2','');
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
INSERT INTO "run" VALUES(1,'3154-cool-seal','r.lua','r',1799184019198,1799184019395,1,-1,16,X'E952CE376062DA3BE527EC4A0D12BAA389027F43151DC2D2686123AEFE826717','','[]','');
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
