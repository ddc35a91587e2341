import { describe, expect, it } from "vitest";
import {
  compareVersions,
  type ExistingCluster,
  formatPlannedServer,
  type NewServer,
  planServers,
} from "./plan-servers.ts";
import { planSetUp, type SetUpRequest } from "./plan-set-up.ts";
import { parseServerFacts } from "./server-facts.ts";

/** `lines` override those of a suitable server. */
function server(number: number, ...lines: readonly string[]): NewServer {
  const address = `10.0.0.${number}`;
  const usual = `Welcome!\nsystem=Linux\nprocessor=x86_64\nhostname=debian\nboot=${number}\naddresses=${address}\nsystemd=yes\napt=yes\nfree=9000000 /var/lib\nport=0016\ndata=/var/lib/sagong/.sagong\npid=0`;
  const facts = parseServerFacts([usual, ...lines].join("\n"));
  return { destination: `root@s${number}`, arrivalAddress: address, facts };
}

function cluster(size: number): ExistingCluster {
  const nodes = Array.from({ length: size }, (_, index) => ({
    name: `s${index + 1}`,
    address: `10.0.0.${index + 1}`,
    isReady: true,
    isControlPlane: true,
  }));
  return { destination: "root@s1", nodes };
}

describe("planServers()", () => {
  it("begins the cluster on the first server, and gives equal host names different node names", () => {
    const plan = planServers(
      [server(1, "missing=runc"), server(2), server(3, "hostname=localhost")],
      undefined,
    );
    expect(plan.servers.map(formatPlannedServer)).toEqual([
      "  root@s1: install Sagong, runc; begin the cluster as debian at 10.0.0.1",
      "  root@s2: install Sagong; join the cluster as s2",
      "  root@s3: install Sagong; join the cluster as s3",
    ]);
    expect(plan).toMatchObject({
      obstacles: [],
      remarks: ["3 servers survive the loss of 1 server."],
    });
  });

  it.each([
    [1, "Two servers are worse than one"],
    [3, "4 servers survive the loss of 1 server, as 3 do"],
    [4, "5 servers survive the loss of 2 servers"],
  ])("says what one more server than %i survives", (size, remark) => {
    const { remarks, obstacles } = planServers([server(9)], cluster(size));
    expect([remarks, obstacles]).toEqual([[expect.stringContaining(remark)], []]);
  });

  it("suggests a private address if ssh arrives at a public one", () => {
    const first = { ...server(1, "addresses=203.0.113.1 10.0.0.1"), arrivalAddress: "203.0.113.1" };
    expect(planServers([first], undefined).remarks[1]).toContain("root@s1=10.0.0.1");
    expect(planServers([{ ...first, address: "10.0.0.1" }], undefined).remarks).toHaveLength(1);
  });

  it.each([
    ["system=Darwin", "its system is Darwin, expected Linux"],
    ["processor=riscv64", "its processor is riscv64"],
    ["systemd=no", "it does not run systemd"],
    [
      "apt=no\nmissing=runc\nmissing=restic",
      "no apt-get; install what Debian has in these packages: runc, restic",
    ],
    ["free=0 /usr/local", "the disk of /usr/local is too full: 0 B free, expected 1.0 GB"],
    ["port=0050", "another program listens at port 80"],
    ["data=/srv/node", "another service of Sagong, with data in /srv/node"],
    ["addresses=10.0.0.2", "add --replace s2"],
  ])("refuses a server with %j", (line, obstacle) => {
    expect(planServers([server(9, line)], cluster(2)).obstacles).toEqual([
      expect.stringContaining(obstacle),
    ]);
  });

  it("gives a dead server's name, address and place to its replacement, but not a ready one's", () => {
    const added = [{ ...server(2, "hostname=s2"), replaces: "s2" }];
    const nodes = cluster(5).nodes.map((node) => ({ ...node, isReady: node.name !== "s2" }));
    expect(planServers(added, { ...cluster(5), nodes })).toMatchObject({
      servers: [{ name: "s2" }],
      obstacles: [],
    });
    expect(planServers(added, cluster(5)).obstacles).toEqual([
      expect.stringContaining("s2, which is ready"),
    ]);
  });

  it("refuses a sixth server, a foreign address, and two names of one machine", () => {
    const added = [
      server(8),
      { ...server(8), destination: "alias" },
      { ...server(9), address: "10.1.1.1" },
    ];
    expect(planServers(added, cluster(3)).obstacles).toEqual([
      "alias: it is the same machine as root@s8",
      "root@s9: it does not have the address 10.1.1.1, expected one of 10.0.0.9",
      expect.stringContaining("6 servers, expected at most 5"),
    ]);
  });
});

describe("planSetUp()", () => {
  const SECURED = "command=--firewall--encrypt";
  const archives = { version: "0.3.0", archs: ["x64"], packages: [] };
  const added = [server(9, "optional=libatomic1", "optional=wireguard-tools")];
  const existing = (line: string) => ({ ...cluster(3), ...server(1, line) });
  const plan = (request: Partial<SetUpRequest>) =>
    planSetUp({ cluster: undefined, added, members: [], archives, ...request });

  const OPEN = ["--no-firewall", "--no-encrypt"];

  it.each([
    ["a new cluster", {}, ["--firewall", "--encrypt"], ["wireguard-tools"]],
    [
      "a closed cluster",
      { cluster: existing(SECURED) },
      ["--firewall", "--encrypt"],
      ["wireguard-tools"],
    ],
    ["an open cluster", { cluster: existing("") }, OPEN, []],
    [
      "Node 26",
      { cluster: existing(""), archives: { ...archives, packages: ["libatomic1"] } },
      OPEN,
      ["libatomic1"],
    ],
  ])("chooses flags and packages for %s", (_, request, flags, missing) => {
    expect(plan(request)).toMatchObject({
      flags,
      servers: [{ facts: { missing } }],
      obstacles: [],
    });
  });

  it("adds a server to servers with 0.3.0, but not to those with another version", () => {
    const obstacles = (version: string) =>
      plan({
        archives: { ...archives, version: "0.5.0" },
        cluster: existing(`version=sagong ${version} (Kubernetes 1.36.0)`),
      }).obstacles;
    expect(obstacles("0.3.0")).toEqual([]);
    expect(obstacles("0.2.0")[0]).toContain("has Sagong 0.2.0, expected 0.3.0 or later");
    expect(obstacles("0.4.0")[0]).toContain("add --upgrade-servers");
    expect(obstacles("0.6.0")[0]).toContain("install 0.6.0 here");
  });

  it("resumes --secure with the stopped server, and skips the finished one", () => {
    const states = [`${SECURED}\npid=1`, "pid=1", SECURED];
    const members = cluster(3).nodes.map((node, at) => ({
      ...server(at + 1, states[at] ?? ""),
      node: { ...node, isEncrypted: at === 0 },
    }));
    const { upgraded } = plan({ cluster: existing(SECURED), added: [], members, secure: true });
    expect(upgraded.map(({ node }) => node.name)).toEqual(["s3", "s2"]);
  });
});

it("compareVersions() orders numbers by value, and a pre-release before its release", () => {
  const sorted = ["0.9.0", "0.10.0-rc.2", "0.10.0-rc.10", "0.10.0", "1.0.0"];
  expect(sorted.toReversed().toSorted(compareVersions)).toEqual(sorted);
  expect(compareVersions("1.0.0", "1.0.0")).toBe(0);
});
