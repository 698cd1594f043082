# The controller's rights, by role. The chart grants them, and `highlander doctor` checks them. The label's webhooks add those of templates/label.yaml.
#   for     what needs the rule
#   doctor  whether doctor fails or warns without it; it does not check a rule that has no such field
#   when    the setting without which the chart leaves it out
# The resourceNames FENCE, INTERVENTIONS and LEADER stand for the tenant's objects.

# In all namespaces, because a workload may have left objects in any of them.
read:
  - for: watching pods, Services and events
    doctor: fail
    rule: {apiGroups: [""], resources: [pods, services, events], verbs: [list, watch]}
  - for: watching services and persistent sets
    doctor: fail
    rule: {apiGroups: [apps], resources: [deployments, statefulsets], verbs: [list, watch]}
  - for: watching cron jobs
    doctor: fail
    rule: {apiGroups: [batch], resources: [cronjobs, jobs], verbs: [list, watch]}
  - for: watching workloads
    doctor: fail
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadprocesses, workloadcronjobs, workloadservices, workloadpersistents, workloadrecords], verbs: [list, watch]}
  - for: the console's page of shards
    rule: {apiGroups: [shard.io], resources: [shardconfigs, shardinstances], verbs: [list, watch]}
  - for: noticing a lost node
    doctor: warn
    rule: {apiGroups: [""], resources: [nodes], verbs: [get]}
  - for: telling a lost node from an outage of most nodes
    doctor: warn
    rule: {apiGroups: [""], resources: [nodes], verbs: [list]}
  - for: telling whether a guarded pod shares its node with the only API server
    rule: {apiGroups: [discovery.k8s.io], resources: [endpointslices], resourceNames: [kubernetes], verbs: [get]}
  - for: telling whether a policy confines the pods that may request an agent's tokens
    rule: {apiGroups: [admissionregistration.k8s.io], resources: [validatingadmissionpolicybindings], resourceNames: [token.guard.highlander.plexobject.io], verbs: [get]}
  - for: the failover of a guarded pod with a volume
    doctor: warn
    rule: {apiGroups: [""], resources: [persistentvolumes], verbs: [get]}
  - for: guard.moveVolumes
    doctor: warn
    when: moveVolumes
    rule: {apiGroups: [storage.k8s.io], resources: [volumeattachments], verbs: [get, list, delete]}
  - for: guard.moveVolumes
    doctor: warn
    when: moveVolumes
    rule: {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get]}
  - for: checking Highlander's CRDs
    rule: {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], resourceNames: [workloadprocesses.highlander.plexobject.io, workloadcronjobs.highlander.plexobject.io, workloadservices.highlander.plexobject.io, workloadpersistents.highlander.plexobject.io, workloadrecords.highlander.plexobject.io, shardconfigs.shard.io, shardinstances.shard.io], verbs: [get, list, watch]}
  - for: updating them
    when: keepCrdsCurrent
    rule: {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], resourceNames: [workloadprocesses.highlander.plexobject.io, workloadcronjobs.highlander.plexobject.io, workloadservices.highlander.plexobject.io, workloadpersistents.highlander.plexobject.io, workloadrecords.highlander.plexobject.io, shardconfigs.shard.io, shardinstances.shard.io], verbs: [update]}
  - for: installing them, as RBAC cannot restrict `create` by resourceNames
    when: keepCrdsCurrent
    rule: {apiGroups: [apiextensions.k8s.io], resources: [customresourcedefinitions], verbs: [create]}

