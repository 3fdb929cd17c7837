PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('a02d8f16468fbbf153606e99fc5a88ba2806aa04490aeb093d5a0fc9977ffbad',X'6C6F63616C2070203D20726563697065207B2065646974696F6E203D2032207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E2829206566666563742027756E6C6F636B2720656E64290A6C6F63616C2066756E6374696F6E20637265617465286E616D65290A202073746570286E616D652C207B20756E646F203D2066756E6374696F6E2869642920656666656374282764656C6574652027202E2E2069642920656E64207D2C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E64290A656E640A63726561746520276E6574776F726B270A656163682827686F737473272C207B202777656231272C20277765623227207D2C207B206A6F6273203D2031207D2C2066756E6374696F6E28686F7374292063726561746528686F73742920656E64290A66696E616C6C792866756E6374696F6E2829206566666563742027636C6F73652074756E6E656C2720656E64290A7374657028276D696772617465272C207B20756E646F203D2066756E6374696F6E2829206566666563742027726573746F72652720656E64207D2C2066756E6374696F6E28290A202065666665637420276261636B207570270A202065666665637420276D696772617465270A656E64290A6372656174652027646E73270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184016943,1,0,0,0,0,4149917063215096055,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184016949,2,0,0,0,0,5150089965971640013,'','{"pid":20713,"user":"root","host":"example","boot":"e4dbb339-96dd-4fcd-af74-88dc8b4308c6","options":{"accept_new":false,"answers":{},"boot_directory":"90d64d5ea99324af7b9506d7bab9837a","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"7225c0a3c2cade265d394c9fbe562531c4f482d0"},"options":{},"parameters":{},"variables":{}},"defaults_edition":2,"defaults_revision":2,"directory":"cd8dbeb480702a19b548e57ccdd8e040","directory_seed":"327c24a8e363c2fa","edition":2,"rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184016949,15,0,0,0,0,-5709933839785671945,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184016973,15,0,0,0,0,6647252470708536016,'','{"function":"source","key":"r.lua","value":"a02d8f16468fbbf153606e99fc5a88ba2806aa04490aeb093d5a0fc9977ffbad"}');
INSERT INTO "event" VALUES(1099511627781,1799184016975,6,0,1,1,0,-1774565445766946652,'network','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627782,1799184016976,12,0,0,1,0,3870375369207536985,'network','{"primitive":"process.run","fingerprint":"5b3628f6bde29cd4f3059be7f9d2e2f8","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' network"}');
INSERT INTO "event" VALUES(1099511627783,1799184016995,14,0,0,1,0,-4998338614940319384,'network','{"call":6,"result":{"code":0,"ms":7,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184016995,15,0,0,0,0,-4452795724041479260,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184016995,7,2,0,1,0,1470299440045208946,'network','"network"');
INSERT INTO "event" VALUES(1099511627786,1799184016995,6,0,2,1,7673525361462307015,-1819590035792701616,'hosts/web1','{"site":"r.lua:14","items":2}');
INSERT INTO "event" VALUES(1099511627787,1799184016995,6,0,1,1,0,-2610797631209188336,'hosts/web1/web1','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627788,1799184016995,12,0,0,1,0,179048646050075499,'hosts/web1/web1','{"primitive":"process.run","fingerprint":"0d2381287e9f5d5f9837eb33bfc2d7de","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web1"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web1"}');
INSERT INTO "event" VALUES(1099511627789,1799184017005,14,0,0,1,0,6688785626997214752,'hosts/web1/web1','{"call":12,"result":{"code":0,"ms":7,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184017006,7,2,0,1,0,-7251402269464473324,'hosts/web1/web1','"web1"');
INSERT INTO "event" VALUES(1099511627791,1799184017006,15,0,0,0,0,8965212044712773536,'','{"function":"later sources","key":"usage 15","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627792,1799184017006,7,2,0,1,0,5687748177179334030,'hosts/web1','null');
INSERT INTO "event" VALUES(1099511627793,1799184017006,6,0,2,1,7673525361462307015,4223596614028500327,'hosts/web2','{"site":"r.lua:14"}');
INSERT INTO "event" VALUES(1099511627794,1799184017006,6,0,1,1,0,-3695017065937833107,'hosts/web2/web2','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627795,1799184017006,12,0,0,1,0,7364868657644558520,'hosts/web2/web2','{"primitive":"process.run","fingerprint":"6bd6dc4235d19264acd4ca408ffa301a","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web2"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web2"}');
INSERT INTO "event" VALUES(1099511627796,1799184017013,14,0,0,1,0,1104688149411165401,'hosts/web2/web2','{"call":19,"result":{"code":0,"ms":0,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627797,1799184017013,15,0,0,0,0,3264462525919273733,'','{"function":"later sources","key":"usage 21","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627798,1799184017013,7,2,0,1,0,8049155682362067364,'hosts/web2/web2','"web2"');
INSERT INTO "event" VALUES(1099511627799,1799184017014,15,0,0,0,0,-2016281960177736096,'','{"function":"later sources","key":"usage 23","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627800,1799184017014,7,2,0,1,0,-6678758704250725712,'hosts/web2','null');
INSERT INTO "event" VALUES(1099511627801,1799184017014,6,0,1,1,0,5201849790483705262,'migrate','{"site":"r.lua:16","has_undo":true}');
INSERT INTO "event" VALUES(1099511627802,1799184017014,12,0,0,1,0,-6342824498912803159,'migrate','{"primitive":"process.run","fingerprint":"b2c6f90a4d17c9a92b31908faf74ce02","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","back up"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''back up''"}');
INSERT INTO "event" VALUES(1099511627803,1799184017028,14,0,0,1,0,-5880548423509191094,'migrate','{"call":26,"result":{"code":0,"ms":4,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627804,1799184017029,12,0,0,1,0,-7404503123339849970,'migrate','{"primitive":"process.run","fingerprint":"9ff2d47602122ba0ba07de45dc3fb07e","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","migrate"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate"}');
INSERT INTO "event" VALUES(1099511627805,1799184017036,14,0,0,1,0,7172562568949275069,'migrate','{"call":28,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627806,1799184017037,15,0,0,0,0,-958428604950831315,'','{"function":"later sources","key":"usage 30","value":{"effect":true,"inputs":{},"keeps":false,"saves":true,"several":true}}');
INSERT INTO "event" VALUES(1099511627807,1799184017037,7,3,0,1,0,-2605404076655296524,'migrate','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}');
INSERT INTO "event" VALUES(1099511627808,1799184017037,15,0,0,0,0,3267512306048060845,'network','{"function":"later sources","key":"unsaved ledger","value":true}');
INSERT INTO "event" VALUES(1099511627809,1799184017043,15,0,0,0,0,-534230590771844970,'','{"function":"later sources","key":"git","value":{"changes":"","commit":"7225c0a3c2cade265d394c9fbe562531c4f482d0","files":[],"session":1}}');
INSERT INTO "event" VALUES(1099511627810,1799184017043,3,4,0,0,0,4925627699473965069,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}}');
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
INSERT INTO "run" VALUES(1,'0132-broad-eagle','r.lua','r',1799184016924,1799184017043,4,1,34,X'0D60F8AA4B585B445694CADAADFEDF4FA96AEC555612D38F41887DA006ADF6A7','','[]','');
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
