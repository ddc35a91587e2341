apiVersion: apps/v1
kind: Deployment
metadata:
  name: database
spec:
  replicas: 1
  selector:
    matchLabels: { app: database }
  template:
    metadata:
      labels: { app: database }
    spec:
      containers:
        - name: database
          image: node:20
          command: [sh, -c, exec node "$SAGONG_ROOT/programs/database.mjs"]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 1
          volumeMounts:
            - name: programs
              mountPath: /programs
      volumes:
        - name: programs
          configMap: { name: programs }
---
apiVersion: v1
kind: Service
metadata:
  name: database
spec:
  selector: { app: database }
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  replicas: 2
  selector:
    matchLabels: { app: api }
  template:
    metadata:
      labels: { app: api }
    spec:
      containers:
        - name: api
          image: node:20
          command: [sh, -c, exec node "$SAGONG_ROOT/programs/api.mjs"]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 1
          volumeMounts:
            - name: programs
              mountPath: /programs
      volumes:
        - name: programs
          configMap: { name: programs }
---
apiVersion: v1
kind: Service
metadata:
  name: api
spec:
  selector: { app: api }
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: front
spec:
  replicas: 3
  selector:
    matchLabels: { app: front }
  template:
    metadata:
      labels: { app: front }
    spec:
      containers:
        - name: front
          image: node:20
          command: [sh, -c, exec node "$SAGONG_ROOT/programs/front.mjs"]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: VERSION
              value: first
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 1
          lifecycle:
            # Gives all proxies time to notice that the pod is leaving.
            preStop: { sleep: { seconds: 5 } }
          volumeMounts:
            - name: programs
              mountPath: /programs
      volumes:
        - name: programs
          configMap: { name: programs }
---
apiVersion: v1
kind: Service
metadata:
  name: front
spec:
  selector: { app: front }
  ports:
    - port: 80
      targetPort: 8080
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: guestbook
spec:
  rules:
    - host: guestbook.localhost
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: front
                port: { number: 80 }
