/**
 * Runs storage version migrations, one at a time. An empty patch makes the API server store an
 * object again if its version or key is outdated. An interrupted migration starts from the beginning.
 *
 * A definition loses its old stored versions only if its spec stayed the same during a complete pass.
 */
import {
  ifFound,
  isApiError,
  keyOf,
  keyText,
  type ObjectKey,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import type { StorageVersionMigration } from "@sagong/api/gen/storagemigration-v1";
import { CUSTOM_RESOURCE_DEFINITIONS as DEFINITIONS, migrationPhase } from "@sagong/api/kinds";
import { delay, errorText } from "@sagong/base";
import { type ControllerContext, QueueController, writeStatus } from "@sagong/client/controller";
import { definitionStatus, migrationStatus, type Progress } from "./status.ts";

type Migration = Stored<StorageVersionMigration>;

const PAGE_OBJECTS = 500;
/** Time for all API servers to see a changed definition. Until then they store the old version. */
const SETTLE_MS = 5_000;
/** A migration fails if its resource is not served within this time. */
const DISCOVERY_LIMIT_MS = 60_000;
const REFUSAL_CODES = [400, 403, 413, 422];
const CANCELLED: Progress = { phase: "Failed", message: "The migration was deleted" };

export class StorageVersionMigrator extends QueueController {
  readonly name: string = "storage-version-migrator-controller";
  readonly #served: Resource<StorageVersionMigration>;
  readonly #migrations;
  readonly #closing = new AbortController();

  constructor(shared: ControllerContext, served: Resource<StorageVersionMigration>) {
    const context = shared.as("storage-version-migrator-controller");
    super(context, "storage_version_migrator", 1);
    this.#served = served;
    this.#migrations = context.informer(served);
  }

  start(): void {
    this.#migrations.onChange((now, before) => {
      if (now && now.metadata.uid !== before?.metadata.uid) this.queue.add(now.metadata.name);
    });
  }

  override close(): Promise<void> {
    this.#closing.abort(new Error("the controller manager stopped"));
    return super.close();
  }

  protected async reconcile(name: string): Promise<void> {
    const found = this.#migrations.get(name);
    if (!found || (migrationPhase(found) ?? "Running") !== "Running") return;
    const { client, clock } = this.context;
    const { group = "", resource = "" } = found.spec?.resource ?? {};
    const target = (await client.resources()).find(
      (one) => one.group === group && one.resource === resource,
    );
    if (!target) {
      const ageMs = clock.wallMs() - Date.parse(found.metadata.creationTimestamp ?? "");
      if (ageMs < DISCOVERY_LIMIT_MS) return this.queue.addAfter(name, SETTLE_MS);
      const message = `spec.resource: the server stores no resource "${resource}" in group "${group}"`;
      await this.#report(found, { phase: "Failed", message });
      return;
    }
    const started: Progress = { phase: "Running", message: `Migration ${name} is running` };
    const migration = await this.#report(found, started);
    if (!migration) return;
    try {
      const definition = group
        ? await ifFound(client.get(DEFINITIONS, { name: `${resource}.${group}` }))
        : undefined;
      if (definition) {
        await this.#markDefinition(definition, started);
        await delay(clock, SETTLE_MS, this.#closing.signal);
      }
      const result = await this.#rewriteAll(migration, target);
      if (definition) await this.#markDefinition(definition, result);
      await this.#report(migration, result);
    } catch (error) {
      if (this.#closing.signal.aborted) return; // The next leader starts again.
      await this.#report(migration, { phase: "Running", message: `Retrying: ${errorText(error)}` });
      throw error;
    }
  }

  async #rewriteAll(migration: Migration, resource: Resource): Promise<Progress> {
    const keys = await this.#listKeys(resource);
    for (const [i, key] of keys.entries()) {
      if (i % PAGE_OBJECTS === 0) {
        const message = `Objects processed: ${i} of ${keys.length}`;
        if (!(await this.#report(migration, { phase: "Running", message }))) return CANCELLED;
      }
      const refusal = await this.#rewrite(resource, key);
      if (refusal !== undefined) return { phase: "Failed", message: refusal };
    }
    return { phase: "Succeeded", message: `Objects processed: ${keys.length}` };
  }

  /** Reads all pages at once, because a list would expire during a long migration. */
  async #listKeys(resource: Resource): Promise<readonly ObjectKey[]> {
    const keys: ObjectKey[] = [];
    let token: string | undefined;
    do {
      const options = { limit: PAGE_OBJECTS, continue: token, signal: this.#closing.signal };
      const { items, metadata } = await this.context.client.list(resource, options);
      keys.push(...items.map(keyOf));
      token = metadata.continue;
    } while (token);
    return keys;
  }

  /** Resolves with the reason if the server refuses the object. Rejects if a retry may help. */
  async #rewrite(resource: Resource, key: ObjectKey): Promise<string | undefined> {
    try {
      await this.context.client.patch(
        resource,
        key,
        {},
        { type: "merge", signal: this.#closing.signal },
      );
      return undefined;
    } catch (error) {
      if (isApiError(error, "NotFound") && error.details?.kind === resource.resource)
        return undefined;
      if (!isApiError(error) || !REFUSAL_CODES.includes(error.code)) throw error;
      return `Cannot migrate ${keyText(key)}: ${error.message}`;
    }
  }

  async #markDefinition(
    { metadata }: Stored<CustomResourceDefinition>,
    progress: Progress,
  ): Promise<void> {
    const { client } = this.context;
    const object = await client.get(DEFINITIONS, { name: metadata.name });
    if (object.metadata.uid !== metadata.uid || object.metadata.generation !== metadata.generation)
      throw new Error(`the definition ${metadata.name} changed during the migration`);
    const wanted = definitionStatus(object, progress, this.context.nowText());
    await writeStatus(client, DEFINITIONS, { object, wanted, onlyThisVersion: true });
  }

  /** Resolves with undefined if the migration was deleted. */
  #report(object: Migration, progress: Progress): Promise<Migration | undefined> {
    const wanted = migrationStatus(object, progress, this.context.nowText());
    return ifFound(writeStatus(this.context.client, this.#served, { object, wanted }));
  }
}
