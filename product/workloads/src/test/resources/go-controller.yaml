# What the Go controller k8-highlander lays down for the workloads in GoControllerTest, as an API server takes it.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: admin-api
  labels: &service {app: admin-api, managed-by: k8-highlander, is-leader: "true", controller-id: old, cluster-name: test, team: a}
  annotations: {note: hello}
spec:
  replicas: 1
  selector: {matchLabels: {app: admin-api}}
  template:
    metadata: {labels: *service, annotations: {note: hello}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: api:1
          imagePullPolicy: IfNotPresent
          command: [/bin/sh]
          args: ["-c", "#!/bin/sh\nset -e\n\n/app/serve\n"]
          env: [{name: B, value: "2"}, {name: A, value: "1"}]
          ports: [{name: http, containerPort: 8080}]
          resources: {requests: {cpu: 100m, memory: 1024Mi}}
          readinessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 10, timeoutSeconds: 5}
          livenessProbe: {httpGet: {path: /healthz, port: 8080}, initialDelaySeconds: 15, timeoutSeconds: 5}
          volumeMounts: [{name: config-settings, mountPath: /etc/config/settings}]
      volumes: [{name: config-settings, configMap: {name: settings}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: queue
  labels: &set {app: queue, managed-by: k8-highlander, is-leader: "true", controller-id: old, cluster-name: test}
spec:
  replicas: 1
  serviceName: queue
  selector: {matchLabels: {app: queue}}
  template:
    metadata: {labels: *set}
    spec:
      containers:
        - name: main
          image: mq:1
          imagePullPolicy: IfNotPresent
          command: [/bin/sh]
          args: ["-c", "#!/bin/sh\nset -e\n\n/app/mq\n"]
          ports: [{name: mq, containerPort: 1414}]
          volumeMounts: [{name: data, mountPath: /var/mq}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: queue, labels: {app: queue, managed-by: k8-highlander}}
spec:
  type: ClusterIP
  selector: {app: queue}
  ports: [{name: mq, port: 1414, targetPort: 1414}]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
  labels: &cron {app: report, managed-by: k8-highlander, is-leader: "true", controller-id: old, cluster-name: test}
spec:
  schedule: "0 0 * * *"
  suspend: false
  jobTemplate:
    metadata: {labels: *cron}
    spec:
      template:
        metadata: {labels: *cron}
        spec:
          restartPolicy: OnFailure
          containers:
            - {name: main, image: "report:1", imagePullPolicy: IfNotPresent, command: [/bin/sh], args: ["-c", "#!/bin/sh\nset -e\n\n/app/report\n"]}
---
apiVersion: v1
kind: Pod
metadata:
  name: worker-pod
  labels: {app: worker, managed-by: k8-highlander, is-leader: "true", controller-id: old, cluster-name: test}
  finalizers: [k8-highlander.io/managed-pod]
spec:
  restartPolicy: OnFailure
  containers:
    - name: main
      image: worker:1
      imagePullPolicy: IfNotPresent
      command: [/bin/sh]
      args: ["-c", "#!/bin/sh\nset -e\n\n/app/work\n"]
      resources: {limits: {cpu: "0.5"}}
      livenessProbe: {exec: {command: [sh, -c, "pgrep -f '/app/work' || exit 1"]}, initialDelaySeconds: 10}
