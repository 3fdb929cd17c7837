PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('ed7e4824f6bd6f5949eb1329ad249251d65a1608f1d2a509fb501e5da21e2636',X'6C6F63616C2070203D20726563697065207B20207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E28290A202072657175697265282767697427292E636C6F6E65207B2075726C203D20272F7372762F70726F6A656374272C20666F6C646572203D20272F7372762F636F7079272C20666C616773203D207B20272D2D6E6F2D636865636B6F757427207D207D0A20206566666563742027756E6C6F636B270A656E64290A61637420276C6F636B270A676174652027676F270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184088406,1,0,0,0,0,9007437102686639638,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184088407,2,0,0,0,0,-8317645677345786878,'','{"pid":1372,"user":"root","host":"example","boot":"23f02704-66f7-4eff-b05a-f9db7d1f2fa2","options":{"accept_new":false,"answers":{},"boot_directory":"51586b7ed97164115bb2444dca6227de","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"fa4acc7dd92da153eae86741ad6344fcfc125f17"},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"9755711b9c1e88bc6ed09a88471b2a1c","directory_seed":"02df6f1760bc0d28","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184088408,15,0,0,0,0,1175288717685145026,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184088438,15,0,0,0,0,2565352421545273463,'','{"function":"source","key":"r.lua","value":"ed7e4824f6bd6f5949eb1329ad249251d65a1608f1d2a509fb501e5da21e2636"}');
INSERT INTO "event" VALUES(1099511627781,1799184088444,6,0,1,1,0,-5001918177035836938,'lock','{"site":"r.lua:8"}');
INSERT INTO "event" VALUES(1099511627782,1799184088444,12,0,0,1,0,-1515403314992902482,'lock','{"primitive":"process.run","fingerprint":"3c82fd03daf0db5e89683c594cb228be","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","lock"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' lock"}');
INSERT INTO "event" VALUES(1099511627783,1799184088461,14,0,0,1,0,-2634226212370727343,'lock','{"call":6,"result":{"code":0,"ms":3,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184088461,15,0,0,0,0,3132998220252041190,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184088461,7,2,0,1,0,5488475258684116590,'lock','"lock"');
INSERT INTO "event" VALUES(1099511627786,1799184088461,6,0,5,1,0,5774621190167935458,'go','{"site":"r.lua:14"}');
INSERT INTO "event" VALUES(1099511627787,1799184088461,16,0,0,1,0,5736988590153365515,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627788,1799184088461,9,0,0,1,0,-3112639253623313123,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627789,1799184088469,15,0,0,0,0,-5539306255598248612,'','{"function":"later sources","key":"git","value":{"changes":"","commit":"fa4acc7dd92da153eae86741ad6344fcfc125f17","files":[],"session":1}}');
INSERT INTO "event" VALUES(1099511627790,1799184088469,3,3,0,0,0,-4610039944782705647,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve 286d-solid-badger go, then runbook resume 286d-solid-badger; or in one command: runbook resume 286d-solid-badger --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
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
INSERT INTO "run" VALUES(1,'286d-solid-badger','r.lua','r',1799184088389,1799184088469,3,10,14,X'118CDD6218D905C00ED36081F7464C7847052A9C7B5FDF7D354F0FA2632D4411','','[]','');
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
