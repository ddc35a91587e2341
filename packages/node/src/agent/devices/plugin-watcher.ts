/**
 * Discovers plug-ins as the kubelet does: each serves `pluginregistration.Registration` on a socket
 * in a folder. A plug-in counts as gone when its socket is removed or does not respond.
 */
import { type FSWatcher, mkdirSync, readdirSync, statSync, watch } from "node:fs";
import { join } from "node:path";
import { type PluginInfo, RegistrationService } from "@sagong/api/gen/grpc/plugin-registration";
import { type Clock, errorText, ifExistsSync, type Logger, type Timer } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import { pluginChannel } from "../runtime/plugin-channel.ts";

export interface PluginWatcherDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Throws or rejects to refuse a plug-in. The error is sent to the plug-in. */
  readonly onRegister: (plugin: PluginInfo) => void | Promise<void>;
  readonly onDeregister: (plugin: PluginInfo) => void;
}

interface PluginSocket {
  /** Identifies the socket file. It changes when another process creates the socket again. */
  readonly file: string;
  readonly channel: Channel;
  /** Undefined until the plug-in has responded. */
  plugin: PluginInfo | undefined;
  isRegistered: boolean;
}

/** Interval at which registered plug-ins are checked. */
const CHECK_MS = 10_000;
/** Retry delay. A socket may exist before its server responds. */
const RETRY_MS = 500;
const ANSWER_MS = 5_000;

export class PluginWatcher {
  readonly #path: string;
  readonly #dependencies: PluginWatcherDependencies;
  /** Keyed by the socket's path. */
  readonly #seen = new Map<string, PluginSocket>();
  #watcher: FSWatcher | undefined;
  #timer: Timer | undefined;
  #scanning: Promise<void> | undefined;
  #isDue = false;
  #closed = false;

  constructor(path: string, dependencies: PluginWatcherDependencies) {
    this.#path = path;
    this.#dependencies = dependencies;
  }

  start(): void {
    mkdirSync(this.#path, { recursive: true, mode: 0o700 });
    this.#watcher = watch(this.#path, () => this.#requestScan());
    this.#watcher.on("error", (error) =>
      this.#dependencies.logger.warn("cannot watch the folder for plug-ins", {
        error: errorText(error),
      }),
    );
    this.#requestScan();
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#watcher?.close();
    this.#timer?.cancel();
    await Promise.all([...this.#seen.values()].map(({ channel }) => channel.close()));
    await this.#scanning;
  }

  #requestScan(): void {
    this.#isDue = true;
    this.#scanning ??= this.#scanWhileDue();
  }

  async #scanWhileDue(): Promise<void> {
    while (this.#isDue && !this.#closed) {
      this.#isDue = false;
      await this.#scanOnce();
    }
    this.#scanning = undefined;
    this.#timer?.cancel();
    if (this.#closed || this.#seen.size === 0) return;
    const isWaiting = [...this.#seen.values()].some(({ plugin }) => !plugin);
    const { clock } = this.#dependencies;
    this.#timer = clock.schedule(isWaiting ? RETRY_MS : CHECK_MS, () => this.#requestScan());
  }

  async #scanOnce(): Promise<void> {
    const sockets = socketsIn(this.#path);
    for (const [path, seen] of this.#seen) {
      if (sockets.get(path) !== seen.file) this.#deregisterPlugin(path, seen);
    }
    await Promise.all(
      [...sockets].map(async ([path, file]) => {
        const known = this.#seen.get(path);
        const seen = known ?? {
          file,
          channel: pluginChannel(path),
          plugin: undefined,
          isRegistered: false,
        };
        this.#seen.set(path, seen);
        await this.#registerPlugin(path, seen);
      }),
    );
  }

  async #registerPlugin(path: string, seen: PluginSocket): Promise<void> {
    const { logger } = this.#dependencies;
    const { getInfo, notifyRegistrationStatus } = RegistrationService.methods;
    const options = { timeoutMs: ANSWER_MS };
    try {
      const info = await seen.channel.unary(getInfo, {}, options);
      if (seen.plugin || this.#closed) return;
      seen.plugin = info;
      const error = await this.#tryRegister(info);
      seen.isRegistered = error === "";
      const fields = { name: info.name, type: info.type };
      if (seen.isRegistered) logger.info("plug-in registered", fields);
      else logger.warn("plug-in refused", { ...fields, error });
      const status = { pluginRegistered: seen.isRegistered, error };
      await seen.channel.unary(notifyRegistrationStatus, status, options);
    } catch (error) {
      if (this.#closed) return;
      logger.debug("plug-in does not answer", { path, error: errorText(error) });
      // The next check treats the plug-in as new.
      if (seen.plugin) this.#deregisterPlugin(path, seen);
    }
  }

  async #tryRegister(plugin: PluginInfo): Promise<string> {
    try {
      await this.#dependencies.onRegister(plugin);
      return "";
    } catch (error) {
      return errorText(error);
    }
  }

  #deregisterPlugin(path: string, { channel, plugin, isRegistered }: PluginSocket): void {
    this.#seen.delete(path);
    void channel.close();
    if (!plugin || !isRegistered) return;
    this.#dependencies.logger.info("plug-in was removed", { name: plugin.name, type: plugin.type });
    this.#dependencies.onDeregister(plugin);
  }
}

/**
 * Returns each socket with a file identifier, which changes when the socket is recreated. The
 * result is empty if the folder was removed.
 */
function socketsIn(folder: string): ReadonlyMap<string, string> {
  const sockets = new Map<string, string>();
  for (const name of ifExistsSync(() => readdirSync(folder)) ?? []) {
    const path = join(folder, name);
    const file = statSync(path, { throwIfNoEntry: false });
    if (file?.isSocket()) sockets.set(path, `${file.ino} ${file.ctimeMs}`);
  }
  return sockets;
}
