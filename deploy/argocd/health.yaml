# Health checks for Argo CD, as a patch of its ConfigMap:
#   kubectl -n argocd patch configmap argocd-cm --patch-file deploy/argocd/health.yaml
data:
  resource.customizations.health.highlander.plexobject.io_WorkloadProcess: &check |
    local status = obj.status or {}
    if status.conditions == nil or status.observedGeneration ~= obj.metadata.generation then
      return {status = "Progressing", message = "No controller has reconciled this generation yet"}
    end
    local conditions = {Ready = {}, Stalled = {}, Healthy = {}}
    for _, condition in ipairs(status.conditions) do
      conditions[condition.type] = condition
    end
    local function health(state, condition)
      local message = condition.message
      if message == nil or message == "" then
        message = condition.reason or ""
      end
      return {status = state, message = message}
    end
    local ready = conditions.Ready
    if conditions.Stalled.status == "True" then
      return health("Degraded", conditions.Stalled)
    elseif ready.status == "Unknown" then
      return health("Unknown", ready)
    elseif ready.reason == "Suspended" or ready.reason == "InactiveCluster" then
      return health("Suspended", ready)
    elseif ready.status ~= "True" then
      return health("Progressing", ready)
    elseif conditions.Healthy.status == "False" then
      return health("Degraded", conditions.Healthy)
    end
    return health("Healthy", ready)
  resource.customizations.health.highlander.plexobject.io_WorkloadCronJob: *check
  resource.customizations.health.highlander.plexobject.io_WorkloadService: *check
  resource.customizations.health.highlander.plexobject.io_WorkloadPersistent: *check
  resource.customizations.health.shard.io_ShardConfig: *check
