apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: 1
  serviceName: {{ .Release.Name }}
  selector:
    matchLabels:
      app: {{ .Release.Name }}
  template:
    metadata:
      labels:
        app: {{ .Release.Name }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      terminationGracePeriodSeconds: 3
      securityContext:
        runAsUser: 1000
        fsGroup: 1000
      initContainers:
        - name: record-start
          image: {{ .Values.image }}
          command: [sh, -c, 'echo "$(date +%T) started on $NODE" >>/data/starts && sync /data/starts /data']
          env:
            - name: NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          volumeMounts:
            - {name: data, mountPath: /data}
      containers:
        - name: notes
          image: {{ .Values.image }}
          command: [httpd, -f, -p, "8080", -h, /data]
          readinessProbe:
            httpGet: {path: /starts, port: 8080}
            periodSeconds: 1
          volumeMounts:
            - {name: data, mountPath: /data}
        - name: backup
          image: {{ .Values.image }}
          command: [sh, -c, 'while cp /data/starts /data/starts.bak; do sleep 60; done']
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- with .Values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: {{ .Values.size }}
