apiVersion: apps/v1
kind: Deployment
metadata: { name: hello }
spec:
  replicas: 2
  selector: { matchLabels: { app: hello } }
  template:
    metadata: { labels: { app: hello } }
    spec:
      containers:
        - name: hello
          image: host # Runs a program of this machine, so it needs neither runc nor a registry.
          command: [sh, -c, "echo hello; exec sleep 3600"]
