/**
 * A machine that answers at 127.0.0.1 but at no other loopback address, like macOS. Services are
 * reached at their node ports, and pods share the address.
 */
import { fileURLToPath } from "node:url";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const WAIT_MS = 60_000;
const MANIFEST = fileURLToPath(new URL("support/localhost-only.yaml", import.meta.url));
const kubectlPath = findTool("kubectl");

describe.skipIf(!canCreateNetworkNamespaces() || kubectlPath === undefined)(
  "a machine with only 127.0.0.1",
  () => {
    let network: NetworkNamespace;
    let cluster: LocalCluster;
    const kubectl = (...words: string[]): Promise<string> =>
      network.run(kubectlPath ?? "", `--kubeconfig=${cluster.kubeconfig}`, ...words);
    const ask = (port: number, host = "localhost"): Promise<string> =>
      network.run("curl", "-sS", "--fail", "-H", `Host: ${host}`, `http://127.0.0.1:${port}`);

    beforeAll(async () => {
      network = await NetworkNamespace.open();
      await network.run("ip", "address", "add", "127.0.0.1/32", "dev", "lo");
      await network.run("ip", "address", "delete", "127.0.0.1/8", "dev", "lo");
      const [program, ...words] = [...network.entrance, process.execPath, SAGONG];
      const args = ["--single", "--members=1", "--container-runtime=process"];
      cluster = new LocalCluster(0, args, {
        command: [program, ...words],
        cwd: process.cwd(),
        env: {},
        isGroup: false,
      });
      await cluster.start();
      await kubectl("apply", "-f", MANIFEST);
      await kubectl("wait", "--for=condition=Ready", "pod/one", "pod/two", "--timeout=60s");
    }, 2 * WAIT_MS);

    afterAll(async () => {
      await cluster.stop();
      await network.close();
    });

    it(
      "reaches pods by node ports, ingresses and port-forward",
      { timeout: 3 * WAIT_MS },
      async () => {
        for (const [port, name] of [
          [30_081, "one"],
          [30_082, "two"],
        ] as const) {
          await retryUntil(`${name} answers at its node port`, WAIT_MS, async () =>
            expect(await ask(port)).toBe(name),
          );
        }
        await retryUntil("the ingress answers", WAIT_MS, async () =>
          expect(await ask(10_080, "one.localhost")).toBe("one"),
        );
        // `fetch` refuses the same ports as browsers. The host of this address has no route.
        const printed = /ingress +(http:[^,]+)/.exec(cluster.said)?.[1] ?? "";
        const code = "fetch(process.argv[1]).then(({ status }) => console.log(`${status}`))";
        expect(await network.run(process.execPath, "-e", code, printed)).toMatch(/^404\b/);
        expect(await ask(Number(new URL(printed).port), "one.localhost")).toBe("one");
        const command = `${kubectlPath} --kubeconfig=${cluster.kubeconfig} port-forward pod/two 18082:8082`;
        const client =
          "curl -sS --fail --retry 30 --retry-connrefused --retry-delay 1 http://127.0.0.1:18082";
        const script = `${command} >/dev/null & ${client}; code=$?; kill $!; exit $code`;
        expect(await network.run("sh", "-c", script)).toBe("two");
      },
    );
  },
);
