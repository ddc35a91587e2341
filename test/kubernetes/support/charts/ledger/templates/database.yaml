apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  selector: { app: {{ .Release.Name }} }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-program
data:
  database.mjs: |
    import { appendFileSync, readFileSync } from "node:fs";
    import { createServer } from "node:http";
    const file = `${process.env.SAGONG_ROOT}/data/lines`;
    appendFileSync(file, "");
    createServer(async (request, answer) => {
      if (request.method === "POST") for await (const part of request) appendFileSync(file, part);
      answer.end(readFileSync(file));
    }).listen(8080, process.env.IP);
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app: {{ .Release.Name }} }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: database
          image: none
          command: [sh, -c, exec node "$SAGONG_ROOT/program/database.mjs"]
          env: [{ name: IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          ports: [{ name: http, containerPort: 8080 }]
          readinessProbe: { httpGet: { port: http }, periodSeconds: 1 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: program, mountPath: /program }
      volumes:
        - name: program
          configMap: { name: {{ .Release.Name }}-program }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Mi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ .Release.Name }} }
