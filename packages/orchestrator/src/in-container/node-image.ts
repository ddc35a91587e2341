/**
 * The image for the cluster's container. It consists of a base image with Node.js, the tools that a
 * cluster node needs, and a copy of the running Sagong. The tag is a checksum of all these, so a
 * new version gets a new image.
 */
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { NODE_MAJOR_MIN, SAGONG_VERSION } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { copyFiles, findOwnProgram, programFiles } from "../archive/program-files.ts";
import type { Progress } from "../run/progress.ts";
import type { Engine } from "./engine.ts";
import { DATA_VOLUME, LABEL, PROGRAM_FOLDER } from "./run-arguments.ts";

/**
 * Installs the tools that a node needs. No network is needed if the base image already has them
 * all.
 */
const INSTALL_TOOLS = String.raw`set -e
node -e 'parseInt(process.versions.node) >= ${NODE_MAJOR_MIN} || (process.exitCode = 1)' ||
  { echo 'expected a base image with Node ${NODE_MAJOR_MIN} or later' >&2; exit 1; }
missing=
need() { command -v "$1" >/dev/null || missing="$missing $2"; }
need conmon conmon
need conntrack conntrack
need ip iproute2
need iptables iptables
need modprobe kmod
need nft nftables
need perl perl-base
need runc runc
need setfattr attr
need /usr/lib/cni/bridge containernetworking-plugins
if [ -n "$missing" ]; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $missing
  rm -rf /var/lib/apt/lists/*
fi
mkdir -p /usr/local/bin
printf '#!/bin/sh\nexec node ${PROGRAM_FOLDER}/sagong.mjs "$@"\n' >/usr/local/bin/sagong
chmod 755 /usr/local/bin/sagong
`;

/**
 * The container's init process. This remains a shell, because Node does not reap the orphaned
 * processes of pods.
 */
const ENTRY = `set -e
mount --make-rshared /
mkdir -p ${DATA_VOLUME}/volumes
mount --bind ${DATA_VOLUME}/volumes "$SAGONG_VOLUMES"
# Docker turns IPv6 off, and pods have addresses of both families.
for setting in /proc/sys/net/ipv6/conf/all/disable_ipv6 /proc/sys/net/ipv6/conf/default/disable_ipv6; do
  if [ -w $setting ]; then echo 0 >$setting; fi
done
set +e
sagong container-node run "$@" &
cluster=$!
trap 'kill $cluster' INT TERM
while :; do
  wait $cluster
  code=$?
  kill -0 $cluster 2>/dev/null || exit $code
done
`;

const TAG_CHARACTERS = 12;

/** Builds the image unless the engine already has it. Resolves with the image name. */
export async function ensureNodeImage(
  baseImage: string,
  context: { readonly engine: Engine; readonly progress: Progress; readonly signal: AbortSignal },
): Promise<string> {
  const { engine, progress, signal } = context;
  const { files, texts } = buildContext(baseImage);
  const sum = createHash("sha256").update(JSON.stringify(texts));
  for (const [path, source] of files) sum.update(path).update(readFileSync(source));
  const tag = `${SAGONG_VERSION}-${sum.digest("hex").slice(0, TAG_CHARACTERS)}`;
  const image = `localhost/sagong-node:${tag}`;
  if ((await engine.tryRun(["image", "inspect", image], { signal })).isOk) return image;
  const folder = mkdtempSync(join(tmpdir(), "sagong-node-"));
  try {
    await progress.step(`Building the image ${image} from ${baseImage}`, () => {
      copyFiles(files, join(folder, "sagong"));
      for (const [path, text] of Object.entries(texts)) {
        mkdirSync(dirname(join(folder, path)), { recursive: true });
        writeFileSync(join(folder, path), text);
      }
      const file = join(folder, "Containerfile");
      return engine.run(["build", "--tag", image, "--file", file, folder], { signal });
    });
  } finally {
    removeTreeSync(folder);
  }
  return image;
}

function buildContext(baseImage: string) {
  const program = findOwnProgram();
  const texts = {
    Containerfile: containerfile(baseImage),
    "install-tools.sh": INSTALL_TOOLS,
    "sagong/entry.sh": ENTRY,
    "sagong/sagong.mjs": `import "./dist/${program.entry}";\n`,
  };
  return { files: programFiles(program), texts };
}

/** Sagong is the last layer, so that the images of all versions share the other layers. */
function containerfile(baseImage: string): string {
  return `FROM ${baseImage}
USER root
COPY install-tools.sh /tmp/
RUN sh /tmp/install-tools.sh
COPY sagong ${PROGRAM_FOLDER}
LABEL ${LABEL}=node
ENTRYPOINT ["/bin/sh", "${PROGRAM_FOLDER}/entry.sh"]
`;
}
