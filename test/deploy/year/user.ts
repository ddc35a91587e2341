/** A user who types the steps of a history, follows the advice, and keeps the ledger. */
import { mkdirSync, writeFileSync } from "node:fs";
import { findAdvice, isQuestion, isRestore } from "./advice.ts";
import { writeManifests, writeNamesake } from "./neighbours.ts";
import {
  applyEdit,
  type Edit,
  FIRST_PROJECT,
  isFolder,
  KEPT_DAYS,
  pick,
  type Project,
  volumesOf,
  writeProject,
} from "./project.ts";
import { ensure, Ledger, type PromiseName } from "./promises.ts";
import type { Step } from "./steps.ts";
import { type Answer, type CommandOptions, SERVERS, STAGING_KEY, type World } from "./world.ts";

interface Checkout {
  readonly folder: string;
  project: Project;
}

interface ReleaseOptions extends Omit<CommandOptions, "folder"> {
  /** Whether something may keep the release from succeeding. */
  readonly mayFail?: boolean;
}

/** Rejects with `BrokenPromise`. `trace` gets each step, each command and its output. */
export async function liveThrough(
  steps: readonly Step[],
  world: World,
  trace: (line: string) => void,
): Promise<void> {
  const user = new User(world, trace);
  await user.deploy();
  for (const [at, step] of steps.entries()) {
    await user.ledger.check();
    trace(`# step ${at + 1}: ${JSON.stringify(step)}`);
    await user.take(step);
  }
  if (!user.ledger.live) await user.deploy();
  await user.ledger.check();
}

class User {
  readonly ledger: Ledger;
  readonly #world: World;
  readonly #trace: (line: string) => void;
  /** The project of each release, by its number. */
  readonly #releases = new Map<string, Project>();
  #own: Checkout;
  #other: Checkout;
  #editCount = 0;

  constructor(world: World, trace: (line: string) => void) {
    this.#world = world;
    this.#trace = trace;
    this.ledger = new Ledger(world);
    this.#own = { folder: world.checkout("one"), project: FIRST_PROJECT };
    this.#other = { folder: world.checkout("two"), project: FIRST_PROJECT };
  }

