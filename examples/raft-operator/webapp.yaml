apiVersion: example.com/v1
kind: WebApp
metadata: {name: hello}
spec:
  image: busybox:1.36
  command: [sh, -c, "echo hello >/tmp/index.html; exec httpd -f -p 8080 -h /tmp"]
