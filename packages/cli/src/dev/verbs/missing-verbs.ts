/** The verbs of `docker compose` that `sagong dev` does not have. */

const STOP = "sagong dev stop [SERVICE…]";
const COPY = "sagong cp with a pod from sagong get pods";
const PUSH = "sagong image push IMAGE";

/** The replacement for each verb. */
export const MISSING_VERBS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    attach: "sagong dev logs -f SERVICE, or sagong dev exec SERVICE sh",
    bridge: "sagong import .",
    build: "sagong dev up -d --build [SERVICE…], or sagong image build",
    commit: "a Dockerfile and sagong image build",
    config: "sagong import . to check the files, or sagong dev ps -a --services",
    convert: "sagong import .",
    cp: COPY,
    create: "sagong dev up -d [SERVICE…]",
    events: "sagong get events --watch",
    export: COPY,
    images: "sagong dev ps, or sagong image ls",
    kill: STOP,
    ls: "sagong dev ps in the folder of each project",
    pause: STOP,
    port: "sagong dev ps",
    publish: `${PUSH} for each image`,
    pull: "sagong image pull IMAGE",
    push: PUSH,
    rm: "sagong dev down",
    scale: "deploy.replicas in the Compose file",
    stats: "sagong top pods",
    top: "sagong dev exec SERVICE ps",
    unpause: "sagong dev start [SERVICE…]",
    version: "sagong --version",
    volumes: "ls .sagong/volumes",
    wait: "sagong dev run SERVICE, which returns the exit code",
    watch: "sagong dev, which always follows develop.watch",
  }),
);
