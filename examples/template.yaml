# A process whose pod is described by a whole template: kubectl apply -f examples/template.yaml
apiVersion: highlander.plexobject.io/v1
kind: WorkloadProcess
metadata:
  name: greeter
spec:
  template:
    spec:
      volumes:
        - {name: shared, emptyDir: {}}
      initContainers:
        - name: prepare
          image: busybox:1.36
          command: [sh, -c, "echo hello >/var/shared/greeting"]
          volumeMounts:
            - {name: shared, mountPath: /var/shared}
      containers:
        - name: main
          image: busybox:1.36
          imagePullPolicy: IfNotPresent
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          volumeMounts:
            - {name: shared, mountPath: /var/shared}
  # Short fields are merged over the main container.
  script:
    commands:
      - while true; do echo "$(cat /var/shared/greeting) from $NODE"; sleep 5; done
