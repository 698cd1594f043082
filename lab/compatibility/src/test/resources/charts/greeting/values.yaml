text: hello
replicas: 1