# Where workloads run. It excludes pods/status, which belongs to the kubelet.
write:
  - for: pods and Services
    doctor: fail
    rule: {apiGroups: [""], resources: [pods, services], verbs: [get, create, patch, delete]}
  - for: services and persistent sets
    doctor: fail
    rule: {apiGroups: [apps], resources: [deployments, statefulsets], verbs: [get, create, patch, delete]}
  - for: cron jobs
    doctor: fail
    rule: {apiGroups: [batch], resources: [cronjobs], verbs: [get, create, patch, delete]}
  - for: starting, stopping and pruning runs
    doctor: fail
    rule: {apiGroups: [batch], resources: [jobs], verbs: [create, patch, delete]}
  - for: a CronJob's status
    doctor: fail
    rule: {apiGroups: [batch], resources: [cronjobs/status], verbs: [patch]}
  - for: completions, schedule positions and runs
    doctor: fail
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadrecords], verbs: [get, create, update, delete]}
  - for: a workload's epoch, finalizer and status, and `suspend`, `resume` and `restart`
    doctor: fail
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadprocesses, workloadcronjobs, workloadservices, workloadpersistents, workloadprocesses/status, workloadcronjobs/status, workloadservices/status, workloadpersistents/status], verbs: [patch]}
  - for: events
    doctor: warn
    rule: {apiGroups: [""], resources: [events], verbs: [create, patch]}
  - for: logs
    doctor: warn
    rule: {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - for: resizing volumes
    doctor: warn
    rule: {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, patch, delete]}
  - for: guarded workloads
    doctor: warn
    rule: {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create, update, patch]}
  - for: deleting the Leases of removed workloads
    doctor: warn
    rule: {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [delete]}
  - for: guarded workloads
    doctor: warn
    rule: {apiGroups: [""], resources: [serviceaccounts, secrets], verbs: [create]}
  - for: guarded workloads
    doctor: warn
    rule: {apiGroups: [rbac.authorization.k8s.io], resources: [roles], verbs: [create, update]}
  - for: guarded workloads
    doctor: warn
    rule: {apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], verbs: [create]}
  - for: replacing an agent's token after a change of the signing key
    when: guardTokens
    rule: {apiGroups: [""], resources: [secrets], verbs: [delete]}
  - for: letting an agent request its tokens, as nobody can grant a right that they lack
    when: guardTokens
    rule: {apiGroups: [""], resources: [serviceaccounts/token], verbs: [create]}
  - for: stopping the old pod of an injected Deployment
    doctor: warn
    rule: {apiGroups: [apps], resources: [replicasets], verbs: [list]}
  - for: stopping the old pod of an injected Deployment
    doctor: warn
    rule: {apiGroups: [apps], resources: [replicasets/scale], verbs: [patch]}
  - for: ending the back-off of a labelled Deployment whose pod is missing
    when: label
    rule: {apiGroups: [apps], resources: [replicasets], verbs: [patch]}
  - for: naming the policy that blocks an agent
    doctor: warn
    rule: {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
  - for: guard.prePull
    doctor: warn
    rule: {apiGroups: [apps], resources: [daemonsets], verbs: [get, create, delete]}
  - for: guard.prePull
    doctor: warn
    rule: {apiGroups: [""], resources: [limitranges], verbs: [list]}
  - for: restartOnChange
    when: readConfigMaps
    rule: {apiGroups: [""], resources: [configmaps], verbs: [get]}
  - for: owner references under OwnerReferencesPermissionEnforcement
    rule: {apiGroups: [batch], resources: [cronjobs/finalizers], verbs: [update]}
  - for: owner references under OwnerReferencesPermissionEnforcement
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadprocesses/finalizers, workloadcronjobs/finalizers, workloadservices/finalizers, workloadpersistents/finalizers], verbs: [update]}

# In the tenant's namespace.
tenant:
  - for: the fence, which stores the highest epoch
    doctor: fail
    rule: {apiGroups: [""], resources: [configmaps], resourceNames: [FENCE], verbs: [get, update]}
  - for: commands such as `highlander pause`
    doctor: fail
    rule: {apiGroups: [""], resources: [configmaps], resourceNames: [INTERVENTIONS], verbs: [get, list, watch, update]}
  - for: creating both, as RBAC cannot restrict `create` by resourceNames
    doctor: fail
    rule: {apiGroups: [""], resources: [configmaps], verbs: [create]}
  - for: the election
    doctor: fail
    when: leaseStore
    rule: {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [LEADER], verbs: [get, list, watch, update]}
  - for: the first election
    doctor: fail
    when: leaseStore
    rule: {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}

# In kube-node-lease. The kubelets' heartbeats show a lost node sooner than its condition does.
heartbeats:
  - for: guard.moveVolumes
    doctor: warn
    when: moveVolumes
    rule: {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch]}

# Granted only together with the admission policy that confines it.
nodeStatus:
  - for: moving a volume before its node is marked as not ready
    doctor: warn
    when: moveVolumes
    rule: {apiGroups: [""], resources: [nodes/status], verbs: [get, patch]}

# In the controllers' namespace.
spread:
  - for: moving controllers apart that a drain has left on one node
    rule: {apiGroups: [""], resources: [pods/eviction], verbs: [create]}

# In the controllers' namespace, unless `write` covers it. Without it, that record stays in the tenant's namespace.
notifications:
  - for: the record of notifications
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadrecords], verbs: [get, create, update]}

# The part of `write` that outlasts `helm uninstall`.
status:
  - for: marking each status as unknown when the controllers stop for good
    rule: {apiGroups: [highlander.plexobject.io], resources: [workloadprocesses/status, workloadcronjobs/status, workloadservices/status, workloadpersistents/status], verbs: [patch]}
