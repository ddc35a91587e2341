# A server and a client that verify each other. See docs/operate/pod-certificates.md.
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 8443 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec:
  containers:
    - name: main
      image: host
      command: [node, -e]
      args:
        - |
          const read = (name) => fs.readFileSync(`${process.env.SAGONG_ROOT}/tls/${name}`);
          const load = (pem = read("own.pem")) => ({ key: pem, cert: pem, ca: read("ca.pem") });
          const server = https.createServer({ ...load(), requestCert: true }, ({ socket }, answer) =>
            answer.end(`hello ${socket.getPeerCertificate().subjectaltname}\n`));
          server.listen(8443, process.env.POD_IP);
          setInterval(() => server.setSecureContext(load()), 60_000);
      volumeMounts: [{ name: tls, mountPath: /tls }]
  volumes:
    - name: tls
      projected:
        sources:
          - clusterTrustBundle: { name: "sagong.dev:pod-identity:ca", path: ca.pem }
          - podCertificate:
              signerName: sagong.dev/pod-identity
              keyType: ECDSAP256
              credentialBundlePath: own.pem
              userAnnotations: { sagong.dev/services: web }
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  restartPolicy: Never
  containers:
    - name: main
      image: host
      command: [node, -e]
      args:
        - |
          const read = (name) => fs.readFileSync(`${process.env.SAGONG_ROOT}/tls/${name}`);
          const pem = read("own.pem");
          const web = { host: process.env.WEB_SERVICE_HOST, port: 8443, servername: "web.default.svc" };
          const ask = () => https
            .get({ ...web, key: pem, cert: pem, ca: read("ca.pem") }, (answer) => answer.pipe(process.stdout))
            .on("error", (error) => { console.log(error.message); setTimeout(ask, 1_000); });
          ask();
      volumeMounts: [{ name: tls, mountPath: /tls }]
  volumes:
    - name: tls
      projected:
        sources:
          - clusterTrustBundle: { name: "sagong.dev:pod-identity:ca", path: ca.pem }
          - podCertificate:
              signerName: sagong.dev/pod-identity
              keyType: ECDSAP256
              credentialBundlePath: own.pem
