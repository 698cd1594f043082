apiVersion: v2
name: k8-highlander
description: Exactly one owner for what must never run twice. Controllers that keep singletons running in Kubernetes.
type: application
version: 0.11.0
appVersion: 0.11.0-SNAPSHOT
kubeVersion: ">=1.25.0-0"
keywords: [singleton, leader election, failover, operator]
annotations:
  licenses: Apache-2.0
