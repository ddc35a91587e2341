/** Runs the doctor's checks. Each check gathers facts, and then its rules judge these facts. */
import { join } from "node:path";
import { podCheckFailure } from "@sagong/api/extensions";
import { type Clock, errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { listCertificates } from "@sagong/client/pki";
import {
  type Check,
  type ClockFacts,
  commandFor,
  diagnoseClock,
  diagnoseCluster,
  diagnoseContainers,
  diagnoseDisk,
  diagnoseDns,
  diagnoseFirewall,
  diagnoseFolder,
  diagnosePodCheck,
  diagnosePodNetwork,
  diagnosePorts,
  diagnoseRegistry,
  type DoctorTarget,
  type Finding,
  isProblem,
  type MachineFacts,
  type NodeCheck,
  problemFinding,
  skippedFinding,
  untriedFinding,
  warningFinding,
} from "@sagong/insight/doctor";
import { isContainerRunning } from "@sagong/orchestrator/in-container";
import { missingForImages } from "@sagong/orchestrator/parts";
import { checkLeftFolders, readClusterFacts } from "./facts/cluster.ts";
import { readContainerFacts } from "./facts/containers.ts";
import { readDiskFacts } from "./facts/disk.ts";
import { readMachineFacts } from "./facts/machine.ts";
import { readFirewallFacts, readPodNetworkFacts, readPortFacts } from "./facts/network.ts";
import { readDnsAndRegistryFacts, type RegistryChoice } from "./facts/outside.ts";
import { checkStoppedFolder } from "./facts/stopped-folder.ts";

export interface DoctorContext {
  readonly io: Pick<Io, "env" | "program" | "signal">;
  readonly clock: Clock;
}

type Findings = readonly Finding[];

/** Each method resolves with findings and never rejects. Only `runAllChecks()` contacts other machines. */
export class DoctorChecks {
  readonly #target: DoctorTarget;
  readonly #context: DoctorContext;
  readonly #machine: MachineFacts = readMachineFacts();

  constructor(target: DoctorTarget, context: DoctorContext) {
    this.#target = target;
    this.#context = context;
  }

  async runAllChecks(registries: RegistryChoice): Promise<Findings> {
    const { inContainer, failedContainerStart } = this.#target;
    if (failedContainerStart !== undefined) {
      const message = "The last start in a container did not get ready. A new start shows why";
      return [problemFinding("cluster", message, commandFor(this.#target, failedContainerStart))];
    }
    if (inContainer !== undefined) return this.#checkClusterInContainer(inContainer);
    // This check sometimes blocks the process. Concurrent checks would mistake that for a slow
    // answer.
    const containers = await this.#checkContainers();
    const [outside, cluster, ports, disk] = await Promise.all([
      this.#checkDnsAndRegistries(registries),
      this.#checkCluster(),
      this.#checkPorts(),
      this.#checkDisk(),
    ]);
    const result = cluster.checks.find(({ isOwn }) => isOwn)?.result;
    const hasTraffic = result?.steps.some(({ name }) => name === "pod") === true;
    const firewall = await this.#checkFirewall(
      result && hasTraffic ? podCheckFailure(result) === undefined : undefined,
    );
    const works = result !== undefined && podCheckFailure(result) === undefined;
    const features = [...containers, ...(await this.#checkPodNetwork())].map((one) =>
      isProblem(one) && (works || this.#startsWithout(one.check)) ? asLimit(one) : one,
    );
    const local = [...features, ...firewall, ...ports];
    const pods = cluster.checks.flatMap((check) =>
      this.#podCheckFindings(check, causesOf(check, [...local, ...disk])),
    );
    return [...local, ...outside, ...disk, ...cluster.findings, ...pods];
  }

  /** The problems that can keep a cluster from starting. */
  async diagnoseFailedStart({
    usesImages,
    usesPorts,
  }: Readonly<Record<"usesImages" | "usesPorts", boolean>>): Promise<Findings> {
    const all = await Promise.all([
      usesImages ? this.#checkContainers() : [],
      this.#target.network === "pods" ? this.#checkPodNetwork() : [],
      usesPorts ? this.#checkPorts() : [],
      this.#checkClock(undefined),
      this.#checkDisk(),
    ]);
    return all.flat().filter(isProblem);
  }

  /** The failed steps of a local node's pod check, and the findings that explain them. */
  async diagnoseFailedPods(check: NodeCheck): Promise<Findings> {
    const { inContainer } = this.#target;
    if (inContainer !== undefined)
      return diagnosePodCheck(check, { isRoot: true, fix: inContainer }).filter(isProblem);
    const blocks = (check.result?.causes ?? []).map((one) => ({ ...one, isOpenedByNode: false }));
    const all = isStartFailure(check)
      ? await Promise.all([this.#checkContainers(), this.#checkPodNetwork(), this.#checkDisk()])
      : [diagnoseFirewall({ blocks }, false), await this.#checkPorts()];
    const causes = causesOf(check, all.flat());
    return [...this.#podCheckFindings(check, causes).filter(isProblem), ...causes];
  }

  /** Whether a start goes on, and only names the feature as missing. */
  #startsWithout(check: Check): boolean {
    const { network, runtime } = this.#target;
    if (network === "pods" && (check === "pod-network" || check === "user-namespaces"))
      return false;
    if (check === "pod-network") return true;
    return runtime.kind === "auto" && missingForImages({ isSingle: false }) !== undefined;
  }

  /** The checks of this machine do not apply. `command` runs them in the container. */
  #checkClusterInContainer(command: string): Promise<Findings> {
    const [target, { io, clock }] = [this.#target, this.#context];
    return runCheck("cluster", async () => {
      if (!(await isContainerRunning(target.dataDir, io.env)))
        return [skippedFinding("cluster", `No cluster runs in ${target.dataDir}`)];
      const facts = await readClusterFacts(target, { clock, signal: io.signal });
      const found =
        "error" in facts
          ? [problemFinding("cluster", `The API server does not answer: ${facts.error}`, command)]
          : diagnoseCluster(facts, target);
      const checks = "checks" in facts ? facts.checks : [];
      return [
        skippedFinding(
          "runtime",
          "The cluster runs in a container, which has its own checks",
          command,
        ),
        ...found,
        ...checks.flatMap((one) => diagnosePodCheck(one, { isRoot: true, fix: command })),
      ];
    });
  }

  #checkContainers(): Promise<Findings> {
    const { dataDir, runtime } = this.#target;
    const machine = this.#machine;
    return runCheck("runtime", async () => {
      if (runtime.kind === "process" || runtime.kind === "cri")
        return [
          skippedFinding(
            "runtime",
            `--container-runtime=${runtime.kind} needs neither runc nor overlays of Sagong`,
          ),
        ];
      if (!machine.isLinux)
        return [
          warningFinding(
            "runtime",
            "Images need Linux, so only the image host runs",
            "sagong start --in docker",
          ),
        ];
      const { program } = this.#context.io;
      return diagnoseContainers(await readContainerFacts(dataDir, { machine, program }), machine);
    });
  }

  get #sharesNetwork(): boolean {
    return this.#target.network === "host" || !this.#machine.isLinux;
  }

  #checkPodNetwork(): Promise<Findings> {
    const [target, machine] = [this.#target, this.#machine];
    const isWanted = machine.isLinux && target.refusesImages && target.runtime.kind !== "process";
    return runCheck("pod-network", async () => {
      if (this.#sharesNetwork && !isWanted)
        return [skippedFinding("pod-network", "Pods share this machine's network")];
      const findings = diagnosePodNetwork(readPodNetworkFacts(machine), machine);
      return isWanted ? [...findings, NO_POD_NETWORKS] : findings;
    });
  }

  #checkFirewall(podsWork: boolean | undefined): Promise<Findings> {
    return runCheck("firewall", async () => {
      if (this.#sharesNetwork)
        return [skippedFinding("firewall", "Pods share this machine's network")];
      if (this.#machine.mayMount)
        return diagnoseFirewall(await readFirewallFacts(this.#target), podsWork);
      return [
        skippedFinding(
          "firewall",
          "Only root may read the firewall. It does not see the traffic between pods of this user",
        ),
      ];
    });
  }

  #checkPorts(): Promise<Findings> {
    const [target, machine] = [this.#target, this.#machine];
    return runCheck("ports", async () =>
      diagnosePorts(await readPortFacts(target), { target, machine }),
    );
  }

  #checkDisk(): Promise<Findings> {
    return runCheck("disk", async () =>
      this.#target.unreadable?.isForbidden
        ? [untriedFinding("disk", "the data folder belongs to another user")]
        : [diagnoseDisk(await readDiskFacts(this.#target.dataDir), this.#machine)],
    );
  }

  #checkClock(registry: ClockFacts["registry"]): Promise<Findings> {
    const [target, machine] = [this.#target, this.#machine];
    return runCheck("clock", async () => {
      const certificates = listCertificates(join(target.dataDir, "pki"));
      const nowMs = this.#context.clock.wallMs();
      return [diagnoseClock({ nowMs, certificates, registry }, { target, machine })];
    });
  }

  #checkDnsAndRegistries(choice: RegistryChoice): Promise<Findings> {
    const { io, clock } = this.#context;
    return runCheck("registries", async () => {
      const { dns, registries } = await readDnsAndRegistryFacts(choice, { ...io, clock });
      const [time] = registries
        .flatMap(({ endpoints }) => endpoints)
        .flatMap((one) =>
          one.outcome === "answered" && one.aheadMs !== undefined
            ? { host: one.host, aheadMs: one.aheadMs }
            : [],
        );
      return [
        ...diagnoseDns(dns, this.#machine),
        ...registries.flatMap((one) => diagnoseRegistry(one, this.#machine)),
        ...(await this.#checkClock(time)),
      ];
    });
  }

  async #checkCluster(): Promise<{
    readonly findings: Findings;
    readonly checks: readonly NodeCheck[];
  }> {
    const { io, clock } = this.#context;
    const absence = checkStoppedFolder(this.#target) ?? diagnoseFolder(this.#target);
    if (absence) return { findings: [absence], checks: [] };
    const waiting = { clock, signal: io.signal };
    const facts = await readClusterFacts(this.#target, waiting);
    const left =
      "error" in facts
        ? []
        : await runCheck("cluster", () => checkLeftFolders(this.#target, waiting));
    return {
      findings: [...diagnoseCluster(facts, this.#target), ...left],
      checks: "checks" in facts ? facts.checks : [],
    };
  }

  #podCheckFindings(check: NodeCheck, [cause]: Findings): Findings {
    const fix = cause && "fix" in cause ? cause.fix : check.result?.causes[0]?.fix;
    return diagnosePodCheck(check, { isRoot: this.#machine.isRoot, fix });
  }
}

const NO_POD_NETWORKS = warningFinding(
  "pod-network",
  "This cluster was created without pod networks, so it runs images only with --network=host, where other computers reach all their ports",
  "sagong start --data-dir NEW-FOLDER",
);

/** A cluster does without what its start has named as missing. `sagong status` calls it healthy. */
function asLimit(finding: Finding): Finding {
  return finding.level === "problem" ? { ...finding, level: "warning" } : finding;
}

const START_CHECKS: readonly Check[] = [
  "runtime",
  "overlayfs",
  "user-namespaces",
  "control-groups",
  "pod-network",
  "disk",
];

/** The findings that explain a failed pod check. */
function causesOf(check: NodeCheck, findings: Findings): Findings {
  if (isStartFailure(check))
    return findings.filter((one) => isProblem(one) && START_CHECKS.includes(one.check));
  // For a running cluster, the only port warning is that services cannot listen.
  return findings.filter(
    (one) =>
      (one.check === "firewall" && isProblem(one)) ||
      (one.check === "ports" && one.level === "warning"),
  );
}

function isStartFailure({ result }: NodeCheck): boolean {
  return (
    result?.steps.some(({ name, outcome }) => name === "container" && outcome === "failed") === true
  );
}

/**
 * Runs one check. If the check cannot gather its facts, it reports that, and the other checks still
 * run.
 */
function runCheck(check: Check, work: () => Promise<Findings>): Promise<Findings> {
  return work().catch((error: unknown) => [untriedFinding(check, errorText(error))]);
}
