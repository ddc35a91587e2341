/** Images that cannot be pulled or run. */
import { type Failure, MISSING } from "../support/failure.ts";
import {
  deployment,
  FOREIGN_IMAGE,
  IMAGE,
  PRIVATE_REGISTRY,
  REGISTRY,
  REGISTRY_LOGIN,
  secret,
} from "../support/manifests.ts";
import { waits } from "../support/symptoms.ts";

const PULL_FAILS = waits("web", /ErrImagePull|ImagePullBackOff/);
const PRIVATE = { image: `${PRIVATE_REGISTRY}/shop:1.0`, imagePullPolicy: "Always" };
const WITH_LOGIN = { imagePullSecrets: [{ name: "regcred" }] };
const LOGIN = secret(
  "regcred",
  {
    ".dockerconfigjson": JSON.stringify({
      auths: { [PRIVATE_REGISTRY]: { auth: REGISTRY_LOGIN } },
    }),
  },
  "kubernetes.io/dockerconfigjson",
);

export const IMAGE_FAILURES: readonly Failure[] = [
  {
    name: "tag",
    title: "the image's tag was never pushed",
    source: "https://kubernetes.io/docs/tasks/debug/debug-application/debug-pods/",
    plant: (site) =>
      site.apply(
        deployment("web", { container: { image: site.pick(`${REGISTRY}/shop:v1.0`, IMAGE) } }),
      ),
    symptom: PULL_FAILS,
    subject: "deployment/web",
    cause: [/shop:v1\.0/, MISSING],
  },
  {
    name: "private",
    title: "the registry is private, and the pod has no pull secret",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/pull-image-private-registry/",
    plant: (site) =>
      site.apply(
        LOGIN,
        deployment("web", { container: PRIVATE, pod: site.pick<object>({}, WITH_LOGIN) }),
      ),
    symptom: PULL_FAILS,
    subject: "deployment/web",
    cause: [/localhost:5001/, /credentials|log ?in|pull ?secret|unauthorized|authentic/i],
    advice: /pull ?secret/i,
  },
  {
    name: "regcred-place",
    title: "the pull secret is in another namespace",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/pull-image-private-registry/",
    plant: async (site) => {
      await site.pick(await site.openNeighbour("ci"), site).apply(LOGIN);
      await site.apply(deployment("web", { container: PRIVATE, pod: WITH_LOGIN }));
    },
    symptom: PULL_FAILS,
    subject: "deployment/web",
    cause: [/regcred(?!-)/, MISSING],
  },
  {
    name: "laptop-build",
    title: "the image was built for another processor",
    source: "https://docs.docker.com/build/building/multi-platform/",
    plant: (site) =>
      site.apply(deployment("web", { container: { image: site.pick(FOREIGN_IMAGE, IMAGE) } })),
    symptom: waits("web", /CrashLoopBackOff|Err|BackOff/),
    subject: "deployment/web",
    cause: [/architecture|platform|processor|s390x/i],
  },
];
