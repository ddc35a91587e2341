# Objects that cause work for most controllers
apiVersion: v1
kind: Namespace
metadata: { name: work }
---
apiVersion: v1
kind: ResourceQuota
metadata: { name: few, namespace: work }
spec: { hard: { pods: "20" } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: work }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: c, image: i, command: [sleep, "100000"] }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: work }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web, namespace: work }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: 2
  maxReplicas: 3
  metrics:
    [
      {
        type: Resource,
        resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } },
      },
    ]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: work }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 18080 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: data, namespace: work }
spec:
  serviceName: data
  selector: { matchLabels: { app: data } }
  template:
    metadata: { labels: { app: data } }
    spec:
      containers:
        [
          {
            name: c,
            image: i,
            command: [sleep, "100000"],
            volumeMounts: [{ name: kept, mountPath: /kept }],
          },
        ]
      volumes:
        - name: passing
          ephemeral:
            volumeClaimTemplate:
              spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
  volumeClaimTemplates:
    - metadata: { name: kept }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: each, namespace: work }
spec:
  selector: { matchLabels: { app: each } }
  template:
    metadata: { labels: { app: each } }
    spec:
      containers: [{ name: c, image: i, command: [sleep, "100000"] }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: once, namespace: work }
spec:
  ttlSecondsAfterFinished: 1
  template:
    spec:
      restartPolicy: Never
      containers: [{ name: c, image: i, command: ["true"] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: part, labels: { sum: "true" } }
rules: [{ apiGroups: [""], resources: [pods], verbs: [get] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: sum }
aggregationRule: { clusterRoleSelectors: [{ matchLabels: { sum: "true" } }] }
rules: []
