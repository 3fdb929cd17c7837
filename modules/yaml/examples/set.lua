local yaml = require "yaml"
local values = "image:\n  tag: v1 # the release\npublic: no\n"
log(yaml.set(values, "image.tag", "v2"))
