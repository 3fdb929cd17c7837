# Has most kinds of block. Nomad adds their other fields, and no node runs it.
job "web" {
  datacenters = ["nowhere", "elsewhere"]
  meta { team = "web" }
  constraint {
    attribute = "${meta.zone}"
    value     = "a"
  }
  affinity {
    attribute = "${meta.disk}"
    value     = "ssd"
  }
  spread {
    attribute = "${meta.rack}"
    weight    = 70
    target "a" { percent = 60 }
  }
  update { stagger = "20s" }
  ui {
    description = "shop"
    link {
      label = "status"
      url   = "http://127.0.0.1/status"
    }
  }
  group "web" {
    disconnect { lost_after = "1h" }
    spread { attribute = "${meta.row}" }
    scaling {
      max = 9
      policy { cooldown = "1m" }
    }
    volume "data" {
      type   = "host"
      source = "data"
    }
    network {
      mode = "bridge"
      port "http" { to = 80 }
      dns { servers = ["127.0.0.1"] }
    }
    service {
      name = "web"
      port = "http"
      tags = ["a", "b"]
      connect {
        sidecar_service {
          tags = ["proxy"]
          proxy {
            upstreams {
              destination_name = "db"
              local_bind_port  = 5432
            }
          }
        }
      }
      dynamic "check" {
        for_each = ["/ready", "/live"]
        content {
          type     = "http"
          path     = check.value
          interval = "9s"
          timeout  = "2s"
          header { Accept = ["text/plain"] }
          check_restart { limit = 3 }
        }
      }
    }
    task "app" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      env { MODE = "a" }
      artifact { source = "http://127.0.0.1/1.0/app" }
      artifact { source = "http://127.0.0.1/agent" }
      restart { attempts = 7 }
      identity { env = true }
      action "flush" { command = "/bin/true" }
      scaling "cpu" { max = 500 }
      template {
        data        = "text"
        destination = "local/app.conf"
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
    }
    task "plugin" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      lifecycle { hook = "prestart" }
      csi_plugin {
        id   = "disks"
        type = "node"
      }
    }
  }
}
