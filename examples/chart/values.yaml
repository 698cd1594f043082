image: busybox:1.36
# Empty: the cluster's default.
storageClass: ""
size: 256Mi
podLabels: {}
