/** An object that a page shows: sends it as YAML, and again after changes. */
import { hideSecretValues, ifFound, type KubeObject } from "@sagong/api";
import { delay, errorText } from "@sagong/base";
import { followObject, withoutManagedFields, yamlText } from "@sagong/client/objects";
import type { ObjectPlace } from "../../protocol/objects.js";
import type { PartOptions } from "./part-options.js";

/** Minimum time between two updates. The page asks for the reasons and events after each. */
const PAUSE_MS = 500;

interface ObjectRequest {
  readonly id: number;
  readonly at?: number | undefined;
  readonly place: ObjectPlace;
  readonly revealsSecrets?: boolean;
}

export class OpenObject {
  readonly #closing = new AbortController();

  constructor(request: ObjectRequest, options: PartOptions) {
    const { id } = request;
    this.#follow(request, options).catch(async (error: unknown) => {
      if (this.#closing.signal.aborted) return;
      await options.send({ kind: "failed", id, message: errorText(error) });
    });
  }

  /** Another object is another part. */
  change(): void {}

  close(): void {
    this.#closing.abort(new Error("closed"));
  }

  async #follow(
    { id, at, place, revealsSecrets }: ObjectRequest,
    { cluster, send }: PartOptions,
  ): Promise<void> {
    const { signal } = this.#closing;
    const { session, isPast } = await cluster.at(at);
    const { resource, key } = await cluster.locate(place);
    const tell = (object: KubeObject | undefined): Promise<void> => {
      const shown = revealsSecrets ? object : hideSecretValues(object);
      return send({ kind: "object", id, yaml: shown && yamlText(withoutManagedFields(shown)) });
    };
    if (isPast) return tell(await ifFound(session.calls.get(resource, key)));
    for await (const object of followObject(session, resource, { ...key, signal })) {
      await tell(object);
      await delay(session.clock, PAUSE_MS, signal);
    }
  }
}
