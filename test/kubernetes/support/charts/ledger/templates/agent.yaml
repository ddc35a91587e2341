apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-agent
spec:
  selector:
    matchLabels: { app: {{ .Release.Name }}-agent }
  updateStrategy: { rollingUpdate: { maxUnavailable: 100% } }
  template:
    metadata:
      labels: { app: {{ .Release.Name }}-agent }
    spec:
      terminationGracePeriodSeconds: 1
      tolerations: [{ operator: Exists }]
      containers:
        - name: agent
          image: none
          command: [sh, -c, 'echo "watches $NODE"; exec sleep 1000000']
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
