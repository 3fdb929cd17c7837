PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('30e2bf2372cc6852945f600b01e1e9234aff8df4c03b28333eefd17b8d6f0430',X'6C6F63616C2070203D20726563697065207B20207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E2829206566666563742027756E6C6F636B2720656E64290A6C6F63616C2066756E6374696F6E20637265617465286E616D65290A202073746570286E616D652C207B20756E646F203D2066756E6374696F6E2869642920656666656374282764656C6574652027202E2E2069642920656E64207D2C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E64290A656E640A63726561746520276E6574776F726B270A656163682827686F737473272C207B202777656231272C20277765623227207D2C207B206A6F6273203D2031207D2C2066756E6374696F6E28686F7374292063726561746528686F73742920656E64290A66696E616C6C792866756E6374696F6E2829206566666563742027636C6F73652074756E6E656C2720656E64290A7374657028276D696772617465272C207B20756E646F203D2066756E6374696F6E2829206566666563742027726573746F72652720656E64207D2C2066756E6374696F6E28290A202065666665637420276261636B207570270A202065666665637420276D696772617465270A656E64290A6372656174652027646E73270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184016152,1,0,0,0,0,-1988384861697709056,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184016157,2,0,0,0,0,-6355735663490552752,'','{"pid":20570,"user":"root","host":"example","boot":"ddc655b7-1ff3-4445-89e4-b6726c00a846","options":{"accept_new":false,"answers":{},"boot_directory":"2c4bd3426ec727fbcbd5d86a1b5d86b3","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"e8496ff1521c06248fe86ede1b66f55f3736f115"},"options":{},"parameters":{},"variables":{}},"defaults_revision":2,"directory":"c53abdb8a162170b72936d47aedd2894","directory_seed":"0c7a8448a88c9ca9","rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184016157,15,0,0,0,0,-3961014528452193009,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184016181,15,0,0,0,0,-2507613057912986776,'','{"function":"source","key":"r.lua","value":"30e2bf2372cc6852945f600b01e1e9234aff8df4c03b28333eefd17b8d6f0430"}');
INSERT INTO "event" VALUES(1099511627781,1799184016182,6,0,1,1,0,-3668297030797986212,'network','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627782,1799184016182,12,0,0,1,0,-1261308439516765246,'network','{"primitive":"process.run","fingerprint":"5b3628f6bde29cd4f3059be7f9d2e2f8","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' network"}');
INSERT INTO "event" VALUES(1099511627783,1799184016196,14,0,0,1,0,-472238804750349179,'network','{"call":6,"result":{"code":0,"ms":2,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184016196,15,0,0,0,0,-6548416835668033395,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184016196,7,2,0,1,0,-216078608106976348,'network','"network"');
INSERT INTO "event" VALUES(1099511627786,1799184016196,6,0,2,1,7673525361462307015,1590036782470708302,'hosts/web1','{"site":"r.lua:14","items":2}');
INSERT INTO "event" VALUES(1099511627787,1799184016196,6,0,1,1,0,-2181563359815111523,'hosts/web1/web1','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627788,1799184016197,12,0,0,1,0,3910027680960532525,'hosts/web1/web1','{"primitive":"process.run","fingerprint":"0d2381287e9f5d5f9837eb33bfc2d7de","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web1"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web1"}');
INSERT INTO "event" VALUES(1099511627789,1799184016201,14,0,0,1,0,-3911891291651779087,'hosts/web1/web1','{"call":12,"result":{"code":0,"ms":0,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184016201,7,2,0,1,0,-3416459753824238522,'hosts/web1/web1','"web1"');
INSERT INTO "event" VALUES(1099511627791,1799184016201,15,0,0,0,0,6178933811105885111,'','{"function":"later sources","key":"usage 15","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627792,1799184016201,7,2,0,1,0,-6482119983589014574,'hosts/web1','null');
INSERT INTO "event" VALUES(1099511627793,1799184016201,6,0,2,1,7673525361462307015,-3466616289334486581,'hosts/web2','{"site":"r.lua:14"}');
INSERT INTO "event" VALUES(1099511627794,1799184016201,6,0,1,1,0,-1784356143014030338,'hosts/web2/web2','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627795,1799184016201,12,0,0,1,0,-471467088244677357,'hosts/web2/web2','{"primitive":"process.run","fingerprint":"6bd6dc4235d19264acd4ca408ffa301a","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web2"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web2"}');
INSERT INTO "event" VALUES(1099511627796,1799184016205,14,0,0,1,0,-2699150104583299261,'hosts/web2/web2','{"call":19,"result":{"code":0,"ms":0,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627797,1799184016205,15,0,0,0,0,7812429246105132685,'','{"function":"later sources","key":"usage 21","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627798,1799184016205,7,2,0,1,0,-7232634409776227906,'hosts/web2/web2','"web2"');
INSERT INTO "event" VALUES(1099511627799,1799184016205,15,0,0,0,0,-8172980285864461301,'','{"function":"later sources","key":"usage 23","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627800,1799184016205,7,2,0,1,0,2187813669325145610,'hosts/web2','null');
INSERT INTO "event" VALUES(1099511627801,1799184016205,6,0,1,1,0,-1125169118244150503,'migrate','{"site":"r.lua:16","has_undo":true}');
INSERT INTO "event" VALUES(1099511627802,1799184016206,12,0,0,1,0,-550657475860617564,'migrate','{"primitive":"process.run","fingerprint":"b2c6f90a4d17c9a92b31908faf74ce02","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","back up"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''back up''"}');
INSERT INTO "event" VALUES(1099511627803,1799184016216,14,0,0,1,0,4728965569294581485,'migrate','{"call":26,"result":{"code":0,"ms":0,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627804,1799184016216,12,0,0,1,0,7693691651895694661,'migrate','{"primitive":"process.run","fingerprint":"9ff2d47602122ba0ba07de45dc3fb07e","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","migrate"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate"}');
INSERT INTO "event" VALUES(1099511627805,1799184016221,14,0,0,1,0,4894094541569294744,'migrate','{"call":28,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627806,1799184016221,15,0,0,0,0,-7961452176513012600,'','{"function":"later sources","key":"usage 30","value":{"effect":true,"inputs":{},"keeps":false,"saves":true,"several":true}}');
INSERT INTO "event" VALUES(1099511627807,1799184016221,7,3,0,1,0,4686025453863861001,'migrate','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}');
INSERT INTO "event" VALUES(1099511627808,1799184016228,15,0,0,0,0,1331033290466296990,'','{"function":"later sources","key":"git","value":{"changes":"","commit":"e8496ff1521c06248fe86ede1b66f55f3736f115","files":[],"session":1}}');
INSERT INTO "event" VALUES(1099511627809,1799184016229,3,4,0,0,0,-4997064237534600864,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}}');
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
INSERT INTO "run" VALUES(1,'bc60-deep-perch','r.lua','r',1799184016134,1799184016229,4,1,33,X'6021F1318DDCA6BAF48899FB842E51E9E7F1A0777751A513577FCAABB7043ECC','','[]','');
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
