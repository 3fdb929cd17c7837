PRAGMA page_size = 4096;
PRAGMA auto_vacuum = 0;
PRAGMA journal_mode = wal;
PRAGMA application_id = 1919836779;
PRAGMA user_version = 3;
BEGIN TRANSACTION;
CREATE TABLE blob (hash TEXT NOT NULL UNIQUE, content BLOB NOT NULL);
INSERT INTO "blob" VALUES('b3db2644dcbf8b9a961cd07ac10a04a2018e6de892f949a8781324e541cb0843',X'6C6F63616C2070203D20726563697065207B20706172616D73203D207B2076657273696F6E203D20706172616D2E737472696E67207B7D207D207D0A6C6F63616C20646174612C2066732C2070726F63657373203D2072657175697265202764617461272C207265717569726520276673272C2072657175697265202770726F63657373270A6C6F63616C2066756E6374696F6E20656666656374286E616D65290A20206C6F63616C20736372697074203D20275B2021202D65202262726F6B656E2D243022205D202626206563686F2022243022203E3E6C6564676572202626207768696C65205B202D65202268616E672D243022205D3B20646F20736C65657020313B20646F6E65270A202070726F636573732E72756E207B20277368272C20272D63272C207363726970742C206E616D65207D0A202072657475726E206E616D650A656E640A6C6F63616C2066756E6374696F6E20616374286E616D65292072657475726E2073746570286E616D652C2066756E6374696F6E28292072657475726E20656666656374286E616D652920656E642920656E640A676174652027676F270A61637428276465706C6F792027202E2E20702E76657273696F6E290A');
CREATE TABLE event (
  id INTEGER PRIMARY KEY, time INTEGER NOT NULL, type INTEGER NOT NULL, state INTEGER NOT NULL,
  kind INTEGER NOT NULL, attempt INTEGER NOT NULL, body INTEGER NOT NULL, link INTEGER NOT NULL,
  step TEXT NOT NULL, payload TEXT NOT NULL);