  async take(step: Step): Promise<void> {
    switch (step.kind) {
      case "deploy":
        this.#edit(step.edits);
        if (step.trouble === "crash") return this.#deployCrash();
        return this.deploy([], { cut: step.trouble });
      case "rollback":
        return this.#release(["rollback"], { cut: step.cut });
      case "deploy beside staging":
        return this.#deployBesideStaging(step.one);
      case "switch checkout":
        [this.#own, this.#other] = [this.#other, this.#own];
        if (step.pulls) this.#own.project = this.#other.project;
        return this.deploy();
      default:
        if (this.ledger.live) return this.#operate(step, this.ledger.live);
        // The user cleans up after a killed command first.
        await this.deploy();
        await this.ledger.check();
        return this.take(step);
    }
  }

  deploy(words: readonly string[] = [], options: ReleaseOptions = {}): Promise<void> {
    writeProject(this.#world, this.#own.folder, this.#own.project);
    return this.#release(["deploy", ...words], options);
  }

  async #operate(step: Extract<Step, { one: number }>, live: Project): Promise<void> {
    const { ledger } = this;
    const { name } = pick(live.services, step.one);
    const used = volumesOf(live);
    const volume = used.length > 0 ? pick(used, step.one) : undefined;
    const server = ledger.databases.get(volume ?? "")?.server ?? pick(SERVERS, step.one);
    switch (step.kind) {
      case "restart":
        return void (await this.#succeed(["deploy", "restart", name]));
      case "stop and start":
        await this.#succeed(["deploy", "stop", name]);
        return void (await this.#succeed(["deploy", "start", name]));
      case "backup now":
        return void (await this.#backUp(live));
      case "night":
        return this.#passNights(1);
      case "damage":
        if (volume === undefined) return;
        await ledger.databases.get(volume)?.database?.deleteRows();
        ledger.rows.set(volume, []);
        return void (await this.#backUp(live));
      case "restore": {
        if (volume === undefined || !(await this.#hasBackups([volume], live))) return;
        const place = step.server === undefined ? [] : ["--server", pick(SERVERS, step.server)];
        return this.#restore(["backup", "restore", volume, ...place], { cut: step.cut });
      }
      case "remove volume": {
        const unused = [...ledger.rows.keys()].filter((one) => !used.includes(one));
        return unused.length > 0 ? this.#removeVolume(pick(unused, step.one)) : undefined;
      }
      case "deploy namesake":
        // The next check shows whether it has replaced the project.
        return void (await this.#type(["deploy", "--yes"], { folder: writeNamesake(this.#world) }));
      case "deploy manifests":
        for (const version of ["1", "2"])
          await this.#succeed(["deploy", "--yes"], {
            folder: writeManifests(this.#world, version),
          });
        return;
      case "remove server":
        return this.#removeServer(server, live);
      case "lose server":
        return this.#loseServer(server, live, step.edits);
      case "restore cluster":
      case "delete folders":
      case "unmount folders":
        return this.#loseFiles(step, server, live);
      default:
        throw new Error(`${step.kind} is no operation`);
    }
  }

  /** The user has tried the app on the laptop, which leaves files in its folders. */
  #edit(edits: readonly Edit[]): void {
    for (const name of this.ledger.databases.keys().filter(isFolder)) {
      mkdirSync(`${this.#own.folder}/${name}`, { recursive: true });
      writeFileSync(`${this.#own.folder}/${name}/rows`, "from the laptop");
    }
    for (const edit of edits)
      this.#own.project = applyEdit(this.#own.project, edit, ++this.#editCount);
  }

  async #deployCrash(): Promise<void> {
    const { folder, project } = this.#own;
    writeProject(this.#world, folder, project, project.services.at(-1)?.name);
    await this.#release(["deploy"], { mayFail: true });
  }

  async #deployBesideStaging(one: number): Promise<void> {
    const built = pick(this.#own.project.services, one);
    const services = this.#own.project.services.map((service) =>
      service === built ? { ...service, isBuilt: true } : service,
    );
    this.#own.project = { ...this.#own.project, services, version: String(++this.#editCount) };
    const folder = this.#world.checkout("branch");
    const app = { name: built.name, volume: undefined, isBuilt: true };
    const branch = {
      ...FIRST_PROJECT,
      services: [app],
      key: STAGING_KEY,
      version: `branch-${this.#editCount}`,
    };
    writeProject(this.#world, folder, branch);
    const words = ["deploy", "--yes", "--environment", "staging"];
    await this.deploy([], { meanwhile: () => this.#succeed(words, { folder }) });
  }

  /** Learns from the output which release must run now. */
  async #release(words: readonly string[], { mayFail, ...options }: ReleaseOptions): Promise<void> {
    const flags = ["--yes", "--timeout", this.#world.parts.timeout];
    const { code, output } = await this.#type([...words, ...flags], options);
    const [, number, restored] =
      /^Release (\d+) of \S+(?: restores release (\d+))?/m.exec(output) ?? [];
    const wanted = restored === undefined ? this.#own.project : this.#releases.get(restored);
    if (number !== undefined && wanted) this.#releases.set(number, wanted);
    const isAtEnd = words[0] === "rollback" && /is the first release|is not kept/.test(output);
    const isExcused = mayFail || isAtEnd || options.cut !== undefined;
    ensure(code === 0 || isExcused, "command-succeeds", output);
    const [, named] =
      /(?:^Release(?= \d+ is live)|changed since release) (\d+)/m.exec(output) ?? [];
    if (code === 0 && words[0] === "deploy") this.ledger.live = wanted;
    else if (named !== undefined && code !== null) this.ledger.live = this.#releases.get(named);
    else if (!isAtEnd) this.ledger.live = undefined;
  }

  /** Resolves with whether the command has succeeded. */
  async #backUp(live: Project): Promise<boolean> {
    if (volumesOf(live).length === 0) return true;
    const { code, output } = await this.#type(["backup", "now"]);
    await this.ledger.checkBackups();
    // A failed release may leave a volume without rows behind, whose server is later lost.
    const [, lost] = /^error: (\S+) is not on a node that answers/m.exec(output) ?? [];
    if (lost !== undefined && !this.ledger.rows.has(lost) && !volumesOf(live).includes(lost)) {
      await this.#removeVolume(lost);
      return this.#backUp(live);
    }
    ensure(code === 0 || live.isDumpBroken, "command-succeeds", output);
    for (const volume of code === 0 ? volumesOf(live) : []) {
      const { rows = [] } = this.ledger.backups.findLast((one) => one.volume === volume) ?? {};
      const lacking = this.ledger.rows.get(volume)?.filter((row) => !rows.includes(row)) ?? [];
      ensure(lacking.length === 0, "good-backup", `the backup lacks ${lacking.join()}`);
    }
    return code === 0;
  }

  /** Makes backups if a volume has none. */
  async #hasBackups(volumes: readonly string[], live: Project): Promise<boolean> {
    const isSaved = (volume: string) => this.ledger.backups.some((one) => one.volume === volume);
    return volumes.every(isSaved) || this.#backUp(live);
  }

  /** The manual says to repeat a restore that was interrupted. */
  async #restore(
    words: readonly string[],
    { cut, ...options }: Partial<CommandOptions>,
    promise?: PromiseName,
  ): Promise<void> {
    const line = [...words, "--yes"];
    const first = cut && (await this.#type(line, { cut }));
    const { output } = first?.code === 0 ? first : await this.#succeed(line, options, promise);
    await this.ledger.checkBackups();
    await this.ledger.checkCopies();
    for (const [, volume = "", id = ""] of output.matchAll(/^ +(\S+): the \w+ of backup (\w+)/gm)) {
      const backup = this.ledger.backups.find((one) => one.id.startsWith(id));
      ensure(backup !== undefined, "good-backup", `the restored backup ${id} does not exist`);
      this.ledger.rows.set(volume, backup.rows);
    }
  }

  async #removeVolume(volume: string): Promise<void> {
    const { project } = this.#world;
    const kubeconfig = "--kubeconfig=.sagong-deploy/kubeconfig";
    await this.#succeed(["delete", "pvc", volume, "-n", project, "--ignore-not-found", kubeconfig]);
    this.ledger.rows.delete(volume);
  }

  /** The user agrees to the removal only after moving or deleting the volumes that it has named. */
  async #removeServer(server: string, live: Project): Promise<void> {
    const remove = async (...flags: readonly string[]): Promise<Answer> =>
      this.#log(
        ["node", "remove", server, ...flags],
        await this.#world.removeServer(server, flags),
      );
    const { code, output } = await remove();
    if (code !== 0) {
      const named = [...output.matchAll(/^ +(\S+)\/(\S+) in /gm)].map(([, , name = ""]) => name);
      const advice = findAdvice(output).find(isRestore);
      ensure(named.length > 0 && advice !== undefined, "command-succeeds", output);
      if (!(await this.#backUp(live))) return;
      const OTHER = SERVERS.find((one) => one !== server) ?? "";
      for (const VOLUME of named) {
        const words = advice.map((word) => ({ VOLUME, OTHER })[word] ?? word);
        if (volumesOf(live).includes(VOLUME)) await this.#restore(words, {}, "advice-works");
        else await this.#removeVolume(VOLUME);
      }
      const last = await remove("--yes");
      ensure(last.code === 0, "advice-works", last.output);
    }
    await this.ledger.check();
    await this.deploy(await this.#world.renewServer(server, "removed"));
  }

  async #loseServer(server: string, live: Project, edits: readonly Edit[]): Promise<void> {
    const { ledger } = this;
    const lost = volumesOf(live).filter((one) => ledger.databases.get(one)?.server === server);
    if (!(await this.#hasBackups(lost, live))) return;
    await this.#world.destroyServer(server);
    const stored = new Set(await this.#world.listStoredRows());
    // An unused volume may have no recent backup, so its newest rows go with its server.
    const unused = [...ledger.rows].filter(
      ([volume, rows]) =>
        !volumesOf(live).includes(volume) && !rows.every((row) => stored.has(row)),
    );
    for (const volume of [...lost, ...unused.map(([name]) => name)]) ledger.rows.set(volume, []);
    for (const volume of lost) {
      const { service = "" } = ledger.databases.get(volume) ?? {};
      const advice = await this.#world.eventually(async () => {
        const { output } = await this.#succeed(["deploy", "why", service]);
        const found = findAdvice(output).find(isRestore);
        ensure(found !== undefined, "advice-works", `nothing leads to the backup:\n${output}`);
        return found;
      });
      await this.#restore(advice, { isPrinted: true }, "advice-works");
    }
    for (const [volume] of unused) await this.#removeVolume(volume);
    if (edits.length > 0) {
      this.#edit(edits);
      await this.deploy([], { mayFail: true });
    }
    await this.deploy(await this.#world.renewServer(server, "lost"));
  }

  async #passNights(count: number): Promise<void> {
    for (let night = 0; night < count; night++) {
      await this.#world.passNight();
      await this.ledger.checkBackups({ isNight: true });
      await this.ledger.checkCopies();
      await this.ledger.checkServed();
    }
  }

  /** Only the night's backups have the newest rows, so the retention could remove their last copy. */
  async #loseFiles(
    { kind, one, nights, givesUp }: Extract<Step, { nights: number }>,
    server: string,
    live: Project,
  ): Promise<void> {
    const { ledger } = this;
    if (!this.#world.loseFiles || live.isDumpBroken) return;
    const used = volumesOf(live);
    // Failed releases leave volumes behind, too.
    for (const volume of new Set(this.#releases.values().flatMap(volumesOf)))
      if (!used.includes(volume)) await this.#removeVolume(volume);
    await this.#passNights(1);
    const lost = used.filter(
      (volume) => kind === "restore cluster" || ledger.databases.get(volume)?.server === server,
    );
    await this.#world.loseFiles(kind, server);
    await ledger.checkServed();
    await this.#passNights(nights);
    const emptied = givesUp && lost.length > 0 ? pick(lost, one) : undefined;
    for (const volume of lost.filter((name) => name !== emptied)) {
      const rows = ledger.rows.get(volume) ?? [];
      await this.#restore(["backup", "restore-volumes", volume], {});
      const lacking = rows.filter((row) => !ledger.rows.get(volume)?.includes(row));
      ensure(lacking.length === 0, "good-backup", `the restore lacks ${lacking.join()}`);
    }
    if (emptied === undefined) return;
    const earlier = ledger.backups.filter(({ volume }) => volume === emptied);
    await this.#succeed(["backup", "start-empty", emptied]);
    ledger.rows.set(emptied, []);
    await ledger.check();
    await this.#passNights(KEPT_DAYS + 1);
    const gone = earlier.find(({ id }) => ledger.backups.every((backup) => backup.id !== id));
    ensure(!gone, "good-backup", `the empty ${emptied} has pushed out backup ${gone?.id}`);
  }

  async #succeed(
    words: readonly string[],
    options: Partial<CommandOptions> = {},
    promise: PromiseName = "command-succeeds",
  ): Promise<Answer> {
    const answer = await this.#type(words, options);
    ensure(answer.code === 0, promise, `sagong ${words.join(" ")}: ${answer.output}`);
    return answer;
  }

  /** Types a command, and then each question that it has suggested. */
  async #type(words: readonly string[], options: Partial<CommandOptions> = {}): Promise<Answer> {
    const { folder = this.#own.folder } = options;
    const answer = this.#log(words, await this.#world.sagong(words, { ...options, folder }));
    for (const question of isQuestion(words) ? [] : findAdvice(answer.output).filter(isQuestion))
      await this.#succeed(question, { folder, isPrinted: true }, "advice-works");
    return answer;
  }

  #log(words: readonly string[], answer: Answer): Answer {
    this.#trace(`$ sagong ${words.join(" ")}\n${answer.output}(exit code ${answer.code})`);
    return answer;
  }
}
