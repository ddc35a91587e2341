/** Offers `--in` to a user of `sagong dev` whose machine cannot run images. */
import { aborted, type Io, isInstalled, rewriteCommandHints } from "@sagong/base/terminal";
import { type ContainerChoice, ENGINES } from "@sagong/orchestrator/in-container";
import type { Progress } from "@sagong/orchestrator/parts";

export interface ContainerOffer {
  /** The reason why this machine cannot run images; undefined if it can. */
  readonly obstacle: string | undefined;
  /** Whether the data folder has no cluster yet. */
  readonly isNew: boolean;
}

/**
 * Before the first start, asks the user if there is a terminal. Otherwise prints the command. An
 * undefined result means that no container is used.
 */
export async function offerContainer(
  { obstacle, isNew }: ContainerOffer,
  { io, progress }: { readonly io: Io; readonly progress: Pick<Progress, "say"> },
): Promise<ContainerChoice | undefined> {
  if (obstacle === undefined) return undefined;
  const engine = ENGINES.find((name) => isInstalled(name, io));
  const cannot = `This machine cannot run images: ${obstacle}.`;
  if (engine !== undefined && isNew && io.terminal && io.isTerminal) {
    io.err(`${cannot}\nRun the cluster in a privileged container of ${engine}? [y/N] `);
    const answer = await Promise.race([readFirstInput(io), aborted(io.signal)]);
    io.signal.throwIfAborted();
    return /^y(?:es)?$/i.test(answer ?? "") ? { engine, published: [] } : undefined;
  }
  const command = rewriteCommandHints(`sagong dev --in ${engine ?? "docker"} --reset`, io.env);
  const how = engine === undefined ? "install Docker or Podman, and run" : "run";
  progress.say(
    `${cannot} To delete all data of this cluster and begin again in a container, which can, ${how}: ${command}`,
  );
  return undefined;
}

async function readFirstInput({ stdin }: Io): Promise<string> {
  for await (const chunk of stdin) return Buffer.from(chunk).toString("utf8").trim();
  return "";
}