INSERT INTO "event" VALUES(1099511627777,1799184024177,1,0,0,0,0,-6579254895227381988,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{"version":"1"},"sources":{"version":"-p"},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(1099511627778,1799184024183,2,0,0,0,0,-5448926261978986059,'','{"pid":22388,"user":"root","host":"example","boot":"1bef80d6-4c83-4063-8401-d79bc766bc66","options":{"accept_new":false,"answers":{},"boot_directory":"79142e6df9e38df4ea84aa04a4641133","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{"version":{"source":"-p"}},"variables":{}},"defaults_revision":2,"directory":"a64129b33e53690750108ec14523d795","directory_seed":"e94d304009f156a8","rerun":[],"start":"r.lua -p version=1"}}');
INSERT INTO "event" VALUES(1099511627779,1799184024183,15,0,0,0,0,-3803108431365782640,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(1099511627780,1799184024197,15,0,0,0,0,-5623439647706640013,'','{"function":"source","key":"r.lua","value":"b3db2644dcbf8b9a961cd07ac10a04a2018e6de892f949a8781324e541cb0843"}');
INSERT INTO "event" VALUES(1099511627781,1799184024198,6,0,5,1,0,1987297865635774603,'go','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627782,1799184024198,16,0,0,1,0,3900751620165566618,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(1099511627783,1799184024198,9,0,0,1,0,-1080915652380127102,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627784,1799184024202,3,3,0,0,0,1781419021665284224,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve a517-fresh-goat go, then runbook resume a517-fresh-goat; or in one command: runbook resume a517-fresh-goat --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
INSERT INTO "event" VALUES(1099511627785,1799184024427,2,0,0,0,0,-4832710619143329683,'','{"resumed":true,"pid":22424,"user":"root","host":"example","boot":"1bef80d6-4c83-4063-8401-d79bc766bc66","options":{"accept_new":false,"answers":{},"boot_directory":"79142e6df9e38df4ea84aa04a4641133","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{"version":{"source":"-p"}},"variables":{}},"defaults_revision":2,"directory":"a64129b33e53690750108ec14523d795","directory_seed":"e94d304009f156a8","rerun":[],"start":"r.lua -p version=1"}}');
INSERT INTO "event" VALUES(1099511627786,1799184024437,6,0,5,2,0,5747324424509026274,'go','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(1099511627787,1799184024437,9,0,0,2,0,7341829743959048077,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(1099511627788,1799184024438,3,3,0,0,0,7694789541854209043,'','{"exit":10,"error":{"code":"RB0119","detail":{"questions":[{"flags":"--approve go","kind":"gate","step":"go"}]},"hint":"runbook approve a517-fresh-goat go, then runbook resume a517-fresh-goat; or in one command: runbook resume a517-fresh-goat --approve go","message":"go is waiting for an approval, but input is not interactive","path":"go","transient":false}}');
INSERT INTO "event" VALUES(2199023255553,1799184024335,1,0,0,0,0,4904031968097705030,'','{"recipe":"r.lua","name":"r","root":"/srv/project","parameters":{"version":"2"},"sources":{"version":"-p"},"secrets":{},"user":"root","host":"example"}');
INSERT INTO "event" VALUES(2199023255554,1799184024335,2,0,0,0,0,1621687536047626920,'','{"pid":22410,"user":"root","host":"example","boot":"1bef80d6-4c83-4063-8401-d79bc766bc66","options":{"accept_new":false,"answers":{"go":"approve"},"boot_directory":"79142e6df9e38df4ea84aa04a4641133","cancel_on_failure":false,"context":{"git":{"commit":null},"options":{},"parameters":{"version":{"source":"-p"}},"variables":{}},"defaults_revision":2,"directory":"a64129b33e53690750108ec14523d795","directory_seed":"e94d304009f156a8","rerun":[],"start":"r.lua -p version=2"}}');
INSERT INTO "event" VALUES(2199023255555,1799184024335,15,0,0,0,0,213762549336961685,'','{"function":"language","key":"null fields","value":"read as nil"}');
INSERT INTO "event" VALUES(2199023255556,1799184024336,15,0,0,0,0,-7014183546102670931,'','{"function":"source","key":"r.lua","value":"b3db2644dcbf8b9a961cd07ac10a04a2018e6de892f949a8781324e541cb0843"}');
INSERT INTO "event" VALUES(2199023255557,1799184024336,6,0,5,1,0,8446625819527294490,'go','{"site":"r.lua:9"}');
INSERT INTO "event" VALUES(2199023255558,1799184024336,16,0,0,1,0,-4428481948233368058,'go','{"digest":"307fdd8cd0b47ad83ce5a31bbbd42cce"}');
INSERT INTO "event" VALUES(2199023255559,1799184024336,9,0,0,1,0,-3005392864848584645,'go','{"why":"an approval"}');
INSERT INTO "event" VALUES(2199023255560,1799184024337,17,0,0,1,0,8009498876692295500,'go','{"verdict":"approved","actor":"root@example"}');
INSERT INTO "event" VALUES(2199023255561,1799184024337,7,2,0,1,0,-5793172200286925453,'go','{"at":"2027-01-05T21:20:24.337Z","by":"root@example","comment":""}');
INSERT INTO "event" VALUES(2199023255562,1799184024337,6,0,1,1,0,-3295128288302952979,'deploy 2','{"site":"r.lua:8"}');
INSERT INTO "event" VALUES(2199023255563,1799184024338,12,0,0,1,0,4808820807096049109,'deploy 2','{"primitive":"process.run","fingerprint":"df0272765a1d9b62b32f7210bef454f0","arguments":{"argv":["sh","-c","[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done","deploy 2"],"check":true},"intent":{},"description":"sh -c ''[ ! -e \"broken-$0\" ] && echo \"$0\" >>ledger && while [ -e \"hang-$0\" ]; do sleep 1; done'' ''deploy 2''"}');
INSERT INTO "event" VALUES(2199023255564,1799184024357,14,0,0,1,0,-8102718060453989420,'deploy 2','{"call":11,"result":{"code":0,"ms":7,"stderr":"","stdout":"","value":null}}');
INSERT INTO "event" VALUES(2199023255565,1799184024357,15,0,0,0,0,3186518492244488720,'','{"function":"later sources","key":"usage 13","value":{"effect":true,"inputs":{},"keeps":false,"several":false}}');
INSERT INTO "event" VALUES(2199023255566,1799184024357,7,2,0,1,0,-4160170901526600,'deploy 2','"deploy 2"');
INSERT INTO "event" VALUES(2199023255567,1799184024358,3,7,0,0,0,2624059849941070976,'','');
INSERT INTO "event" VALUES(2199023255568,1799184024358,4,7,0,0,0,2985606099991395323,'','');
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
INSERT INTO "run" VALUES(1,'a517-fresh-goat','r.lua','r',1799184024160,1799184024438,3,10,12,X'13649CCF5162C96A8059696BA238C29BE1EE0B14E82BBF77C3A6AB4F01A73374','','[]','');
INSERT INTO "run" VALUES(2,'5015-snug-beaver','r.lua','r',1799184024320,1799184024358,7,0,16,X'FBFB39F5ED006F29DE09C5310A1A59CEC57F04FA458A8BA4E047A30E4C87E9F2','','[]','');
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
