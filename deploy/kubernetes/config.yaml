# What the controllers read. docs/controller/configuration.md has all keys, docs/controller/workloads.md what may run.
storageType: lease
workloads: {}
