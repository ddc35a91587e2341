apiVersion: v1
kind: Pod
metadata: { name: one, labels: { app: one } }
spec:
  containers:
    - name: web
      image: node
      command:
        [
          node,
          -e,
          'require("http").createServer((_, a) => a.end("one")).listen(8081, process.env.POD_IP)',
        ]
      readinessProbe: { httpGet: { port: 8081 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Pod
metadata: { name: two, labels: { app: two } }
spec:
  containers:
    - name: web
      image: node
      command:
        [
          node,
          -e,
          'require("http").createServer((_, a) => a.end("two")).listen(8082, process.env.POD_IP)',
        ]
      readinessProbe: { httpGet: { port: 8082 }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: one }
spec:
  {
    type: NodePort,
    selector: { app: one },
    ports: [{ port: 80, targetPort: 8081, nodePort: 30081 }],
  }
---
apiVersion: v1
kind: Service
metadata: { name: two }
spec: { type: NodePort, selector: { app: two }, ports: [{ port: 8082, nodePort: 30082 }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: one }
spec:
  rules:
    - host: one.localhost
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: one, port: { number: 80 } } },
              },
            ],
        }
