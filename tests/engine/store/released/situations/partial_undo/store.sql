PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('956be535c4ac2884ec4cfc0c8e37f23bd7b12036db96c362ac14704da6dd0a2f',X'6C6F63616C2070203D20726563697065207B2065646974696F6E203D2033207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A7374657028276E6574776F726B272C207B20756E646F203D2066756E6374696F6E282920656666656374202764656C657465206E6574776F726B2720656E64207D2C2066756E6374696F6E28292065666665637420276E6574776F726B2720656E64290A737465702827766D272C207B20756E646F203D2066756E6374696F6E2869642920656666656374282764656C6574652027202E2E2069642920656E64207D2C2066756E6374696F6E28290A202072657475726E2070726F636573732E736828276E3D766D242828242867726570202D63205E766D206C6564676572207C7C207472756529202B203129293B206563686F20246E203E3E6C65646765723B206563686F20246E27292E746578740A656E64290A676174652027676F270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184086813,1,0,0,0,0,3971793982114930040,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184086825,2,0,0,0,0,2337904662301280769,'','{"pid":1012,"user":"root","host":"example","boot":"3f4250e4-976c-4af8-9d98-6ccf81b31962","options":{"accept_new":false,"answers":{},"boot_directory":"2b2aa2cb5c28f98d7f8ca29881d3b664","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_edition":3,"defaults_revision":2,"directory":"3886287fa4a7c649689ea2f20a20d7f7","directory_seed":"718dbbf39b625793","edition":3,"rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184086826,15,0,0,0,0,3294845705585702114,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184086863,15,0,0,0,0,1139631871010549528,'','{"function":"source","key":"r.lua","value":"956be535c4ac2884ec4cfc0c8e37f23bd7b12036db96c362ac14704da6dd0a2f"}');
INSERT INTO "event" VALUES(1099511627781,1799184086864,6,0,1,1,0,871037057900002776,'network','{"site":"r.lua:9","has_undo":true}');
INSERT INTO "event" VALUES(1099511627782,1799184086864,12,0,0,1,0,7357306696616008568,'network','{"primitive":"process.run","fingerprint":"5b3628f6bde29cd4f3059be7f9d2e2f8","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' network"}');
INSERT INTO "event" VALUES(1099511627783,1799184086897,14,0,0,1,0,5999173666675505491,'network','{"call":6,"result":{"code":0,"ms":7,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184086897,15,0,0,0,0,895287070077824932,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184086897,7,2,0,1,0,1959965466930831703,'network','null');
INSERT INTO "event" VALUES(1099511627786,1799184086897,6,0,1,1,0,-7336876973833496171,'vm','{"site":"r.lua:10","has_undo":true}');
INSERT INTO "event" VALUES(1099511627787,1799184086897,12,0,0,1,0,5196866153844632564,'vm','{"primitive":"process.sh","fingerprint":"877a4a34c535813fcf42e7336ef6102e","arguments":{"check":true,"script":"n=vm$(($(grep -c ^vm ledger || true) + 1)); echo $n >>ledger; echo $n"},"intent":{},"description":"n=vm$(($(grep -c ^vm ledger || true) + 1)); echo $n >>ledger; echo $n"}');
INSERT INTO "event" VALUES(1099511627788,1799184086905,15,0,0,0,0,-1089737988078447562,'','{"function":"later sources","key":"sources","value":{"commit":"","modified":{},"newest":"1799184086812000000","own":[],"partial":false,"sequence":2}}');
INSERT INTO "event" VALUES(1099511627789,1799184086905,14,0,0,1,0,-8983991039553144982,'vm','{"call":11,"result":{"code":0,"ms":4,"stderr":"","stdout":"vm1\n","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184086905,15,0,0,0,0,-4413883177415821819,'','{"function":"later sources","key":"usage 14","value":{"effect":true,"inputs":{},"keeps":false,"reads":{"directories":[],"files":["ledger"],"listings":[],"problem":""},"several":false}}');
INSERT INTO "event" VALUES(1099511627791,1799184086905,7,2,0,1,0,5059250766317380156,'vm','"vm1"');
INSERT INTO "event" VALUES(1099511627792,1799184086905,6,0,5,1,0,-2210965008548163598,'go','{"site":"r.lua:13"}');
INSERT INTO "event" VALUES(1099511627793,1799184086905,16,0,0,1,0,4405780699281634557,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627794,1799184086905,9,0,0,1,0,6516082305006769120,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627795,1799184086912,15,0,0,0,0,-5062764298577449858,'','{"function":"later sources","key":"sources","value":{"commit":"","modified":{},"newest":"1799184086900467218","own":["ledger"],"partial":false,"sequence":18}}');
INSERT INTO "event" VALUES(1099511627796,1799184086912,3,3,0,0,0,-3332613408751100516,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve 0f86-deep-cobra go, then runbook resume 0f86-deep-cobra; or in one command: runbook resume 0f86-deep-cobra --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
INSERT INTO "event" VALUES(1099511627797,1799184087040,2,0,0,0,0,4852775721344583520,'','{"resumed":true,"pid":1078,"user":"root","host":"example","boot":"3f4250e4-976c-4af8-9d98-6ccf81b31962","options":{"accept_new":false,"answers":{},"boot_directory":"2b2aa2cb5c28f98d7f8ca29881d3b664","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_edition":3,"defaults_revision":2,"directory":"3886287fa4a7c649689ea2f20a20d7f7","directory_seed":"718dbbf39b625793","edition":3,"rerun":["vm"],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627798,1799184087040,5,0,0,0,0,-4377354769177938261,'','{"kind":"rerun","to":"vm","reason":"--rerun","actor":"root","forgotten":["vm"]}');
INSERT INTO "event" VALUES(1099511627799,1799184087071,6,0,1,2,0,477939665958674773,'vm','{"site":"r.lua:10","has_undo":true}');
INSERT INTO "event" VALUES(1099511627800,1799184087071,12,0,0,2,0,-998064630154851641,'vm','{"primitive":"process.sh","fingerprint":"877a4a34c535813fcf42e7336ef6102e","arguments":{"check":true,"script":"n=vm$(($(grep -c ^vm ledger || true) + 1)); echo $n >>ledger; echo $n"},"intent":{},"description":"n=vm$(($(grep -c ^vm ledger || true) + 1)); echo $n >>ledger; echo $n"}');
INSERT INTO "event" VALUES(1099511627801,1799184087134,15,0,0,0,0,-1129875800076671350,'','{"function":"later sources","key":"sources","value":{"commit":"","modified":{},"newest":"1799184087064000000","own":["ledger"],"partial":false,"sequence":21}}');
INSERT INTO "event" VALUES(1099511627802,1799184087134,14,0,0,2,0,8408668720067892081,'vm','{"call":24,"result":{"code":0,"ms":19,"stderr":"","stdout":"vm2\n","value":null}}');
INSERT INTO "event" VALUES(1099511627803,1799184087134,15,0,0,0,0,-273382272468980314,'','{"function":"later sources","key":"usage 27","value":{"effect":true,"inputs":{},"keeps":false,"reads":{"directories":[],"files":["ledger"],"listings":[],"problem":""},"several":false}}');
INSERT INTO "event" VALUES(1099511627804,1799184087134,7,2,0,2,0,-8735944936310231854,'vm','"vm2"');
INSERT INTO "event" VALUES(1099511627805,1799184087135,6,0,5,2,0,-7030632494015804870,'go','{"site":"r.lua:13"}');
INSERT INTO "event" VALUES(1099511627806,1799184087135,9,0,0,2,0,4454927455526072964,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627807,1799184087167,15,0,0,0,0,6330089416945197949,'','{"function":"later sources","key":"sources","value":{"commit":"","modified":{},"newest":"1799184087128467225","own":["ledger"],"partial":false,"sequence":30}}');
INSERT INTO "event" VALUES(1099511627808,1799184087168,3,3,0,0,0,-7815936752137355636,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve 0f86-deep-cobra go, then runbook resume 0f86-deep-cobra; or in one command: runbook resume 0f86-deep-cobra --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
INSERT INTO "event" VALUES(1099511627809,1799184087615,2,0,0,0,0,-6284336605329010354,'','{"resumed":true,"pid":1152,"user":"root","host":"example","boot":"3f4250e4-976c-4af8-9d98-6ccf81b31962","options":{"accept_new":false,"answers":{},"boot_directory":"2b2aa2cb5c28f98d7f8ca29881d3b664","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{},"variables":{}},"defaults_edition":3,"defaults_revision":2,"directory":"3886287fa4a7c649689ea2f20a20d7f7","directory_seed":"718dbbf39b625793","edition":3,"rerun":[],"undo":""}}');
INSERT INTO "event" VALUES(1099511627810,1799184087628,6,0,10,1,0,8359705342351737921,'undo/vm','');
INSERT INTO "event" VALUES(1099511627811,1799184087628,12,0,0,1,0,3522994350467307116,'undo/vm','{"primitive":"process.run","fingerprint":"b8986db84d524dca3fe767748ca1a73c","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","delete vm2"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete vm2''"}');
INSERT INTO "event" VALUES(1099511627812,1799184087644,14,0,0,1,0,-4025032179372812270,'undo/vm','{"call":35,"result":{"code":0,"ms":0,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627813,1799184087644,15,0,0,0,0,-2778111779070143647,'','{"function":"later sources","key":"usage 37","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627814,1799184087644,7,2,0,1,0,4427940326092228404,'undo/vm','null');
INSERT INTO "event" VALUES(1099511627815,1799184087644,6,0,10,1,0,-5347873695254478005,'undo/network','');
INSERT INTO "event" VALUES(1099511627816,1799184087645,12,0,0,1,0,4761201826103750776,'undo/network','{"primitive":"process.run","fingerprint":"9a039c7a5ac7200356cf3a21c04e417b","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","delete network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network''"}');
INSERT INTO "event" VALUES(1099511627817,1799184087652,14,0,0,1,0,2731988472859135691,'undo/network','{"call":40,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network''","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network'' exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627818,1799184087653,15,0,0,0,0,-1536426358758478951,'','{"function":"later sources","key":"usage 42","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627819,1799184087653,7,3,0,1,0,1684956172090098898,'undo/network','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network''","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network'' exited with status 1; it printed nothing","path":"undo/network","transient":false}');
INSERT INTO "event" VALUES(1099511627820,1799184087656,3,4,0,0,0,5534907514022251754,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network''","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''delete network'' exited with status 1; it printed nothing","path":"undo/network","transient":false}}');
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
INSERT INTO "run" VALUES(1,'0f86-deep-cobra','r.lua','r',1799184086786,1799184087656,4,1,44,X'EACCEF0D0FF1CF4C4A6CA64E9C8E794D4BC4AE53E987A2C58F219D73BD602C91','','[]','');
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
