job "worker" {
  group "worker" {
    # One default lease.
    disconnect {
      stop_on_client_after = "15s"
    }

    task "worker" {
      driver = "raw_exec"
      config {
        command = "/srv/shop/worker"
      }
    }
  }
}
