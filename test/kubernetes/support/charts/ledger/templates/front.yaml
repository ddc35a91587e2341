apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-front
spec:
  selector:
    matchLabels: { app: {{ .Release.Name }}-front }
  template:
    metadata:
      labels: { app: {{ .Release.Name }}-front }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: front
          image: none
          command: [sh, -c, {{ .Values.front | quote }}]
          resources: { requests: { cpu: 10m } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .Release.Name }}-front
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ .Release.Name }}-front }
  minReplicas: 1
  maxReplicas: 3
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: 100 } }
