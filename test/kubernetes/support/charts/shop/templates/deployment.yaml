apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }} }
  {{- if .Values.annotated }}
  annotations: { example.com/owner: shop }
  {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app: {{ .Release.Name }} }
  template:
    metadata:
      labels: { app: {{ .Release.Name }} }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: shop
          image: none
          command: [sleep, "1000000"]
          envFrom:
            - configMapRef: { name: {{ .Release.Name }} }
