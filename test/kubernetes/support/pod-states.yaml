# One pod for each state that `kubectl get pods` can show.
apiVersion: v1
kind: Pod
metadata: { name: completed }
spec:
  restartPolicy: Never
  containers: [{ name: c, image: none, command: [sh, -c, "echo done"] }]
---
apiVersion: v1
kind: Pod
metadata: { name: failed }
spec:
  restartPolicy: OnFailure
  activeDeadlineSeconds: 1
  terminationGracePeriodSeconds: 1
  containers: [{ name: c, image: none, command: [sleep, "1000"] }]
---
apiVersion: v1
kind: Pod
metadata: { name: crashing }
spec:
  containers: [{ name: c, image: none, command: [sh, -c, "echo hello; exit 1"] }]
---
apiVersion: v1
kind: Pod
metadata: { name: init-crashing }
spec:
  initContainers: [{ name: i, image: none, command: [sh, -c, "echo no; exit 1"] }]
  containers: [{ name: c, image: none, command: [sleep, "1000"] }]
---
apiVersion: v1
kind: Pod
metadata: { name: gated }
spec:
  schedulingGates: [{ name: example.com/gate }]
  terminationGracePeriodSeconds: 1
  containers: [{ name: c, image: none, command: [sleep, "1000"] }]
---
apiVersion: v1
kind: Pod
metadata: { name: unschedulable }
spec:
  containers:
    - { name: c, image: none, command: [sleep, "1000"], resources: { requests: { cpu: 1k } } }
---
apiVersion: v1
kind: Pod
metadata: { name: unconfigured }
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: c
      image: none
      command: [sh, -c, "echo got $LATE; sleep 1000"]
      env: [{ name: LATE, valueFrom: { configMapKeyRef: { name: late, key: key } } }]
---
apiVersion: v1
kind: Pod
metadata: { name: many, labels: { app: many } }
spec:
  terminationGracePeriodSeconds: 1
  initContainers: [{ name: first, image: none, command: [sh, -c, "echo from first"] }]
  containers:
    - { name: a, image: none, command: [sh, -c, "echo a1; echo a2; sleep 1000"] }
    - { name: b, image: none, command: [sh, -c, "echo b1; sleep 1000"] }
