# A web server whose page is a ConfigMap, and a database. The database stores its files in a claim,
# accepts connections only from its clients, and runs in a user namespace.
apiVersion: v1
kind: ConfigMap
metadata: { name: page }
data: { index.html: "<h1>The shop is open</h1>\n" }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: nginx
          image: localhost:5000/nginx:1
          readinessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 1 }
          volumeMounts: [{ name: page, mountPath: /usr/share/nginx/html }]
      volumes: [{ name: page, configMap: { name: page } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db, database: client } }
    spec:
      hostUsers: false
      securityContext: { fsGroup: 999 }
      containers:
        - name: postgres
          image: localhost:5000/postgres:1
          env: [{ name: PGDATA, value: /var/lib/postgresql/data/files }]
          readinessProbe:
            exec: { command: [psql, --host=localhost, --username=postgres, --command=select 1] }
            periodSeconds: 1
            timeoutSeconds: 10
          volumeMounts: [{ name: data, mountPath: /var/lib/postgresql/data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
---
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { selector: { app: db }, ports: [{ port: 5432 }] }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: db }
spec:
  podSelector: { matchLabels: { app: db } }
  ingress: [{ from: [{ podSelector: { matchLabels: { database: client } } }] }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: greedy }
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: greedy
          image: localhost:5000/shell:1
          args: [tail, /dev/zero]
          resources: { limits: { memory: 32Mi } }
