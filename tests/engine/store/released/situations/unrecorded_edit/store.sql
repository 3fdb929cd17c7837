PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('dab330a598c12ea55349fcdebb0544cb85072353614503bcd8c1b27e1c325440',X'6C6F63616C2070203D20726563697065207B20207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A73746570282773657420696D616765272C2066756E6374696F6E28292070726F636573732E73682027736564202D6920732F73686F703A312F73686F703A322F206170702E79616D6C2720656E64290A676174652027676F270A7374657028277075626C697368272C2066756E6374696F6E28292070726F636573732E73682027636174206170702E79616D6C203E3E6C65646765722720656E64290A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184025029,1,0,0,0,0,7588104191553224492,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184025035,2,0,0,0,0,5851488276579807823,'','{"pid":22563,"user":"root","host":"example","boot":"764e5241-07a2-4142-ba48-bde40c8bc399","options":{"accept_new":false,"answers":{},"boot_directory":"45be8d5ab48e74b8d006634bd53bd070","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"7a949f5d6e29175338ec23aeccc0f539fcadbd00"},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"3db9c0e4ffce139ef136d3c0b84d9038","directory_seed":"741293c718af32e7","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184025035,15,0,0,0,0,-6523309771725937644,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184025065,15,0,0,0,0,-6323688433939150531,'','{"function":"source","key":"r.lua","value":"dab330a598c12ea55349fcdebb0544cb85072353614503bcd8c1b27e1c325440"}');
INSERT INTO "event" VALUES(1099511627781,1799184025067,6,0,1,1,96361485230654622,-881051844846992878,'set image','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627782,1799184025068,12,0,0,1,0,-4397908274478338262,'set image','{"primitive":"process.sh","fingerprint":"82b47a8e7608b2a7dc27ce01219931c7","arguments":{"check":true,"script":"sed -i s/shop:1/shop:2/ app.yaml"},"intent":{},"description":"sed -i s/shop:1/shop:2/ app.yaml"}');
INSERT INTO "event" VALUES(1099511627783,1799184025092,15,0,0,0,0,5396952692515471136,'','{"function":"later sources","key":"sources","value":{"commit":"7a949f5d6e29175338ec23aeccc0f539fcadbd00","modified":{},"newest":"1799184025028000000","own":[],"partial":false,"sequence":2}}');
INSERT INTO "event" VALUES(1099511627784,1799184025092,14,0,0,1,0,3711908886636080827,'set image','{"call":6,"result":{"code":0,"ms":15,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627785,1799184025092,15,0,0,0,0,-3581382751115167557,'','{"function":"later sources","key":"usage 9","value":{"effect":true,"inputs":{},"keeps":false,"reads":{"directories":[],"files":["app.yaml"],"listings":[],"problem":""},"several":false}}');
INSERT INTO "event" VALUES(1099511627786,1799184025092,7,2,0,1,0,8842869352484601946,'set image','null');
INSERT INTO "event" VALUES(1099511627787,1799184025092,6,0,5,1,0,-1880194114256747576,'go','{"site":"r.lua:10"}');
INSERT INTO "event" VALUES(1099511627788,1799184025092,16,0,0,1,0,6836551458738240767,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627789,1799184025092,9,0,0,1,0,5553065912886833148,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627790,1799184025107,15,0,0,0,0,-8934971552950155362,'','{"function":"later sources","key":"sources","value":{"commit":"7a949f5d6e29175338ec23aeccc0f539fcadbd00","modified":{},"newest":"1799184025088996037","own":["app.yaml"],"partial":false,"sequence":13}}');
INSERT INTO "event" VALUES(1099511627791,1799184025107,15,0,0,0,0,-5388010439214475790,'','{"function":"later sources","key":"source sizes","value":{"absent":{},"sequence":13,"sizes":{"":",7"}}}');
INSERT INTO "event" VALUES(1099511627792,1799184025111,15,0,0,0,0,4551478930557263287,'','{"function":"later sources","key":"git","value":{"changes":"4c0c9a828b88c3fb","commit":"7a949f5d6e29175338ec23aeccc0f539fcadbd00","files":["app.yaml"],"session":1}}');
INSERT INTO "event" VALUES(1099511627793,1799184025111,3,3,0,0,0,-3342729485472828917,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve 02cf-eager-dog go, then runbook resume 02cf-eager-dog; or in one command: runbook resume 02cf-eager-dog --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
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
INSERT INTO "run" VALUES(1,'02cf-eager-dog','r.lua','r',1799184025015,1799184025111,3,10,17,X'0BF22A563E3D9CD143E1A374BB1E10ED4868FA8949F216F03FCFEA83FA825095','','[]','');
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
