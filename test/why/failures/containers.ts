/** Containers that do not start, or end again and again. */
import { type Failure, MISSING } from "../support/failure.ts";
import {
  configMap,
  deployment,
  env,
  IMAGE,
  SERVE,
  server,
  service,
  shell,
} from "../support/manifests.ts";
import { crashes, prints, waits } from "../support/symptoms.ts";

const FAILURE_MODES =
  "https://notes.darshanraul.me/Kubernetes/concepts/L08-operations/03-common-failure-modes";
const SECURITY_CONTEXT =
  "https://kubernetes.io/docs/tasks/configure-pod-container/security-context/";
const CANNOT_RUN = waits("web", /CrashLoopBackOff|RunContainerError|CreateContainerError/);

export const CONTAINER_FAILURES: readonly Failure[] = [
  {
    name: "entry",
    title: "the command is not in the image",
    source: "https://github.com/virxpert/CKA-practice-exercises/blob/master/troubleshooting.md",
    plant: (site) =>
      site.apply(
        deployment("web", { container: { command: [site.pick("bash", "sh"), "-c", SERVE] } }),
      ),
    symptom: CANNOT_RUN,
    subject: "deployment/web",
    cause: [/\bbash\b/, MISSING],
  },
  {
    name: "variable",
    title: "the program needs a variable that is not set",
    source: "https://kubernetes.io/docs/tasks/debug/debug-application/debug-running-pod/",
    plant: (site) => {
      const script = `echo starting; : "\${DATABASE_URL:?must be set}"; ${SERVE}`;
      const values = site.pick({}, env({ DATABASE_URL: "file:///tmp/shop" }));
      return site.apply(deployment("web", { container: { ...shell(script), ...values } }));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/DATABASE_URL: must be set/],
  },
  {
    name: "hungry",
    title: "the memory limit is too low",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/assign-memory-resource/",
    plant: (site) => {
      const script = `dd if=/dev/zero of=/dev/null bs=64M count=1 && ${SERVE}`;
      const resources = { limits: { memory: site.pick("24Mi", "256Mi") } };
      return site.apply(deployment("web", { container: { ...shell(script), resources } }));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/memory/i, /24 ?Mi/],
  },
  {
    name: "daemon",
    title: "the server moves to the background, so its container ends",
    source: FAILURE_MODES,
    plant: (site) => {
      const command = ["httpd", ...site.pick([], ["-f"]), "-p", "8080", "-h", "/www"];
      return site.apply(deployment("web", { container: { command } }));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/code 0|success|without (an )?error/i],
    advice: /foreground|keep running|keeps running|background/i,
  },
  {
    name: "image-user",
    title: "runAsNonRoot is set, and the image runs as root",
    source: SECURITY_CONTEXT,
    plant: (site) => {
      const securityContext = { runAsNonRoot: true, ...site.pick({}, { runAsUser: 101 }) };
      return site.apply(deployment("web", { pod: { securityContext } }));
    },
    symptom: waits("web", /CreateContainerConfigError/),
    subject: "deployment/web",
    cause: [/runAsNonRoot/, /\broot\b/],
  },
  {
    name: "hardened",
    title: "the program writes to a root file system that is read-only",
    source: SECURITY_CONTEXT,
    plant: (site) => {
      const securityContext = { readOnlyRootFilesystem: site.pick(true, false) };
      const script = `mkdir -p /var/cache/web && ${SERVE}`;
      return site.apply(deployment("web", { container: { ...shell(script), securityContext } }));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/readOnlyRootFilesystem/],
  },
  {
    name: "init",
    title: "an init container waits for a service that does not exist",
    source: "https://kubernetes.io/docs/tasks/debug/debug-application/debug-init-containers/",
    plant: (site) => {
      const script = "until curl -sS -m 2 http://orders-db; do sleep 4; done";
      const initContainers = [{ name: "wait", image: IMAGE, ...shell(script) }];
      return site.apply(
        ...site.pick([], [server("orders-db"), service("orders-db")]),
        deployment("web", { pod: { initContainers } }),
      );
    },
    symptom: prints("web", /not resolve/, "wait"),
    subject: "deployment/web",
    cause: [/service\W+orders-db|orders-db\W.*service|service.*\Worders-db/i, MISSING],
  },
  {
    name: "overlay",
    title: "a ConfigMap is mounted over the folder of the program",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/configure-pod-configmap/",
    plant: (site) => {
      const place = site.pick<object>(
        { mountPath: "/app" },
        { mountPath: "/app/app.ini", subPath: "app.ini" },
      );
      return site.apply(
        configMap("settings", { "app.ini": "colour=red\n" }),
        deployment("web", {
          container: { command: ["/app/start"], volumeMounts: [{ name: "settings", ...place }] },
          pod: { volumes: [{ name: "settings", configMap: { name: "settings" } }] },
        }),
      );
    },
    symptom: CANNOT_RUN,
    subject: "deployment/web",
    cause: [/\bsettings\b/, /\/app\b/, /hid|cover|shadow|replac|\bover\b/i],
  },
  {
    name: "upstream",
    title: "the program crashes because its database was scaled to zero",
    source: FAILURE_MODES,
    plant: async (site) => {
      await site.apply(server("db", { replicas: site.pick(0, 1) }), service("db"));
      if (site.isHealthy) await site.start();
      const script = `curl -sS -m 2 "http://$DB_HOST" && ${SERVE}`;
      const container = { ...shell(script), ...env({ DB_HOST: "db" }) };
      await site.apply(deployment("web", { container }));
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/deployment\W+db\b/i, /\b0\b|zero|no replicas/],
  },
];
