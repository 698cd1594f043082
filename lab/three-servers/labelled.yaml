# Only the webhook of the guard's label can admit this.
apiVersion: apps/v1
kind: Deployment
metadata: {name: labelled}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: labelled}}
  template:
    metadata: {labels: {app: labelled, highlander.plexobject.io/guard: "true"}}
    spec:
      containers: [{name: main, image: host, command: [sleep, infinity]}]
