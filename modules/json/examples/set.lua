local json = require "json"
log(json.set('{ "version": "1.0.0", "name": "shop" }', "version", "1.1.0"))
