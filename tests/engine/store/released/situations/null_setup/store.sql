PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('2745450609912f67d3ddb8422f59b221424970a3e0572d496ef1c3b965c266ce',X'6C6F63616C2070203D20726563697065207B2065646974696F6E203D2032207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A69662073657475702866756E6374696F6E28292072657475726E206E696C20656E6429203D3D20646174612E6E756C6C207468656E2061637420276372656174652720656C73652061637420277570646174652720656E640A676174652027676F270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184020260,1,0,0,0,0,6562283609990701175,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184020263,2,0,0,0,0,6266491840056724182,'','{"pid":21439,"user":"root","host":"example","boot":"d22a9d04-f620-487c-bbbe-0feac2555cd1","options":{"accept_new":false,"answers":{},"boot_directory":"a73110d8afac3ae94e61ecb670d8021b","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_edition":2,"defaults_revision":2,"directory":"a0b2751146c8a2caa3cd92781cafcfd6","directory_seed":"a10502320a54894b","edition":2,"rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184020263,15,0,0,0,0,8837573094100930713,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184020293,15,0,0,0,0,-1697772278485837369,'','{"function":"source","key":"r.lua","value":"2745450609912f67d3ddb8422f59b221424970a3e0572d496ef1c3b965c266ce"}');
INSERT INTO "event" VALUES(1099511627781,1799184020295,6,0,1,1,0,282116963975566079,'create','{"site":"r.lua:8"}');
INSERT INTO "event" VALUES(1099511627782,1799184020296,12,0,0,1,0,-1213403901267401481,'create','{"primitive":"process.run","fingerprint":"7f1252fbdf84cd6a10b8e0692c2998f6","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","create"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' create"}');
INSERT INTO "event" VALUES(1099511627783,1799184020305,14,0,0,1,0,854477773505183793,'create','{"call":6,"result":{"code":0,"ms":2,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184020305,15,0,0,0,0,8789579373337636918,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184020305,7,2,0,1,0,-2402850685662646117,'create','"create"');
INSERT INTO "event" VALUES(1099511627786,1799184020306,6,0,5,1,0,-1481428209789898449,'go','{"site":"r.lua:10"}');
INSERT INTO "event" VALUES(1099511627787,1799184020306,16,0,0,1,0,6685319828980638866,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627788,1799184020306,9,0,0,1,0,2773711937532473086,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627789,1799184020307,3,3,0,0,0,-8909439850078463631,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve b1da-lucky-cat go, then runbook resume b1da-lucky-cat; or in one command: runbook resume b1da-lucky-cat --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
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
INSERT INTO "run" VALUES(1,'b1da-lucky-cat','r.lua','r',1799184020241,1799184020307,3,10,13,X'71195D1CA94F5B84716749FE02F9010068C7394324B961B584449E9C4FD82D8F','','[]','');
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
