apiVersion: v1
kind: ConfigMap
metadata: { name: applied }
data: { kept: "1", dropped: "2" }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: applied, labels: { app: applied } }
spec:
  replicas: 1
  selector: { matchLabels: { app: applied } }
  template:
    metadata: { labels: { app: applied }, annotations: { note: first } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: c
          image: none:1
          command: [sleep, "1000"]
          env: [{ name: A, value: b }]
          ports: [{ name: http, containerPort: 8080 }]
