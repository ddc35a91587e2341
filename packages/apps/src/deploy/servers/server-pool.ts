import type { Io } from "@sagong/base/terminal";
import { parseServerFacts, type ServerFacts } from "./server-facts.ts";
import { INSPECT } from "./server-scripts.ts";
import { SshConnection } from "./ssh-connection.ts";

/** The connections of one command. Each server is connected at most once, also if that fails. */
export class ServerPool {
  readonly #io: Io;
  readonly #connections = new Map<string, Promise<SshConnection>>();

  constructor(io: Io) {
    this.#io = io;
  }

  connect(destination: string): Promise<SshConnection> {
    return this.#connections.getOrInsertComputed(destination, () =>
      SshConnection.open(destination, this.#io),
    );
  }

  async inspect(destination: string): Promise<ServerFacts> {
    const ssh = await this.connect(destination);
    return parseServerFacts(await ssh.runScript("inspect the server", INSPECT));
  }

  async close(kept?: SshConnection): Promise<void> {
    for (const result of await Promise.allSettled(this.#connections.values()))
      if (result.status === "fulfilled" && result.value !== kept) await result.value.close();
  }
}
