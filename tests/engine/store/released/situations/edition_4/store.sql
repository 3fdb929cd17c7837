PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('5d4a9d5248dac0649bcd081c682b294450cef48f26ce92b958c5c28d57b3011f',X'6C6F63616C2070203D20726563697065207B2065646974696F6E203D2034207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A66696E616C6C792866756E6374696F6E2829206566666563742027756E6C6F636B2720656E64290A6C6F63616C2066756E6374696F6E20637265617465286E616D65290A202073746570286E616D652C207B20756E646F203D2066756E6374696F6E2869642920656666656374282764656C6574652027202E2E2069642920656E64207D2C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E64290A656E640A63726561746520276E6574776F726B270A656163682827686F737473272C207B202777656231272C20277765623227207D2C207B206A6F6273203D2031207D2C2066756E6374696F6E28686F7374292063726561746528686F73742920656E64290A66696E616C6C792866756E6374696F6E2829206566666563742027636C6F73652074756E6E656C2720656E64290A7374657028276D696772617465272C207B20756E646F203D2066756E6374696F6E2829206566666563742027726573746F72652720656E64207D2C2066756E6374696F6E28290A202065666665637420276261636B207570270A202065666665637420276D696772617465270A656E64290A6372656174652027646E73270A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184018409,1,0,0,0,0,-6179059147006160036,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{},"sources":{},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184018415,2,0,0,0,0,-4511728576094568247,'','{"pid":21060,"user":"root","host":"example","boot":"cf86a60f-5e3b-4828-8a98-315f21a6e259","options":{"accept_new":false,"answers":{},"boot_directory":"ee6c6341bfbfa7308c9796a6f0848d9b","branch":"refs/heads/main","cancel_on_failure":false,"context":{"git":{"commit":"665d99c67a992efe3c07bc08938cf6842084fde2"},"options":{},"parameters":{},"variables":{}},"defaults_edition":4,"defaults_revision":2,"directory":"e60117275fec3999dfd98f00889d8965","directory_seed":"b3a7b3fdce1aafe0","edition":4,"rerun":[],"start":"r.lua"}}');
INSERT INTO "event" VALUES(1099511627779,1799184018415,15,0,0,0,0,3136958089746157639,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184018432,15,0,0,0,0,8258775607626731511,'','{"function":"source","key":"r.lua","value":"5d4a9d5248dac0649bcd081c682b294450cef48f26ce92b958c5c28d57b3011f"}');
INSERT INTO "event" VALUES(1099511627781,1799184018433,6,0,1,1,0,-5584565510785896666,'network','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627782,1799184018434,12,0,0,1,0,5176787728921385239,'network','{"primitive":"process.run","fingerprint":"5b3628f6bde29cd4f3059be7f9d2e2f8","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","network"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' network"}');
INSERT INTO "event" VALUES(1099511627783,1799184018452,14,0,0,1,0,-4145193699128510030,'network','{"call":6,"result":{"code":0,"ms":4,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627784,1799184018452,15,0,0,0,0,3876132306183732652,'','{"function":"later sources","key":"usage 8","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184018452,7,2,0,1,0,-1657226027880714712,'network','"network"');
INSERT INTO "event" VALUES(1099511627786,1799184018453,6,0,2,1,7673525361462307015,-4821453406933045972,'hosts/web1','{"site":"r.lua:14","items":2}');
INSERT INTO "event" VALUES(1099511627787,1799184018453,6,0,1,1,0,9172401881355622029,'hosts/web1/web1','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627788,1799184018453,12,0,0,1,0,5250556615321504609,'hosts/web1/web1','{"primitive":"process.run","fingerprint":"0d2381287e9f5d5f9837eb33bfc2d7de","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web1"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web1"}');
INSERT INTO "event" VALUES(1099511627789,1799184018459,14,0,0,1,0,-1455877989772414164,'hosts/web1/web1','{"call":12,"result":{"code":0,"ms":1,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627790,1799184018459,7,2,0,1,0,-7759002939731172984,'hosts/web1/web1','"web1"');
INSERT INTO "event" VALUES(1099511627791,1799184018459,15,0,0,0,0,-7896952566202930614,'','{"function":"later sources","key":"usage 15","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627792,1799184018459,7,2,0,1,0,3056899594074748743,'hosts/web1','null');
INSERT INTO "event" VALUES(1099511627793,1799184018460,6,0,2,1,7673525361462307015,-8681718782316359174,'hosts/web2','{"site":"r.lua:14"}');
INSERT INTO "event" VALUES(1099511627794,1799184018460,6,0,1,1,0,6606006376196825460,'hosts/web2/web2','{"site":"r.lua:11","has_undo":true}');
INSERT INTO "event" VALUES(1099511627795,1799184018460,12,0,0,1,0,6183018506138162275,'hosts/web2/web2','{"primitive":"process.run","fingerprint":"6bd6dc4235d19264acd4ca408ffa301a","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","web2"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' web2"}');
INSERT INTO "event" VALUES(1099511627796,1799184018468,14,0,0,1,0,-7217270111421875176,'hosts/web2/web2','{"call":19,"result":{"code":0,"ms":6,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627797,1799184018468,15,0,0,0,0,-1783795204329138117,'','{"function":"later sources","key":"usage 21","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627798,1799184018468,7,2,0,1,0,-4801781714827390932,'hosts/web2/web2','"web2"');
INSERT INTO "event" VALUES(1099511627799,1799184018468,15,0,0,0,0,3890854036772488177,'','{"function":"later sources","key":"usage 23","value":{"effect":false,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(1099511627800,1799184018468,7,2,0,1,0,7427361486137096015,'hosts/web2','null');
INSERT INTO "event" VALUES(1099511627801,1799184018469,6,0,1,1,0,1336339530464996993,'migrate','{"site":"r.lua:16","has_undo":true}');
INSERT INTO "event" VALUES(1099511627802,1799184018469,12,0,0,1,0,6415845936027633211,'migrate','{"primitive":"process.run","fingerprint":"b2c6f90a4d17c9a92b31908faf74ce02","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","back up"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''back up''"}');
INSERT INTO "event" VALUES(1099511627803,1799184018480,14,0,0,1,0,9023434078892531454,'migrate','{"call":26,"result":{"code":0,"ms":3,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(1099511627804,1799184018480,12,0,0,1,0,-230731636721393388,'migrate','{"primitive":"process.run","fingerprint":"9ff2d47602122ba0ba07de45dc3fb07e","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","migrate"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate"}');
INSERT INTO "event" VALUES(1099511627805,1799184018488,14,0,0,1,0,7932276513568918537,'migrate','{"call":28,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":null,"transient":false}}');
INSERT INTO "event" VALUES(1099511627806,1799184018489,15,0,0,0,0,-8993439463052752881,'','{"function":"later sources","key":"usage 30","value":{"effect":true,"inputs":{},"keeps":false,"saves":true,"several":true}}');
INSERT INTO "event" VALUES(1099511627807,1799184018489,7,3,0,1,0,19481047931040004,'migrate','{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}');
INSERT INTO "event" VALUES(1099511627808,1799184018489,15,0,0,0,0,-934469175595488491,'network','{"function":"later sources","key":"unsaved ledger","value":true}');
INSERT INTO "event" VALUES(1099511627809,1799184018495,15,0,0,0,0,-6667180799646960122,'','{"function":"later sources","key":"git","value":{"changes":"","commit":"665d99c67a992efe3c07bc08938cf6842084fde2","files":[],"session":1}}');
INSERT INTO "event" VALUES(1099511627810,1799184018495,3,4,0,0,0,874558490509245020,'','{"exit":1,"error":{"code":"RB0612","detail":{"command":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate","exit":1,"file":"r.lua","line":5,"lines":[]},"hint":"look up the exit status in the program''s documentation","message":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' migrate exited with status 1; it printed nothing","path":"migrate","transient":false}}');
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
INSERT INTO "run" VALUES(1,'c432-able-panda','r.lua','r',1799184018402,1799184018495,4,1,34,X'5CFA1A42500E230C142E60C47E7DDD3E57C55A0AA4FEE2D8858B1C7574A6C6D1','','[]','');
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
