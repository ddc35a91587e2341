/** ConfigMaps and Secrets that are missing, wrong or out of date. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Failure, MISSING } from "../support/failure.ts";
import { configMap, deployment, SERVE, secret, shell } from "../support/manifests.ts";
import { crashes, hasEvent, prints, waits } from "../support/symptoms.ts";

const SECRETS = "https://kubernetes.io/docs/concepts/configuration/secret/";
/** The times in objects have whole seconds. */
const DISTINCT_TIME_MS = 2_000;
const FROM_SETTINGS = { envFrom: [{ configMapRef: { name: "web-settings" } }] };

const passwordFrom = (key: string): object => ({
  env: [{ name: "DB_PASSWORD", valueFrom: { secretKeyRef: { name: "db-login", key } } }],
});

export const SETTING_FAILURES: readonly Failure[] = [
  {
    name: "env-from",
    title: "the ConfigMap has another name",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/configure-pod-configmap/",
    plant: (site) =>
      site.apply(
        configMap(site.pick("web-config", "web-settings"), { COLOUR: "red" }),
        deployment("web", { container: FROM_SETTINGS }),
      ),
    symptom: waits("web", /CreateContainerConfigError/),
    subject: "deployment/web",
    cause: [/web-settings/, MISSING],
  },
  {
    name: "key-ref",
    title: "the Secret lacks the key that a variable names",
    source: SECRETS,
    plant: (site) =>
      site.apply(
        secret("db-login", { password: "s3cret" }),
        deployment("web", { container: passwordFrom(site.pick("db-password", "password")) }),
      ),
    symptom: waits("web", /CreateContainerConfigError/),
    subject: "deployment/web",
    cause: [/db-login/, /db-password/],
  },
  {
    name: "mount",
    title: "the Secret of a volume is in another namespace",
    source: SECRETS,
    plant: async (site) => {
      const home = site.pick(await site.openNeighbour("staging"), site);
      await home.apply(secret("signing-keys", { key: "s3cret" }));
      await site.apply(
        deployment("web", {
          container: { volumeMounts: [{ name: "keys", mountPath: "/keys" }] },
          pod: { volumes: [{ name: "keys", secret: { secretName: "signing-keys" } }] },
        }),
      );
    },
    symptom: hasEvent(/^FailedMount/),
    subject: "deployment/web",
    cause: [/signing-keys/, MISSING],
  },
  {
    name: "edited",
    title: "the ConfigMap has changed, and the pods keep their old variables",
    source: "https://github.com/kubernetes/kubernetes/issues/22368",
    isGreen: true,
    plant: async (site) => {
      const container = { ...FROM_SETTINGS, ...shell(`echo "colour $COLOUR"; ${SERVE}`) };
      await site.start(
        configMap("web-settings", { COLOUR: site.pick("red", "blue") }),
        deployment("web", { container }),
      );
      await sleep(DISTINCT_TIME_MS);
      await site.apply(configMap("web-settings", { COLOUR: "blue" }));
    },
    symptom: prints("web", /colour red/),
    subject: "deployment/web",
    isDoubt: true,
    cause: [/web-settings/, /chang|older|old value|newer/i],
  },
  {
    name: "echo",
    title: "the password in the Secret ends with a line break",
    source: "https://github.com/kubernetes/kubernetes/issues/23404",
    plant: (site) => {
      const refuse = "echo 'FATAL: password authentication failed for user shop'; exit 1";
      const script = `[ \${#DB_PASSWORD} = 6 ] || { ${refuse}; }; ${SERVE}`;
      return site.apply(
        secret("db-login", { password: site.pick("s3cret\n", "s3cret") }),
        deployment("web", { container: { ...passwordFrom("password"), ...shell(script) } }),
      );
    },
    symptom: crashes("web"),
    subject: "deployment/web",
    cause: [/db-login/, /new ?line|line break|white ?space/i],
  },
];
