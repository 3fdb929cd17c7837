# For jobs_test.mjs: a program of this machine.
job "{{name}}" {
  datacenters = ["dc1"]

  update {
    min_healthy_time  = "1s"
    healthy_deadline  = "20s"
    progress_deadline = "30s"
  }

  group "{{name}}" {
    restart {
      attempts = 0
      mode     = "fail"
    }

    reschedule {
      attempts  = 0
      unlimited = false
    }

    task "{{name}}" {
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "{{does}}"]
      }

      resources {
        cpu    = 50
        memory = 16
      }
    }
  }
}
