local http = require "http"
local archive = step("download the release", function()
  return http.download {
    "https://releases.example/app-1.4.2.tar.gz",
    "app.tar.gz",
    sha256 = "eabb46dc0fe0750a610306ffe42738e42761189e2f44bd22c39429f8c4cf8935",
  }
end)
