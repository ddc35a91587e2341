/** `sagong start` without flags on a laptop, beside a computer that routes whatever it likes to the laptop. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { SAGONG } from "../support/sagong-program.ts";

const PATIENT = { timeout: 100_000 };
const LAPTOP = "10.10.0.2";
const START = "start --detach --single --members=1";
const MANIFEST = `
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: web, image: "shell:1", command: [httpd, -f, -p, "8080", -h, /etc] }]
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  terminationGracePeriodSeconds: 0
  containers: [{ name: client, image: host, command: [sleep, "1000"] }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { type: NodePort, selector: { app: web }, ports: [{ port: 8080, nodePort: 30080 }] }
`;
const DENY_ALL = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: deny }
spec: { podSelector: {}, policyTypes: [Ingress] }
`;

describe.skipIf(!hasMachines() || missingForImages(process.env))("the default network", () => {
  let lan: Lan;
  let laptop: Machine;
  let neighbour: Machine;
  let home: string;

  const sagong = (words: string, input = ""): Promise<string> =>
    laptop.runOrThrow(`cd ${home} && HOME=${home} "${process.execPath}" "${SAGONG}" ${words}`, {
      input,
      timeoutMs: PATIENT.timeout,
      env: { KUBECONFIG: `${home}/.sagong/kubeconfig` },
    });
  const field = (object: string, path: string): Promise<string> =>
    sagong(`get ${object} -o 'jsonpath={${path}}'`);
  /** Prints the status of the answer, or 000. */
  const curl = (place: string): string =>
    `sh -c "curl -s -m 2 --noproxy '*' -o /dev/null -w '%{http_code}' http://${place}/passwd; true"`;
  const fromNeighbour = (place: string): Promise<string> => neighbour.runOrThrow(curl(place));

  beforeEach(async () => {
    lan = await openLan({ laptop: [`${LAPTOP}/24`], neighbour: ["10.10.0.1/24"] });
    [laptop, neighbour] = lan.machines as [Machine, Machine];
    await laptop.runOrThrow("ip route add default via 10.10.0.1; sysctl -w net.ipv4.ip_forward=0");
    await neighbour.runOrThrow(`ip route add default via ${LAPTOP}`);
    home = mkdtempSync(`${tmpdir()}/sagong-default-`);
    writeShellRoot(`${home}/shell`);
    writeFileSync(`${home}/web.yaml`, MANIFEST);
    await laptop.runOrThrow("mount -t tmpfs images /var/lib");
    await sagong("image build-from-folder shell shell:1");
  });

  afterEach(async () => {
    await sagong("stop");
    await lan.close();
    removeTreeSync(home);
  });

  it("shows other computers only what is published, and applies policies", async () => {
    // A network behind the laptop, such as that of a VPN.
    await laptop.connectTo(lan.router, ["vpn", "vpn"]);
    await laptop.runOrThrow("ip address add 10.20.0.2/24 dev vpn");
    await lan.router.runOrThrow("ip address add 10.20.0.1/24 dev vpn");
    await lan.router.runOrThrow("ip route add default via 10.20.0.2");
    await laptop.runOrThrow("ip route add 10.244.7.0/24 dev vpn");
    await sagong(START);
    await sagong("apply -f web.yaml");
    await expect.poll(() => fromNeighbour(`${LAPTOP}:30080`), PATIENT).toBe("200");
    const pod = `${await field("pod/web", ".status.podIP")}:8080`;
    expect(pod).toMatch(/^10\.243\./);
    const service = `${await field("service/web", ".spec.clusterIP")}:8080`;
    const node = await field("pod/web", ".status.hostIP");
    const closed = [pod, service, `${LAPTOP}:8080`, `${LAPTOP}:10080`, `${node}:10080`];
    expect(await Promise.all(closed.map(fromNeighbour))).toEqual(closed.map(() => "000"));
    expect(await laptop.runOrThrow(curl(`${node}:10080`))).toBe("404");
    expect(await laptop.runOrThrow("ss -Hltun")).not.toContain(LAPTOP);
    await expect(sagong("token create --print-join-command")).rejects.toThrow(
      "--advertise-address",
    );
    // curl's code for a timeout. A forwarded packet would be refused at once.
    const behind = ["curl", "-m2", "--noproxy", "*", "http://10.20.0.1"];
    expect(await neighbour.run(behind)).toMatchObject({ code: 28 });
    expect(await laptop.run(behind)).toMatchObject({ code: 7 });

    const fromPod = (): Promise<string> => sagong(`exec client -- ${curl(service)}`);
    await expect.poll(fromPod, PATIENT).toBe("200");
    await sagong("apply -f -", DENY_ALL);
    await expect.poll(fromPod, PATIENT).toBe("000");
  });

  it("shows only what is published to a computer that could join, until it is admitted", async () => {
    await sagong(`${START} --network=pods`);
    await sagong("apply -f web.yaml");
    await expect.poll(() => fromNeighbour(`${LAPTOP}:30080`), PATIENT).toBe("200");
    const pod = `${await field("pod/web", ".status.podIP")}:8080`;
    const service = `${await field("service/web", ".spec.clusterIP")}:8080`;
    const query = `const dns = new (require("dns").Resolver)({ timeout: 2000, tries: 1 });
      dns.setServers(["${LAPTOP}:10053"]);
      dns.resolve4("web.default.svc.cluster.local", (error) => console.log(error?.code ?? "found"))`;
    const lookUp = (): Promise<string> =>
      neighbour.runOrThrow(`"${process.execPath}" -e '${query}'`);
    const tryAll = () => Promise.all([fromNeighbour(pod), fromNeighbour(service), lookUp()]);
    expect(await tryAll()).toEqual(["000", "000", "ETIMEOUT"]);
    await sagong("wait --for=condition=Ready pod/client --timeout=90s");
    const byName = `exec client -- ${curl("web:8080")}`;
    await expect.poll(() => sagong(byName), PATIENT).toBe("200");
    await sagong("annotate nodes --all sagong.dev/firewall-allow=10.10.0.1");
    await expect.poll(tryAll, PATIENT).toEqual(["200", "200", "found"]);
    await sagong("stop");
    expect(await laptop.runOrThrow("nft list tables")).not.toContain("closed");
  });

  it("runs no container without pod networks, until the user accepts that once", async () => {
    await laptop.runOrThrow("mount --bind /dev/null /usr/sbin/nft");
    expect(await sagong(`${START} 2>&1`)).toMatch(/install nftables\n.*--network=host/);
    await sagong("apply -f web.yaml");
    await sagong("wait --for=condition=Ready pod/client --timeout=90s");
    await expect
      .poll(() => field("pod/web", ".status.containerStatuses[0].state.waiting.message"), PATIENT)
      .toContain("--network=host");
    expect(await sagong("why pod/web || true")).toContain("--network=host");
    expect(await fromNeighbour(`${LAPTOP}:8080`)).toBe("000");
    for (const flag of ["--network=host", ""]) {
      await sagong("stop");
      await sagong(`${START} ${flag}`);
      await expect.poll(() => fromNeighbour(`${LAPTOP}:8080`), PATIENT).toBe("200");
    }
  });
});
