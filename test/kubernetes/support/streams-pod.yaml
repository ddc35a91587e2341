apiVersion: v1
kind: Pod
metadata: { name: inside, labels: { app: inside } }
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: main
      image: none
      command: [sh, -c, "echo filled >volume/file; exec sleep 100000"]
      env: [{ name: FROM_SPEC, value: "spec's" }]
      volumeMounts: [{ name: volume, mountPath: /volume }]
      readinessProbe: { exec: { command: [test, -s, volume/file] }, periodSeconds: 1 }
    - name: counts
      image: none
      command: [node, -e]
      args:
        # Answers with the number of received bytes after the client has ended, at the pod's address
        # and at loopback.
        - |
          const { createServer } = require("node:net");
          const count = (socket) => {
            let bytes = 0;
            socket.on("error", () => {});
            socket.on("data", (part) => (bytes += part.length));
            socket.on("end", () => socket.end(`${bytes} bytes`));
          };
          const open = () => createServer({ allowHalfOpen: true }, count);
          open().listen(22571, "127.0.0.1", () => open().listen(22570, process.env.POD_IP));
      ports: [{ containerPort: 22570, name: count }]
      readinessProbe: { tcpSocket: { port: count }, periodSeconds: 1 }
  volumes: [{ name: volume, emptyDir: {} }]
---
apiVersion: v1
kind: Service
metadata: { name: inside }
spec:
  selector: { app: inside }
  ports: [{ port: 80, targetPort: count }]
