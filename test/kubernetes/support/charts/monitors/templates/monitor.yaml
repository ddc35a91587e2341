apiVersion: watch.example.com/v1
kind: Monitor
metadata:
  name: {{ .Release.Name }}
spec:
  version: "2.1"
  replicas: {{ .Values.replicas | default 2 }}
  endpoints:
    - port: web
      targetPort: 8080
    - port: admin
      targetPort: admin
  resources:
    limits: {cpu: 1, memory: 100Mi}
  podTemplate:
    metadata: {labels: {app: monitor}}
    anything: [1, {goes: true}]
  storage:
    claim:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce]}
