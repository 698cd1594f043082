# Keeps renewals of Leases out of the queues that all ServiceAccounts share. A FlowSchema cannot match a prefix of a name, so it applies to every
# ServiceAccount's requests for single Leases; those of kube-system have a schema that comes first.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: highlander-leases
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 40
    lendablePercent: 50
    limitResponse:
      type: Queue
      queuing: {queues: 64, handSize: 4, queueLengthLimit: 50}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: highlander-leases
spec:
  matchingPrecedence: 1000
  priorityLevelConfiguration:
    name: highlander-leases
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: Group
          group: {name: "system:serviceaccounts"}
      resourceRules:
        - apiGroups: ["coordination.k8s.io"]
          resources: ["leases"]
          verbs: ["get", "create", "update", "patch"]
          namespaces: ["*"]
