variable "leader" {
  type = string
}

job "worker" {
  # After the loss of its Raft leader, Nomad gives all clients five minutes. The trials spare it that case.
  constraint {
    attribute = "${node.unique.name}"
    operator  = "!="
    value     = var.leader
  }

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
